# The comparison of hosts in `bench run --ssh` and `--kube`. src/troubles/template.ts describes the syntax.
weakest: '{host} is {isOnly|the weakest host|a weak host}: {why}'
alike: no host stands out in CPU, disk or network
weakness:
  throttled: 'its CPU limit of {cores} {cores|core|cores} throttled the member in {throttledShare} of the scheduler periods'
  cores: 'it has {cores} CPU {cores|core|cores}, and {other} has {otherCores}'
  disk: 'before the load, an fsync on its disk[ {disk}] took {ownMs}, and {otherMs} on {other}'
  stalls: 'writes to its disk stalled for up to {longestWriteMs}'
  loadedDisk: 'under load, a WAL fsync took {ownMs}, and {otherMs} on {other}, which a slow disk or a CPU limit can cause'
  roundTrip: 'a network round trip to its peers takes at least {ownMs}, and {otherMs} between {others}'
  bandwidth: 'its network links need at least {ownMs} for a large request, and {otherMs} between {others}'
loss:
  warning: 'the network loses packets: TCP retransmitted {shares}'
  share: '{share} of the segments of {host}'
slowLink: 'a network round trip between {hosts} takes {ownMs}, and {otherMs} between {others}'
clock: 'the clock of {ahead} is {offsetMs} ahead of that of {behind}: check their time synchronization'
oneMachine: '{hosts} share one machine, so they compete for its resources'
generator: the load generator
neverLed: '{hosts} did not lead a whole round, and a quorum can hide a slow follower'
testedDisk: '{directory} is on {devices}'
device: '{isRoot|the root device |}{device} ({fileSystem}[, {hosts}])'
missingDirectory: '{directory} does not exist on {missing}, so the run uses the disk that it would be on: {devices}'
untestedDisk: 'on {hosts}, another disk ({device}) is mounted at {directory}: if etcd will use it, test that directory instead'
otherDisk:
  problem: 'the disk at {other} may be meant for etcd, but the default directory {usual} is on another one'
  remedy: 'run again with --dir {other}, or with --dir {usual}'
loadFromMember: 'the load came from {host}[, because {why}]. The load generator competed with that member[, and used {used} of its {cores} cores]: to avoid that, name another host in --load-from'
slowGenerator: 'the network may limit this load, because {why}{isSsh|: name a closer host in --load-from|}'
path:
  thisHost: this host
  none: '{from} cannot reach the members'
  delayed: 'a round trip from {from} to the members takes {roundTripMs}'
  lossy: '{stalledShare} of the probes from {from} to the members stalled, which suggests packet loss'
  narrow: 'the link from {from} to the members carries only {megabits} Mbit/s'
title: 'Hosts[, with the load from {generator}]'
column:
  host: host
  cores: cores used
  idleFsync: idle fsync
  walFsync: WAL fsync
  peers: peer RTT
  generator: load RTT
  leaderRate: as leader
  leaderP99: p99
  memory: memory
  clock: clock offset
  disk: disk
hardware: Hardware
