told: the revision went backward, as it does after a restore from an older backup
why: Existing watchers receive no events until the cluster reaches the revision that it had before the restore, so clients such as Kubernetes keep stale data in their caches.
remedy: 'Restart the clients that were running before the restore: in Kubernetes, first the API servers, then the controllers, schedulers and kubelets. Next time, restore with --bump-revision 1000000000 --mark-compacted (3.4.27, 3.5.10, 3.6 and later), which forces clients to list again.'
effect: wrong-data
examples: []
