told: one member has a smaller quota than the others, and reaches it first
why: As soon as one member reaches its own quota, the whole cluster rejects every put.
check: Compare the metric etcd_server_quota_backend_bytes across the members.
remedy: Restart that member with the same --quota-backend-bytes as the others. Then disarm the alarm, if it is raised.
effect: no-writes
examples: []
