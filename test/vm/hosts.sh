# The emulated hosts of test/hosts/lab.sh, which sources this file.
images=$("${BASH_SOURCE[0]%/*}/install.sh")

# qemu runs among the laptop's processes, so it exits with the lab.
start_vm() {
  # On a busy machine, the kernel's tests of its timers fail, and the boot can hang.
  local options='root=/dev/vda rw console=ttyS0 quiet mitigations=off no_timer_check noapictimer tsc=reliable'
  declare -f configure_vm >"$lab/configure"
  echo "configure_vm $1 '$(<"$lab/host")' '$(<"$lab/user.pub")'" >>"$lab/configure"
  truncate --size=8G "$lab"/{lvm,nvme}.img
  on laptop sh -ec "ip tuntap add $1 mode tap; ip link set $1 master switch up"
  on laptop env TMPDIR="$lab" qemu-system-x86_64 -daemonize -nodefaults -display none -serial file:console -m 2G \
    -kernel "$images/vm/vmlinuz" -initrd "$images/vm/initrd.img" -append "$options" \
    -drive "file=$images/vm/root.img,snapshot=on,if=virtio,format=raw" \
    -drive file=configure,if=virtio,format=raw \
    -drive file=lvm.img,if=virtio,format=raw,cache=unsafe \
    -drive file=nvme.img,if=none,id=nvme,format=raw,cache=unsafe \
    -device nvme-subsys,id=paths -device nvme,serial=1,subsys=paths -device nvme,serial=1,subsys=paths -device nvme-ns,drive=nvme \
    -device virtio-rng -nic "tap,ifname=$1,script=no,downscript=no,model=virtio-net-pci" </dev/null >&2
  SECONDS=0
  until on laptop ssh -qfN -M -S "$1.ssh" "root@$1" </dev/null &>/dev/null; do
    [ $SECONDS -lt 500 ] || { tail "$lab/console" >&2 && exit 1; }
    sleep 1
  done
  on "$1" date -s "@$EPOCHREALTIME" </dev/null >/dev/null # the clock loses seconds during a slow boot
}

# Runs in the VM. /var/lib/etcd and /mnt/a are logical volumes on one disk. /mnt/b is an NVMe namespace with two paths.
configure_vm() {
  hostname "$1" && echo "127.0.0.1 localhost $1" >/etc/hosts
  for user in guest ops; do useradd -m -p '*' $user; done
  echo 'ops ALL=(ALL) NOPASSWD: ALL' >/etc/sudoers.d/ops
  vgcreate data /dev/vdc && lvcreate -L 4G -n etcd data && lvcreate -L 3G -n a data
  mkfs.xfs -q /dev/data/etcd && mount -m /dev/data/etcd /var/lib/etcd
  mkfs.btrfs -q /dev/data/a && mount -m /dev/data/a /mnt/a
  mkfs.xfs -q /dev/nvme?n1 && mount -m /dev/nvme?n1 /mnt/b
  chmod 1777 /mnt/{a,b}
  install -d -m 700 -o guest /var/lib/etcd
  install -m 600 <(echo "$2") /etc/ssh/lab && echo "$3" >/etc/ssh/authorized_keys
  printf '%s\n' 'HostKey /etc/ssh/lab' 'AuthorizedKeysFile /etc/ssh/authorized_keys' >/etc/ssh/sshd_config.d/lab.conf
  systemctl restart ssh
  ip link set "$(basename /sys/class/net/e*)" name eth0
  ip address add "192.0.2.${1#h}/24" dev eth0 && ip link set eth0 up
}

# Runs sshd with the /usr of an arm64 system. Since Linux 6.7, binfmt_misc can be private to a user namespace.
as_arm64() {
  unshare -U sleep infinity &
  while [ /proc/$!/ns/user -ef /proc/self/ns/user ]; do sleep 0.05; done
  for map in /proc/$!/{u,g}id_map; do echo 0 0 65536 >"$map"; done
  sysctl -q net.ipv4.ip_unprivileged_port_start=22
  # The default CPU has pointer authentication, which is very slow to emulate.
  QEMU_CPU=neoverse-n1 nsenter -t $! -U unshare -m sh -ec 'mount -t binfmt_misc none /proc/sys/fs/binfmt_misc
    sed "s|/usr/[^:]*|$0/qemu-aarch64-static|" "$0/qemu-aarch64.conf" >/proc/sys/fs/binfmt_misc/register
    mount --bind "$0/usr" /usr
    exec "$@" -o SetEnv=QEMU_CPU=$QEMU_CPU' "$images/arm64" "$@"
}
