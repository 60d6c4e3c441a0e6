told: a new member is waiting for its initial snapshot
why: Until the snapshot arrives, the member serves no clients and acknowledges no writes, but it already counts toward the quorum size.
remedy: Wait, and do not restart any other member in the meantime. The new member logs "saved database snapshot" when the transfer is complete.
effect: away
examples: []
