told: an error that bench does not recognize
why: The line was written by a program that starts or uses etcd. The reason is usually in etcd's own log.
remedy: Fix the problem in that message. If etcd did start, provide its own log too.
effect: none
symptom: true
examples: []
client:
  ended-by:
    - 'service[etcd](Running): Health check successful'
