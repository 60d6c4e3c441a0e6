told: a member responds to status requests, but its reads fail
why: Clients connected to this member hang or get errors, although its status looks healthy.
remedy: Check the log of that member for the error that its clients receive.
effect: away
symptom: true
caused-by:
  member: [slow-disk, few-descriptors]
examples: []
