told: etcd was stopped by an external signal
says: '{who} was stopped by an external signal {time} after startup; etcd itself did not fail, and if this happens after every start, the likely cause is a failing probe'
cause: stopped
why: An operator stopped etcd, a Kubernetes probe failed, or the systemd start timeout expired.
remedy: '{outside}'
effect: later
examples: []
