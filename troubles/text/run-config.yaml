# `bench run --config`, and the settings of the members that bench starts. src/troubles/template.ts describes the syntax.
taken: 'settings from {file}: {settings}[; the workload overrides {overridden}][; the HTML report has {warnings} {warnings|warning|warnings} about that file]'
defaultQuota: "the database reached {databaseBytes}, so etcd's default quota of 2 GiB is too small for this load: set --quota-backend-bytes on your members"
builtIn: '{names} {names|has|have} no effect on the built-in server, which is not a Go program: use --target etcd'

# Warnings.
partial: "{file} is only part of a configuration, so the members use etcd's defaults for whatever is set in {missing}"
open: '{file} has {names|a placeholder|placeholders} for {names}, so the members use the {names|default|defaults}: pass the rendered file, or use --set flags.NAME=VALUE or env.NAME=VALUE'
otherFault: 'etcd does not start with this line, and the run ignores it: see bench check --config'
passedOver: 'etcd ignores {names} in {file}, and so does this run: see bench check --config'
ignored:
  sentence: 'not applied from {file}: {ignored}'
  memory: the memory limit
  cpu: the CPU limit
  tls: the TLS certificates (--set tls=true uses temporary ones)
otherVersion: '{file} is for etcd {version}, but this run uses {versions}: choose the version with --target etcd@VERSION'
renamed: '{names} from {file} {names|was|were} renamed for etcd {versions}, which {versions|does not|do not all} know {names|that name|those names}'
dropped: '{names} from {file} {names|was|were} left out, because etcd {versions} {versions|has no such flag|have no name in common for that}'

# Refusals.
differing:
  problem: '{file} starts {count} members that differ in {names}'
  remedy: pass the configuration of one member
empty:
  problem: '{file} has no etcd settings without {missing}'
  remedy: pass the file that has the settings
broken: etcd cannot be started from this file
invalid: '{setting} is invalid: expected {expected}'
check: 'for details, run: {command}'
correct: correct the value
