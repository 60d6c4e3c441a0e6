told: an object is close to the request size limit
why: 'etcd rejects a put above the limit ("etcdserver: request is too large"), so an object that grows past the limit can no longer be updated.'
remedy: Split the object, or move its data to another store. Raising --max-request-bytes on every member is only a stopgap, because large requests delay all others.
effect: later
examples: []
