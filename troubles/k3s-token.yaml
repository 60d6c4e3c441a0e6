told: k3s or RKE2 was started with another token than the one that encrypted the bootstrap data in etcd
why: The server token is the encryption key for the bootstrap data, so a restored or shared datastore needs the original token.
remedy: Pass the original token with --token. It is in /var/lib/rancher/k3s/server/token (or rke2) on an existing server, or in its backup.
effect: does-not-start
error:
  - 'bootstrap data already found and encrypted with different token'
examples:
  - 'starting kubernetes: preparing server: bootstrap data already found and encrypted with different token'
