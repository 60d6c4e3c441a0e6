told: the file system is read-only
why: The kernel remounts a file system read-only after I/O errors. A volume may also have been mounted read-only.
check: '"findmnt -T DATA-DIR" shows the option ro.'
remedy: Check "dmesg" for disk errors, and the mount options of the volume. Repair or remount the file system, and then restart etcd.
effect: ends
log:
  errors:
    - read-only file system
examples: []
