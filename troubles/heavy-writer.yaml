told: most writes go to one key or prefix, and they fill the quota or load the disks
why: Reducing these writes helps immediately. A faster disk or a larger quota helps only temporarily.
check: '"bench check --endpoints ... --traffic" identifies the key or prefix.'
remedy: Find the client that writes these keys, and make it write less often or only on changes.
effect: slow
explains-if-coinciding:
  cluster: [cpu, slow-disk, slow-commits, slow-network]
examples: []
