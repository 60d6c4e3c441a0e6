name: infra0
data-dir: /var/lib/etcd
heartbeat-interval: 100
election-timeout: 500
listen-client-urls: http://0.0.0.0:2379
advertise-client-urls: http://10.0.0.5:2379
