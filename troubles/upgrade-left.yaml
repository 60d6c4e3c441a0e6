told: the members run different etcd versions
why: An upgrade is in progress or was not finished. The cluster offers only the features of its oldest member.
remedy: Finish the upgrade.
effect: later
log:
  follows:
    - 'member … has a higher version …'
    - 'the local etcd version … is not up-to-date'
    - 'leader found higher-versioned member'
examples: []
