told: the Kubernetes API server cannot decrypt objects that are stored in etcd
why: etcd returned the data, but the encryption configuration of this API server lacks the key or provider that encrypted it, or its KMS plugin failed.
remedy: Compare the --encryption-provider-config file on all control plane nodes, and restore any key or provider that was removed. If you use KMS, check the log of the plugin. Do not delete the objects.
effect: none
examples: []
client:
  messages:
    - 'identity transformer tried to read encrypted data'
    - 'the provided value does not match any of the supported transformers'
    - 'no matching prefix found'
    - 'no matching key was found for the provided'
    - 'failed to decrypt DEK'
    - 'unable to transform key "/'
  examples:
    - 'cacher (secrets): unexpected ListAndWatch error: failed to list *core.Secret: unable to transform key "/registry/secrets/a/b": no matching prefix found; reinitializing...'
