# Why several members do not respond, when the check has seen the host of each.
down: 'etcd is down on {members}: {reason}'
notRunning: '{members} {members|is|are} not running, and no reason was found'
unresponsive: '{members} {members|is|are} running but {members|does|do} not respond, and no reason was found'
waiting: '{members} {members|is|are} running, and {members|waits|wait} for a quorum'
waitingRemedy: 'Leave {members} running. Writes resume once enough of the other members have started.'
checkAlone: 'run "bench check --ssh {host}" to see how connections to this member fail'
sameError: 'etcd exits with the same fatal error on {members}{quote}'
onHosts: 'On {hosts}: {remedy}'
