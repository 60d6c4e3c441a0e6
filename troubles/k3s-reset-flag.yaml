told: k3s or RKE2 was started with --cluster-reset again after a reset
why: The server records each reset in the file db/reset-flag, so that it does not reset the member list on every restart.
remedy: Remove cluster-reset from the command line, the systemd unit and config.yaml, and start the server normally.
effect: does-not-start
examples: []
client:
  messages:
    - 'cluster membership was previously reset'
  examples:
    - 'Managed etcd cluster membership was previously reset, please remove the cluster-reset flag and start k3s normally.'
