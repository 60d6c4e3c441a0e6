told: a bug in this etcd version rejects an intact WAL
says: '{who} did not start: etcd {release} has a bug that rejects an intact WAL whose first files were purged; {next} fixes it'
cause: broken-data
why: etcd 3.3.21 and 3.4.8 verify the WAL from its first file, and report corruption if that file was purged. The data is most likely intact.
check: The first lines of the server log show the version. Every member on this version fails the same way when it restarts.
remedy: Start the member with the same data on 3.3.22 or 3.4.9, or a later patch version of the same minor version. Delete nothing, and do not restart the other members on the affected version. The WAL is corrupt only if the fixed version also rejects it.
effect: wrong-data
examples: []
