#!/usr/bin/env bash
# Installs qemu and the systems of the lab's emulated hosts into a cache outside the checkout, and prints that directory.
# Does nothing if they are already there.
set -euo pipefail
prefix=/var/cache/quorumbench/emulated-1 # increase the number when you change an image
tools=(mmdebstrap qemu-system-x86)

fail() { echo "test/vm/install.sh: $1" >&2 && exit 1; }

bootstrap() {
  local mirror
  mirror=$(apt-get indextargets --format '$(REPO_URI)' 'Label: Debian' | sed -n 1p)
  [ -n "$mirror" ] || fail 'apt has no Debian mirror: run "apt-get update" on a Debian host'
  unshare -m mmdebstrap --quiet --dpkgopt=force-unsafe-io "$@" root "$mirror"
}

# Debian 12, because its Linux 6.1 does not count the I/O of an NVMe multipath device.
vm() {
  bootstrap --variant=minbase --include=linux-image-cloud-amd64,systemd-sysv,libpam-systemd,dbus,udev,zstd \
    --include=openssh-server,sudo,lvm2,xfsprogs,btrfs-progs,iproute2,nftables,procps bookworm
  cp root/{vmlinuz,initrd.img} .
  rm root/etc/{hostname,resolv.conf}
  # The lab configures the VM at boot, with a script on the second disk.
  printf '#!/bin/sh\ntr -d "\\000" </dev/vdb | bash -e\n' >root/etc/rc.local && chmod +x root/etc/rc.local
  mkfs.ext4 -q -d root root.img 4G && rm -r root
}

# Debian 13, for Node.js 20.19 and etcd 3.5. Both are moved out of the system, so that `bench` has to upload them.
arm64() {
  bootstrap --variant=extract --architectures=arm64 \
    --include=libc-bin,dash,coreutils,findutils,grep,sed,mawk,gzip,tar,util-linux,openssh-server,nodejs,etcd-server trixie
  mv root/usr/bin/{node,etcd} root/usr . && ln -s mawk usr/bin/awk
  # Installing this package would register its interpreters for the whole machine.
  apt-get download -qq -o APT::Sandbox::User=root qemu-user-static && dpkg -x qemu-user-static*.deb root
  cp root/usr/bin/qemu-aarch64-static root/usr/lib/binfmt.d/qemu-aarch64.conf . && rm -r root ./*.deb
}

# The same version of etcd, for the other members.
amd64() {
  bootstrap --variant=extract --include=etcd-server trixie
  mv root/usr/bin/etcd . && rm -r root
}

[ "$(id -u)" = 0 ] || fail "run as root, to write to $prefix"
mkdir -p "$prefix"
exec {lock}>"$prefix.lock" && flock "$lock" # another checkout may be installing
if ! hash mmdebstrap qemu-system-x86_64 2>/dev/null; then
  apt-get update -qq && apt-get install -qq --no-install-recommends "${tools[@]}"
fi >&2
for system in vm arm64 amd64; do
  [ ! -d "$prefix/$system" ] || continue
  echo "Installing $prefix/$system"
  rm -rf "$prefix/partial" && mkdir "$prefix/partial" && cd "$prefix/partial"
  $system
  mv "$prefix/partial" "$prefix/$system"
done >&2
echo "$prefix"
