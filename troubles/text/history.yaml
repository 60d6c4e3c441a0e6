# The cluster's last week, from Prometheus (--prometheus).
noData: no data from Prometheus
noValues: Prometheus has no samples of this metric for the last week
queryFailed: 'the Prometheus query failed: {why}'

disk:
  tooFew: Prometheus has too few samples (under 1,000 in every hour of the last week)
  fsync: WAL fsync
  commit: backend commit
  passed: '{operations} p99 stayed within the limit'
  slow: '{operation} p99 on {member} was {ms} in the hour up to {time}'

elections: '{changes} leader {changes|change|changes} in the hour up to {time}'

forecast:
  tooShort: Prometheus has less than a day of data for every member
  noQuota: there is no quota
  flat: the database did not grow over the last {period}
  slow: the database grew by {bytes} a day over the last {period}, and reaches its quota in more than a year at that rate
  growing: the database grew by {bytes} a day over the last {period}, and reaches its quota in {days} {days|day|days} at that rate

revision:
  passed: the revision did not decrease in the last week
  fell: 'the revision went back from {from} to {to}, seen at {time}: the cluster was restored from an older backup, or recreated'

prometheus:
  passed: Prometheus responds, and scrapes the members
  # By the kind of error.
  remedy:
    login: 'Pass a token with read access in --prometheus-token-file, or a user in the URL: --prometheus https://USER:PASSWORD@HOST.'
    unscraped: Pass the Prometheus that scrapes the members, or add the members to the scrape configuration of this Prometheus.
    noMetric: 'Keep this metric in Prometheus: metric_relabel_configs may be dropping it.'
    certificate: Pass the CA that signed the Prometheus certificate in --prometheus-cacert.
    limit: Raise --query.max-samples or --query.timeout in Prometheus, or retry when it is less busy.
    path: 'Pass the URL up to /api/v1, including any proxy path: https://HOST/prometheus. For Grafana, use https://HOST/api/datasources/proxy/uid/UID.'
    # Bundles of older versions have only the error message.
    untold: Fix the reported error, and check again.
    unreached: Check that the address is correct, and reachable from this host.
