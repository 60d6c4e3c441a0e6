# What bench says about an etcd version that is newer than it knows. src/troubles/template.ts describes the syntax.
fact: etcd {versions} {versions|is|are} newer than {newest}, the newest version that bench knows
checkNote: >-
  {fact}. Unknown settings and files were not checked, and repair commands are omitted. Compare any advice with the documentation of your version
upgradeRemedy: 'update bench, or rehearse the upgrade: bench run upgrade --target etcd@OLD-BINARY --to NEW-BINARY'
omittedRepair: For the repair, follow the operations guide of your version at https://etcd.io/docs/, and keep a copy of the data.
