told: the OpenShift etcd operator reports an unhealthy member or too few healthy members
why: The operator reports the result of its health checks, but not why a member fails. It also reports this briefly while a control plane node reboots.
remedy: If the condition persists, run "oc adm must-gather --dest-dir=must-gather" and "bench check must-gather".
effect: away
symptom: true
examples: []
client:
  kind: wrapper
  messages:
    - 'members are available, … is unhealthy'
    - 'members are available, … has not started'
    - 'healthy members which is not fault tolerant'
    - 'UnhealthyEtcdMember'
    - 'EtcdMembers_UnhealthyMembers'
  examples:
    - 'EtcdMembersDegraded: 2 of 3 members are available, master-1 is unhealthy'
    - 'etcd cluster has quorum of 2 and 2 healthy members which is not fault tolerant'
