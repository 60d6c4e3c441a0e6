told: the database file member/snap/db is corrupt, typically after a power loss or a disk failure
says: '{who} could not read its data: {told}'
cause: broken-data
why: etcd validates database pages as it reads them, and exits when it finds an invalid one.
remedy: '{keep-data}'
repair: rebuild-database
effect: wrong-data
log:
  only-at-end: true
  last-words:
    - stack trace in etcd's …bolt.(*DB).freepages
    - stack trace in etcd's …bolt.(*freelist).read
    - stack trace in etcd's …bolt.(*freelist).free
    - stack trace in etcd's …bolt.(*page).fastCheck
    - "runtime error: …out of range… in etcd's bbolt."
    - "runtime error: …out of range… in etcd's bolt."
    - 'freepages:'
    - page … already freed
    - 'page …: multiple references'
    - cannot free page
    - invalid freelist page
    - failed to get all reachable pages
    - invalid database
    - Page expected to be
    - unexpected page type
    - invalid page type
    - file size too small
    - cursor.… mismatch
    - unexpected fault address
    - 'fatal error: fault'
    - 'db…: checksum error'
    - 'db…: version mismatch'
    - 'backend…: checksum error'
    - 'backend…: version mismatch'
    - not allow nil root
    - failed to unmarshal role struct
    - failed to unmarshal user struct
    - 'bolt.DB.meta(): invalid meta pages'
    - invalid page allocation
    - pgids not sorted
    - invalid childAt(…) on a leaf node
    - 'inline bucket non-zero page access(2): … != 0'
    - 'misplaced bucket header: … ->'
    - unexpected bucket header flag
    - leading element count … overflows int
    - 'detected duplicated free page ID: … in existing f.ids'
    - 'detected overlapped free page ID: … between ids: … and existing f.ids'
    - 'Detected mismatch, f.freemaps: …, f.backwardMap'
    - 'Detected mismatch, f.freemaps: …, f.forwardMap'
    - 'detected duplicated free ID: … in ids'
    - 'detected duplicated free page ID: … in f.backwardMap'
    - 'detected duplicated free page ID: … in f.forwardMap'
    - 'detected duplicated free page ID: … in f.freemaps'
    - 'detected overlapped free page ID: … between ids: … and existing f.freemaps'
    - pgId (…) above high water mark
    - "assertion failed: The page ID (…) isn't 0 for an inline bucket"
    - "assertion failed: can't get freelist page IDs from a non-freelist page"
    - "assertion failed: can't get freelist page count from a non-freelist page"
    - 'assertion failed: page …: has unexpected type/flags'
    - 'assertion failed: freePagesCount (…) is out of sync with free pages map'
    - failed to recover v3 backend from snapshot
    - failed to open snapshot backend
    - failed to restore alarm store
    - failed to restore mvcc store
    - recovering backend from snapshot error
    - restore KV error
    - restore alarms error
    - cannot open database at … (invalid database)
    - cannot open database at … (checksum error)
    - cannot open database at … (version mismatch)
    - cannot open database at … (file size too small
    - 'failed to open database: checksum error'
    - 'failed to open database: version mismatch'
    - bucket … does not exist
    - cannot unmarshal confState json retrieved from the backend
    - range cannot find rev
    - cannot unmarshal event
    - unexpected panic during defrag
    - failed to find a bucket
    - failed to recover store from backend
    - invalid revision length
    - 'invalid separator in bucket key:'
    - failed to unmarshal mvccpb.KeyValue
    - failed to unmarshal 'authpb.Role'
    - failed to get users
    - failed to unmarshal 'authpb.User'
    - 'unexpected number of key: … when getting cluster version from backend'
    - failed to unmarshal lease proto item
    - lease ID must be 8-byte
    - couldn't read members from backend
    - failed to parse member id from key
    - failed to unmarshal downgrade information
    - unexpected number of keys when getting cluster version from backend
    - unexpected version format of the downgrade target version from backend
    - range failed to find revision pair
  follows:
    - 'Opening bbolt db (…) failed: …'
    - 'both meta pages are invalid, meta0: …, meta1: …'
    - "failed to get db file's stats (…): …"
    - 'failed to get page size from db file (…): …'
    - 'failed to initialize db file (…): …'
    - 'failed to map db file (…): …'
    - 'failed to open db file (…): …'
examples:
  - 'panic: freepages: failed to get all reachable pages (page 4021: multiple references)'
  - 'panic: page 219 already freed'
  - '{"level":"panic","ts":"2026-03-01T10:00:00.000Z","caller":"backend/backend.go:189","msg":"failed to open database","path":"/var/lib/etcd/member/snap/db","error":"invalid database"}'
