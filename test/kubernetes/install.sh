#!/usr/bin/env bash
# Installs the binaries that lab.sh needs into a cache outside the checkout. Does nothing if they are already there.
# The Debian packages are unpacked, not installed, so a containerd or Docker on this host is left alone.
#
#   install.sh            install
#   install.sh --prefix   only print the directory
set -euo pipefail
version=1.34.3
old_client=1.33 # the last kubectl whose --raw ignores the path of the server URL
prefix=/var/cache/quorumbench/kubernetes-$version
old_prefix=${prefix%/*}/kubectl-$old_client
packages=(containerd runc containernetworking-plugins busybox-static)

fail() { echo "test/kubernetes/install.sh: $1" >&2 && exit 1; }

if [ "${1:-}" = --prefix ]; then echo "$prefix" && exit; fi
[ ! -e "$prefix/installed" ] || [ ! -e "$old_prefix/bin/kubectl" ] || exit 0
[ "$(id -u)" = 0 ] || fail "run as root, to write to $prefix"
command -v micromamba >/dev/null || fail 'micromamba is not in PATH; install it to get Kubernetes from conda-forge'
command -v apt-get >/dev/null || fail 'apt-get is not in PATH; the lab uses the containerd and runc packages of Debian'

mkdir -p "${prefix%/*}"
exec {lock}>"$prefix.lock" && flock "$lock" # another checkout may be installing
if [ ! -e "$old_prefix/bin/kubectl" ]; then
  rm -rf "$old_prefix"
  micromamba create --quiet --yes --prefix "$old_prefix" --override-channels --channel conda-forge kubernetes-client="$old_client"
fi
[ ! -e "$prefix/installed" ] || exit 0
rm -rf "$prefix" && mkdir -p "$prefix/downloads"

micromamba create --quiet --yes --prefix "$prefix/conda" --override-channels --channel conda-forge \
  kubernetes-{server,node,client}="$version"

cd "$prefix/downloads"
chown _apt . # apt drops its privileges to download
apt-get download -qq "${packages[@]}" 2>/dev/null || { apt-get update -qq && apt-get download -qq "${packages[@]}"; }
for package in *.deb; do dpkg -x "$package" "$prefix/debian"; done
cd "$prefix" && rm -r downloads

# Debian versions differ in which of these directories they use.
mkdir bin
for binary in kube{adm,let,ctl} kube-{apiserver,controller-manager,scheduler} containerd containerd-shim-runc-v2 ctr runc busybox; do
  path=$(PATH=$prefix/conda/bin:$prefix/debian/usr/bin:$prefix/debian/usr/sbin:$prefix/debian/bin type -P "$binary") ||
    fail "the packages do not contain $binary"
  ln -s "$path" "bin/$binary"
done
ln -s debian/usr/lib/cni cni
touch installed
