#!/usr/bin/env bash
# Four ssh hosts and a laptop in namespaces of this machine, with no route out. Needs root.
#
#   lab.sh up DIR [FEATURE...]     start, print "ready", and remove everything when stdin closes
#   lab.sh on DIR HOST COMMAND...  run COMMAND as root on h1 to h4 (192.0.2.1 to 4), or on laptop
#
# Each host has its own boot ID, processes, cgroups, /var/tmp and two loop devices, /mnt/a and /mnt/b. It has neither Node.js nor etcd.
# LAB_DISK_GIB is the size of each loop device (4).
# The feature `systemd` makes it PID 1 of each host. `vm` or `arm64` makes h3 an emulated host: see test/vm/hosts.sh.
set -euo pipefail
self=$(realpath "$0")
action=$1 lab=$2
shift 2
hosts=(h1 h2 h3 h4)
sshd=(/usr/sbin/sshd -f /dev/null -h "$lab/host" -o "AuthorizedKeysFile=$lab/user.pub" -o StrictModes=no)
cgroup=$lab/bin/cgroup.sh # a copy, because a host may not see the repository
group_of() { echo "${lab##*/}-$1"; }

is() { [ "$1" = h3 ] && [ -e "$lab/$2" ]; }
emulate() { source "${self%/*}/../vm/hosts.sh" && "$@"; }

on() {
  local command=("${@:2}")
  ! is "$1" vm || set -- laptop ssh -S "$1.ssh" "root@$1" "${command[*]@Q}"
  nsenter -t "$(<"$lab/$1.pid")" -n -m -p -u --wdns="$lab" env PATH="$lab/bin:$PATH" "${@:2}"
}

# PID 1 of a host.
init() {
  hostname "$1"
  ip link set lo up
  [ "$1" != laptop ] || { touch "$lab/$1.ready" && while :; do sleep 3600; done; }
  "$cgroup" create "$(group_of "$1")" cpu cpuacct blkio
  "$cgroup" add "$(group_of "$1")" $$
  for path in /mnt /run /var/tmp; do mount -t tmpfs tmpfs $path; done
  cat /proc/sys/kernel/random/uuid >/run/boot_id && mount --bind /run/boot_id /proc/sys/kernel/random/boot_id
  for disk in a b; do
    truncate --size="${LAB_DISK_GIB:-4}G" "$lab/$1.$disk" && mkfs.ext4 -qF -E lazy_journal_init=1 "$lab/$1.$disk"
    mkdir /mnt/$disk && mount -o loop,noinit_itable "$lab/$1.$disk" /mnt/$disk
    rmdir /mnt/$disk/lost+found && chmod 1777 /mnt/$disk
  done
  mkdir /run/{sshd,etc,work} && mount -t overlay overlay -o lowerdir=/etc,upperdir=/run/etc,workdir=/run/work /etc
  for user in guest ops; do useradd -l -M -d / -p '*' $user; done
  echo 'ops ALL=(ALL) NOPASSWD: ALL' >/etc/sudoers.d/ops
  echo "127.0.0.1 localhost $1" >/etc/hosts
  for path in /usr/{,local/}bin/{node,etcd}; do [ ! -f "$path" ] || mount --bind /dev/null "$path"; done
  if is "$1" arm64; then emulate as_arm64 "${sshd[@]}"; else "${sshd[@]}"; fi
  [ ! -e "$lab/systemd" ] || boot_systemd "$1"
  touch "$lab/$1.ready"
  while :; do sleep 3600; done
}

# Runs on a host. Its arguments wrap the new sshd, and thus every later session. -D keeps sshd a child of the wrapper.
restart_sshd() {
  "$cgroup" add "$(group_of "$(hostname)")" $$
  kill "$(</run/sshd.pid)"
  timeout 10 sh -c 'while [ -e /run/sshd.pid ]; do sleep 0.05; done'
  "$@" "${sshd[@]}" -D </dev/null &>/dev/null &
  timeout 10 sh -c 'until [ -s /run/sshd.pid ]; do sleep 0.05; done'
}

# A real systemd without the distribution's units and generators, in a cgroup v2 subtree that has no controllers.
boot_systemd() {
  for path in /var/lib /var/log /etc/systemd /lib/systemd/system{,-generators}; do mount -t tmpfs -o mode=755 tmpfs $path; done
  mkdir /etc/systemd/system && echo '[Unit]' >/etc/systemd/system/default.target
  rm -f /etc/default/etcd
  mount --rbind -o ro /proc/sys /proc/sys
  [ ! -e /dev/console ] || mount --bind /dev/null /dev/console
  [ "$("$cgroup" version)" = 2 ] || mount -t cgroup2 none /sys/fs/cgroup
  local subtree=/sys/fs/cgroup/$(group_of "$1")/systemd
  mkdir -p "$subtree" && echo 0 >"$subtree/cgroup.procs"
  umount -l /sys/fs/cgroup
  touch "$lab/$1.ready"
  exec env -i container=lab unshare -C sh -ec 'mount -t cgroup2 none /sys/fs/cgroup
    exec setpriv --bounding-set=-sys_time,-sys_module,-sys_boot /lib/systemd/systemd --log-target=null --show-status=no'
}

start() {
  unshare -nmpu --kill-child --mount-proc "$self" init "$lab" "$1" </dev/null &
  until [ -e "$lab/$1.ready" ]; do kill -0 $! && sleep 0.05 || exit; done
  pgrep -P $! >"$lab/$1.pid"
}

down() {
  set +e
  cat "$lab"/*.pid | xargs kill -KILL
  wait
  for host in "${hosts[@]}"; do "$cgroup" remove "$(group_of "$host")"; done
  [ ! -e "$lab/systemd" ] || [ "$("$cgroup" version)" = 2 ] ||
    unshare -m sh -c 'mount -t cgroup2 none /mnt && find /mnt/"$0"-* -depth -type d -delete' "${lab##*/}"
  rm -r "$lab"
}

up() {
  "${self%/*}/../tools/cgroup.sh" version >/dev/null
  # Everything below writes into DIR as root, and `down` deletes it.
  [ -d "$lab" ] && [ ! -e "$lab/bin" ] || { echo "lab.sh: '$lab' must be a new directory" >&2 && exit 2; }
  trap down EXIT
  for feature; do touch "$lab/$feature"; done
  chmod 755 "$lab" && mkdir "$lab/bin" && cp "${self%/*}/../tools/cgroup.sh" "$cgroup"
  for key in host user; do ssh-keygen -qt ed25519 -N '' -f "$lab/$key"; done
  echo "* $(<"$lab/host.pub")" >"$lab/known_hosts"
  printf '%s\n' 'User guest' "IdentityFile $lab/user" "UserKnownHostsFile $lab/known_hosts" >"$lab/config"
  printf '#!/bin/sh\nexec /usr/bin/ssh -F %s "$@"\n' "$lab/config" >"$lab/bin/ssh" && chmod +x "$lab/bin/ssh"
  start laptop
  on laptop sh -ec 'ip link add switch address 02:00:00:00:00:01 up type bridge; ip address add 192.0.2.100/24 dev switch'
  for host in "${hosts[@]}"; do
    printf 'Host %s\nHostName 192.0.2.%s\n' "$host" "${host#h}" >>"$lab/config"
    if is "$host" vm; then
      emulate start_vm "$host"
      continue
    fi
    start "$host"
    ip link add "$host" netns "$(<"$lab/laptop.pid")" type veth peer name eth0 netns "$(<"$lab/$host.pid")"
    on laptop ip link set "$host" master switch up
    on "$host" sh -ec "ip address add 192.0.2.${host#h}/24 dev eth0; ip link set eth0 up"
  done
  echo ready
  cat >/dev/null
}

"$action" "$@"
