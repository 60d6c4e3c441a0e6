told: the disk is running out of inodes
why: Without a free inode, etcd cannot create its next WAL segment or snapshot. etcd then exits, although "df -h" shows free space.
remedy: Run "du -x --inodes" on that file system to find the directory with many small files, and move them elsewhere.
effect: later
rule:
  title: The disks of members have free inodes
  threshold: 2 % of the inodes free; fewer than 8 fails
  warns: The check warns if less than 2 % of the inodes are free on the disk of a member on this host. It fails if fewer than 8 inodes are free.
examples: []
