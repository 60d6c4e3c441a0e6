told: the etcd service of Talos is failing
why: Talos reports the state of the service, but not the reason.
remedy: Run "talosctl logs etcd > etcd.log" and "bench check --log etcd.log".
effect: none
symptom: true
examples: []
