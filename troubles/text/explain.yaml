# The output of "bench explain".
check:
  heading: 'Check {id} ({scope}): {title}.'
  threshold: 'Threshold: {threshold}.[ Source: {source}.]'
# The scopes whose ids do not explain themselves.
scopes:
  history: last week of the cluster
  config: configuration
confirm: 'To confirm: {check}'
harmless: A healthy etcd also logs this message. On its own, it does not indicate a problem.
unknown: 'bench does not recognize this message.[ Closest matches: {nearest} (bench explain {first}).]'
diagnoseLog: 'Save the message with the surrounding output to a file, and run: bench check FILE'
