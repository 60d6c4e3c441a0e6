told: the etcd binary or image was built for another CPU architecture
why: The kernel cannot execute the binary. A truncated image layer causes the same error.
remedy: Use the binary or image for the architecture that "uname -m" prints. If the architecture is already correct, pull the image again.
effect: does-not-start
error:
  - 'exec format error'
examples:
  - 'exec /usr/local/bin/etcd: exec format error'
