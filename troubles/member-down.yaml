told: a member is down
why: It does not answer, and the other members hear nothing from it.
remedy: 'Find out from its log why etcd stopped ("bench check --log"), and start it. Replace the member only if its data or its host is lost: "bench check --endpoints ..." prints the procedure.'
effect: away
examples: []
