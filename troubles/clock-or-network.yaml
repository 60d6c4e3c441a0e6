told: etcd measured a small clock difference to a peer
says: '{who} measured a clock difference of {time} to {peer}; a round trip of twice that time gives the same reading'
cause: clocks
why: etcd estimates clock drift with a network probe and assumes equal latency in both directions, so clock skew and a very slow network look the same.
check: Compare "chronyc tracking" or "timedatectl" on both hosts, and run "ping" between them.
remedy: Compare the clocks of both hosts ("chronyc tracking" or "timedatectl"). If they agree, measure the round trip with "ping".
effect: later
symptom: true
observed-by: [clocks]
examples: []
