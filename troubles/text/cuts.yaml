# What was not read of the inputs that the user asked about. Each of these sentences rules out a PASS.
files:
  unreadable: '{path} could not be read completely: {why}.'
  truncated: '{path} is truncated. Collect it again.'
  tooMuch: '{path} exceeds the limit of {limit}, so it was not checked completely. Pass a smaller part of it.'
  onlyEnd: 'Only the last {limit} of {path} were searched for errors. Pass the part that covers the time of the problem.'
  unused: '{path} was not checked, because it cannot be combined with the other inputs. Check it separately.'
moreFiles: '{count} more {count|file was|files were} not checked completely.'
longLines: '{lines} log {lines|line is|lines are} longer than {limitBytes}, so only {lines|its|their} beginning was read.'
droppedEvents: 'The logs have too many different events, so the oldest {count} were not checked. Pass a shorter part of the logs.'
fatalLines: 'The logs have more than {count} different fatal errors, and only the last ones are shown. Pass a shorter part of the logs.'
config:
  sentence: 'The configuration was not read completely: {leftOut}. Pass the remaining files by name.'
  tooMany: 'only the first {filesMax} files and {depthMax} directory levels were read'
  tooLarge: '{path} is larger than {limitBytes}'
  unreadable: '{path} cannot be read ({why})'
backup: 'The content of {file} was not checked: {unread}. Unpack it, and check the snapshot.'
period:
  partial: 'Prometheus warned that its results may be partial: {warning}.'
  failedQueries: '{count} {count|query|queries} failed, including the one for {metric}: {error}.'
  lateStart: 'Prometheus has no samples for the first {missingMs} of the period, which may exceed its retention. Pass a later --since.'
