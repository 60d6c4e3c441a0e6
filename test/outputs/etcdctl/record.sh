#!/bin/bash
# Records what a real etcdctl prints about a real cluster on loopback, as a terminal session with one section per state.
# Usage: record.sh DIRECTORY_WITH_ETCD_AND_ETCDCTL LOOPBACK_PREFIX > recorded/VERSION.txt
PATH=$1:$PATH net=$2 data=$(mktemp -d)
trap 'kill -9 "${pids[@]}" 2>/dev/null; rm -rf "$data"' EXIT
client() { echo "http://$net.$1:25779"; }
peer() { echo "http://$net.$1:25780"; }
run() { echo "\$ etcdctl $*"; etcdctl --command-timeout=1s --dial-timeout=1s "$@" 2>&1; }
each() { for format in simple table json fields; do run "$@" -w $format; done; }
gateway() { echo "\$ curl $(client 1)/$*"; curl -s --noproxy '*' "$(client 1)/$1" "${@:2}"; echo; }
for n in 1 2 3; do
  etcd --name m$n --data-dir "$data/$n" --quota-backend-bytes 1000000 --unsafe-no-fsync \
    --listen-client-urls "$(client $n)" --advertise-client-urls "$(client $n)" \
    --listen-peer-urls "$(peer $n)" --initial-advertise-peer-urls "$(peer $n)" \
    --initial-cluster "m1=$(peer 1),m2=$(peer 2),m3=$(peer 3)" >/dev/null 2>&1 &
  pids[n]=$!
done
export ETCDCTL_ENDPOINTS="$(client 1),$(client 2),$(client 3)"
sleep 10 # etcd rejects a new member until its peers have been connected for 5 s
echo '=== healthy'
for what in status health hashkv; do each endpoint $what; done
run endpoint status -w json --hex
run alarm list; run alarm list -w json; run alarm list -w fields
echo '=== gateway'
for what in maintenance/status cluster/member/list maintenance/alarm; do gateway v3/$what -d '{}'; done
gateway health
echo '=== learner'
etcdctl member add m4 --learner --peer-urls "$(peer 4)" >/dev/null
each member list; run member list -w json --hex; run member list -w fields --hex
echo '=== nospace'
head -c 1100000 /dev/zero | tr '\0' x | etcdctl put big >/dev/null 2>&1
each endpoint status; each endpoint health
for format in simple json fields; do run alarm list -w $format; done
etcdctl alarm disarm >/dev/null
echo '=== tls'
(unset ETCDCTL_ENDPOINTS; run --endpoints "https://$net.1:25779" member list)
echo '=== dead'
kill -9 "${pids[3]}"; sleep 4
run endpoint status -w table; run endpoint health; run endpoint health -w table; run endpoint hashkv
echo '=== auth'
{ etcdctl user add root:example; etcdctl user grant-role root root; etcdctl auth enable; } >/dev/null 2>&1
export ETCDCTL_ENDPOINTS=$(client 1)
run --user root:wrong member list
etcdctl --user root:example auth disable >/dev/null 2>&1
echo '=== leaderless'
kill -9 "${pids[2]}"; sleep 4
each endpoint status; run endpoint health; run alarm list
