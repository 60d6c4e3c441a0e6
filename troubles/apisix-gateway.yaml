told: APISIX gets no usable response from etcd's gRPC gateway, which is probably disabled
why: 'APISIX needs the gRPC gateway, which etcdctl does not use. Some etcd versions disable it when they read a configuration file. If "curl -X POST http://127.0.0.1:2379/v3/maintenance/status" on the etcd host returns 404, set "enable-grpc-gateway: true" in that file.'
remedy: 'Set "enable-grpc-gateway: true" in the etcd configuration, and restart the members one at a time.'
effect: none
symptom: true
examples: []
client:
  messages:
    - 'failed to read etcd dir'
    - 'failed to fetch data from etcd: …invalid response code: 404'
    - 'failed to fetch data from etcd: …404 page not found'
  examples:
    - '[lua] config_etcd.lua:400: failed to fetch data from etcd: failed to read etcd dir, etcd key: /apisix/ssl'
