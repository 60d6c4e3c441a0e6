told: a client sent an auth token that is no longer valid
why: Tokens become invalid after 5 minutes without use, when the member restarts, and when users or roles change.
remedy: 'If requests keep failing, make the client authenticate again: most etcd client libraries do so automatically, but a client of the HTTP gateway must request a new token. With several members behind one address, use JWT tokens (--auth-token) with the same key on all members.'
effect: none
run:
  says: the server rejected the auth token and did not issue a new one
  remedy: Use tokens that outlive the run (--auth-token=jwt,…,ttl=1h), and do not change users during the run.
log:
  follows:
    - failed to obtain claims from a JWT token
    - failed to obtain revision claims from jwt token
    - failed to obtain user claims from jwt token
    - failed to parse a JWT token
    - 'failed to parse jwt token: …'
    - invalid JWT token
    - 'invalid jwt token: …'
    - invalid auth token
    - 'invalid auth token: …'
    - request auth revision is less than current node auth revision
    - request auth revision is less than current node auth revision,current node auth revision is …,request auth revision is …,request key is …, err is …
error:
  - 'etcdserver: invalid auth token'
  - 'etcdserver: revision of auth store is old'
  - 'token: …oken is expired'
examples:
  - 'Error: etcdserver: invalid auth token'
client:
  messages:
    - 'Auth token is for old revision of auth store'
    - 'Invalid auth token'
  examples:
    - 'ERROR: Auth token is for old revision of auth store'
