apiVersion: 1
datasources:
  - name: Prometheus
    type: prometheus
    access: proxy
    url: http://127.0.0.1:9090
    jsonData:
      timeInterval: 2s # must match scrape_interval in prometheus.yml: Grafana computes rates over four intervals
