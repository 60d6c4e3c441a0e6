told: one client reads a large amount of data or holds many connections
why: The client uses CPU, memory or connections that all other clients need.
check: '"bench check --endpoints local --traffic" on a member''s host identifies the client.'
remedy: Change the client to list once and then watch, and to reuse one connection for all requests.
effect: slow
examples: []
