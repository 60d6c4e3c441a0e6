told: the scheduler finds no suitable node
why: Every node lacks the requested resources, has a taint that the pod does not tolerate, or violates an affinity rule.
remedy: Add a suitable node, or change the requests, tolerations or affinity rules that the scheduler's message names.
effect: does-not-start
examples: []
