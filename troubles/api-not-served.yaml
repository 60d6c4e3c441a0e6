told: the client uses an HTTP API that this etcd does not serve
why: The v2 API is disabled by default since etcd 3.4, and removed in 3.6. The v3 JSON gateway can be disabled, and is off by default in some versions if etcd uses a configuration file.
remedy: 'Switch the client to the v3 API. In Patroni, use the section "etcd3" instead of "etcd". If the client already uses v3, set "enable-grpc-gateway: true" in the etcd configuration.'
effect: none
examples: []
client:
  messages:
    - 'gRPC gateway is not enabled in etcd cluster'
    - 'Failed to get list of machines from …404 page not found'
    - 'Bad response : 404 page not found'
    - 'client: response is invalid json. The endpoint is probably not valid etcd cluster endpoint'
  examples:
    - 'ERROR: Failed to get list of machines from http://10.0.0.5:2379/v2: EtcdException(''Bad response : 404 page not found\n'')'
    - 'gRPC gateway is not enabled in etcd cluster "http://10.0.0.5:2379",'
