told: two followers can reach the leader, but not each other
why: If the leader stops, these two followers cannot elect a new one, and writes stop.
remedy: Check the firewall rules and routes between the two followers, on the peer port and in both directions. Do not restart the leader until this is fixed.
effect: away
examples: []
