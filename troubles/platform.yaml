told: etcd does not support this CPU architecture, and requires an explicit opt-in
why: etcd is tested on amd64, arm64, ppc64le and s390x. Older versions support fewer of them.
remedy: Set the environment variable ETCD_UNSUPPORTED_ARCH, for example to arm64, or use a version that supports this architecture.
effect: does-not-start
log:
  only-at-end: true
  last-words:
    - unsupported platform
    - since ETCD_UNSUPPORTED_ARCH
  follows:
    - Refusing to run etcd on unsupported architecture since ETCD_UNSUPPORTED_ARCH is not set
examples:
  - '2026-03-01 10:00:00.000001 E | etcdmain: etcd on unsupported platform without ETCD_UNSUPPORTED_ARCH=arm64 set'
