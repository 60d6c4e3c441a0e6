told: etcd listens only on localhost, inside a container with its own network namespace
why: Clients outside the container cannot connect, even through a published port.
remedy: Set --listen-client-urls to 0.0.0.0, and --advertise-client-urls to an address that clients can reach.
effect: away
examples: []
