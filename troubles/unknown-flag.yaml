told: this etcd version does not have the flag {what}
why: Each minor version removes some flags.
remedy: Remove the flag from the configuration. "bench check --config FILE" lists all flags that this version rejects.
effect: does-not-start
log:
  only-at-end: true
  last-words:
    - 'flag provided but not defined: {what}'
    - unknown flag
    - unknown shorthand flag
examples:
  - 'flag provided but not defined: -enable-v2'
