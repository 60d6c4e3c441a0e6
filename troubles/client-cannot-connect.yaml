told: a client cannot reach etcd
why: The client reports that its requests or connections fail, but not why. etcd may be down or without a quorum, or the client may use the wrong address or TLS settings.
remedy: On the host of the client, run "bench check --endpoints ..." with the endpoints and certificates from the configuration of the client.
effect: away
symptom: true
examples: []
client:
  kind: wrapper
  messages:
    - 'has no healthy etcd endpoint available'
    - 'all etcd nodes are unavailable'
    - 'the etcd cluster needs at least 50% and above healthy nodes'
    - 'none of the configured etcd works well'
    - 'request etcd endpoint … error'
    - 'failed to fetch data from etcd'
    - 'update endpoint: … to unhealthy'
    - 'Failed to get list of machines from'
    - 'Error communicating with DCS'
    - 'DCS is not accessible'
    - 'Etcd is not responding properly'
    - 'waiting on etcd'
    - 'Could not get the list of servers'
    - 'Connection to etcd failed due to'
    - 'etcd connection failed'
    - 'etcd3.exceptions.ConnectionFailedError'
    - 'etcd3.exceptions.NoServerAvailableError'
    - 'init with etcd failed'
    - 'failed to create etcd client'
    - 'failed to connect to etcd'
    - 'etcd cluster is unavailable or misconfigured'
    - 'etcdclient: no available endpoints'
    - 'all SubConns are in TransientFailure'
    - 'failed to connect to all addresses'
    - 'UNAVAILABLE: io exception'
    - 'EtcdException: io exception'
  examples:
    - '[error] 49#49: *1 [lua] config_etcd.lua:568: failed to fetch data from etcd: has no healthy etcd endpoint available'
    - 'INFO: demoted self because DCS is not accessible and I was a leader'
    - '["init with etcd failed"] [error="context deadline exceeded"]'
    - 'etcd3.exceptions.ConnectionFailedError: etcd connection failed'
    - 'io.etcd.jetcd.common.exception.EtcdException: UNAVAILABLE: io exception'
    - 'io.etcd.jetcd.common.exception.EtcdException: io exception'
    - 'etcd3.exceptions.NoServerAvailableError'
