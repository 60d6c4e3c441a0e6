told: a member advertises 0.0.0.0 to clients
why: Clients that discover endpoints from the member list then connect to their own host.
remedy: Restart the member with its own address in --advertise-client-urls.
effect: later
examples: []
