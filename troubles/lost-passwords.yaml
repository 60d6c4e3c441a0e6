# https://etcd.io/docs/v3.5/upgrades/upgrade_3_5/
told: authentication is enabled, and 3.4 members misread a password that is set through a 3.5 member
why: etcd 3.5 sends the password hash in a field that 3.4 does not know. A 3.4 member then stores a different password, and keeps it after its upgrade.
remedy: Do not add users or change passwords until all members run 3.5. If you already have, set those passwords again with "etcdctl user passwd" after the upgrade. etcd supports this upgrade only with authentication disabled.
effect: later
examples: []
