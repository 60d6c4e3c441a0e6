# Differences between the member list, the logs and the pods. src/troubles/template.ts describes the syntax.
cannotJoin: '{name} was added to the cluster, but has not joined: {reason}'
staleId: it last ran with the data directory of a removed member
ids: 'the member list expects the ID {id}, but the log of {name} shows the removed ID {oldId}'

unlisted:
  removed: 'pod {pod} cannot rejoin: its volume has the data of a member that was removed from the cluster[ (ID {id})]'
  notAdded: 'pod {pod} cannot join: it is not in the member list'
  list: 'the member list has only {members}'

scaledDown: '{members} {members|has|have} no pod: the StatefulSet {name} is scaled to {replicas}, but {isListed|etcd|--initial-cluster} has {count} members'
scaleUp: 'Run "{command}", and keep the claims. To shrink the cluster, remove each member from etcd before you remove its pod.'
notCreated: '{members} {members|has|have} no pod: the StatefulSet {name} cannot create pods ({error})'
noQuorum: 'etcd has no quorum, because {evidence}'
