- term: transaction
  aliases: [txn]
  definition: >-
    A group of reads and writes that commits or aborts as a unit. Its isolation level determines
    what it can see of other transactions that run at the same time.
  section: '5.6'
  example:
    - use postgres a; set x 1
    - begin; set x 2; rollback
    - read x
    - expect 1
  see: [isolation level, serializability, ACID]

- term: serializability
  aliases: [serializable, serialisability, serialisable, one-copy serializability, 1SR, PL-3]
  definition: >-
    Transactions give the same results as if they had run one at a time in some order. Unlike
    linearizability, it covers groups of operations on several objects, and the order need not match
    real time. In etcd, a "serializable" read is a local one that may be stale.
  section: '5.6'
  example:
    - use postgres a isolation=serializable
    - 'ana: begin; ana: read x'
    - 'ben: begin; ben: read y'
    - 'ana: set y 1; ben: set x 1'
    - 'ana: commit'
    - 'ben: commit'
    - expect fail
  see: [strict serializability, linearizability, snapshot isolation]

- term: strict serializability
  aliases: [strict serializable, strictly serializable, strong serializable, strong serializability,
    strict-1SR, PL-SS, external consistency]
  definition: >-
    Serializability in an order that matches real time: a transaction comes after every transaction
    that finished before it started. It implies both serializability and linearizability. The stale
    read in the example violates it, but is serializable.
  section: '5.6'
  example:
    - use postgres; set x 1; settle
    - 'partition c; ana@a: set x 2'
    - 'ben@c: begin; ben@c: read x; ben@c: commit'
    - check serializable strict-serializable
    - expect check serializable
    - expect check strict-serializable violated
  see: [serializability, linearizability]

- term: atomicity
  aliases: [atomic]
  definition: >-
    For a transaction, the guarantee that either all of its writes take effect or none do (the A in
    ACID). For a register or other shared object, "atomic" means linearizable, and the check command
    uses the word in that sense.
  section: '5.6'
  background: true
  see: [transaction, ACID, linearizability]

- term: isolation level
  aliases: [isolation, transaction isolation]
  definition: >-
    A guarantee about how concurrent transactions can affect each other. From weakest to strongest,
    the SQL standard defines read uncommitted, read committed, repeatable read and serializable. The
    same name can mean different things in different databases.
  section: '5.11'
  see: [read committed, snapshot isolation, serializability]

- term: snapshot isolation
  aliases: [SI, PL-SI]
  definition: >-
    Each transaction reads a snapshot of the committed data as of its start, and of two overlapping
    transactions that write the same row, only one can commit. It prevents lost updates and read
    skew, but allows write skew.
  section: '5.11'
  example:
    - use postgres a isolation=repeatable-read
    - set x 1
    - 'ana: begin; ana: read x'
    - 'ben: set x 2'
    - 'ana: read x'
    - expect 1
  see: [write skew, MVCC, repeatable read]

- term: strong session serializability
  aliases: [strong session serializable]
  definition: >-
    Serializability in an order that keeps the order of each session, so a client always sees its
    own earlier transactions. Unlike strict serializability, it lets a client miss another client's
    completed transaction.
  section: '5.6'
  background: true
  example:
    - use postgres; partition c
    - 'ana@a: set x 1'
    - 'ben@c: begin; ben@c: read x; ben@c: commit'
    - check strong-session-serializable
    - expect check strong-session-serializable
    - expect check strict-serializable violated
  see: [serializability, strict serializability, session]

- term: strong session snapshot isolation
  aliases: [strong session SI]
  definition: >-
    Snapshot isolation in which each snapshot includes the earlier transactions of the same session.
    The model snapshot-isolation allows a snapshot so stale that it misses the client's own last
    commit. Both allow write skew.
  section: '5.11'
  background: true
  example:
    - use postgres; partition c
    - 'ana@a: set x 1'
    - 'ana@c: begin; ana@c: read x; ana@c: commit'
    - check snapshot-isolation strong-session-si
    - expect check snapshot-isolation
    - expect check strong-session-si violated
  see: [snapshot isolation, strong session serializability, session]

- term: write skew
  aliases: [A5B]
  definition: >-
    Two transactions each read data that the other changes, but write different rows, so together
    they can break a rule that each of them checked. Snapshot isolation allows it. Serializability
    prevents it. So does locking the rows read, unless the rule depends on a row being absent.
  section: '5.11'
  example:
    - use postgres a isolation=repeatable-read
    - 'ana: begin; ana: read x'
    - 'ben: begin; ben: read y'
    - 'ana: set y 1; ben: set x 1'
    - 'ana: commit'
    - 'ben: commit'
    - expect ok
  see: [snapshot isolation, G2-item]

- term: MVCC
  aliases: [multi-version concurrency control]
  definition: >-
    Multi-version concurrency control keeps several versions of each row and shows each transaction
    the ones in its snapshot. Readers and writers do not block each other, but old versions must be
    cleaned up.
  section: '5.11'
  example:
    - use postgres a isolation=repeatable-read
    - set x 1
    - 'ana: begin; ana: read x'
    - 'ben: set x 2'
    - 'ana: read x'
    - expect 1
  see: [snapshot isolation, two-phase locking]

- term: read uncommitted
  aliases: [PL-1]
  definition: >-
    The weakest SQL isolation level. It allows dirty reads and, as usually defined, forbids only
    dirty writes (G0). PostgreSQL treats it as read committed.
  section: '5.11'
  background: true
  see: [dirty read, G0, read committed]

- term: read committed
  aliases: [PL-2]
  definition: >-
    An isolation level at which a transaction never reads or overwrites another transaction's
    uncommitted writes. It allows non-repeatable reads, lost updates and write skew. It is
    PostgreSQL's default.
  section: '5.11'
  example:
    - use postgres a; set x 1
    - 'ana: begin; ana: set x 2'
    - 'ben: read x'
    - expect 1
    - 'ana: commit'
    - 'ben: read x'
    - expect 2
  see: [dirty read, non-repeatable read, G1]

- term: cursor stability
  aliases: [PL-CS]
  definition: >-
    An isolation level that strengthens read committed: while a transaction's cursor is on a row, no
    other transaction can change that row. It prevents lost updates for changes made through the
    cursor.
  section: '5.11'
  background: true
  see: [read committed, lost update]

- term: monotonic atomic view
  aliases: [MAV]
  definition: >-
    An isolation level that strengthens read committed: once a transaction has seen one write of
    another transaction, its later reads see all of that transaction's writes. It can be totally
    available.
  section: '5.11'
  background: true
  see: [read committed, read atomic]

- term: read atomic
  aliases: [atomic visibility]
  definition: >-
    An isolation level at which a transaction sees either all or none of another transaction's
    writes. It prevents fractured reads, but allows lost updates.
  section: '5.11'
  background: true
  see: [fractured read, monotonic atomic view]

- term: repeatable read
  aliases: [PL-2.99]
  definition: >-
    An isolation level at which rows that a transaction has read do not change under it, although
    phantoms are allowed. Its formal definition forbids G1 and G2-item. Products differ:
    PostgreSQL's level of this name is snapshot isolation, and MySQL's allows lost updates.
  section: '5.11'
  background: true
  example:
    - use postgres a isolation=repeatable-read
    - set x 1
    - 'ana: begin; ana: read x'
    - 'ben: set x 2'
    - 'ana: read x'
    - expect 1
  see: [phantom, snapshot isolation]

- term: serializable snapshot isolation
  aliases: [SSI]
  definition: >-
    PostgreSQL's implementation of serializability. Transactions run under snapshot isolation while
    the database tracks their reads, and one is aborted if their dependencies could form a cycle.
    The application must retry it.
  section: '5.11'
  background: true
  example:
    - use postgres a isolation=serializable
    - 'ana: begin; ana: read x'
    - 'ben: begin; ben: read y'
    - 'ana: set y 1; ben: set x 1'
    - 'ana: commit'
    - 'ben: commit'
    - expect error "could not serialize"
  see: [snapshot isolation, serializability]

- term: parallel snapshot isolation
  aliases: [PSI]
  definition: >-
    A weaker form of snapshot isolation in which different sites may apply unrelated transactions in
    different orders. It prevents lost updates, but allows long forks.
  section: '5.11'
  background: true
  see: [long fork, snapshot isolation]

- term: two-phase locking
  aliases: [2PL]
  definition: >-
    A way to implement serializability. A transaction takes shared locks to read and exclusive locks
    to write, and takes no lock after releasing one; usually it holds them all until it ends.
    Transactions can block and deadlock. It is unrelated to two-phase commit.
  section: '5.6'
  see: [deadlock, serializability]

- term: deadlock
  definition: >-
    A cycle of transactions, each waiting for a lock that the next one holds. Databases break it by
    aborting one of them. Taking locks in a fixed order prevents it.
  section: '5.11'
  background: true
  example:
    - use postgres a
    - 'ana: begin; ana: set x 1'
    - 'ben: begin; ben: set y 1'
    - 'ana: set y 2 & wait 2s'
    - 'ben: set x 2'
    - expect error "deadlock"
  see: [two-phase locking]

- term: dirty read
  aliases: [P1]
  definition: >-
    Reading a value written by another transaction that has not committed, and that may still change
    it or abort. Read committed and all stronger levels prevent it.
  section: '5.11'
  see: [read committed, G1a, G1b]

- term: dirty write
  aliases: [P0]
  definition: >-
    Overwriting a value written by another transaction that has not yet committed or aborted. It can
    leave a mixture of both transactions' writes. Databases normally prevent it at every isolation
    level.
  section: '5.11'
  background: true
  see: [G0]

- term: non-repeatable read
  aliases: [fuzzy read, P2]
  definition: >-
    A transaction reads a row twice and gets different values, because another transaction changed
    it and committed in between. Read committed allows it.
  section: '5.11'
  example:
    - use postgres a
    - set x 1
    - 'ana: begin; ana: read x'
    - 'ben: set x 2'
    - 'ana: read x'
    - expect 2
  see: [read committed, repeatable read]

- term: phantom
  aliases: [phantom read, P3]
  definition: >-
    A transaction queries the rows that match a condition, and another transaction changes which
    rows match, for example by inserting one. Locking the rows that were returned cannot prevent
    this; the lock must cover the condition or an index range.
  section: '5.11'
  see: [repeatable read, G2]

- term: read skew
  aliases: [A5A]
  definition: >-
    A transaction reads one value before another transaction commits and a related value afterwards,
    so it sees a combination that never existed. Read committed allows it, and snapshot isolation
    prevents it.
  section: '5.11'
  background: true
  example:
    - use postgres a; set x 100; set y 0
    - 'ana: begin; ana: read x'
    - expect 100
    - begin; set x 0; set y 100; commit
    - 'ana: read y'
    - expect 100
  see: [G-single, snapshot isolation]

- term: fractured read
  definition: >-
    A transaction sees one of another transaction's writes, but reads an older version of something
    else that the same transaction wrote.
  section: '5.11'
  background: true
  see: [read atomic, read skew]

- term: long fork
  definition: >-
    Two transactions write different keys, and one reader sees only the first write while another
    sees only the second. No single order of the writes explains both readers. Snapshot isolation
    forbids it.
  section: '5.11'
  background: true
  see: [parallel snapshot isolation]

- term: dependency graph
  aliases: [serialization graph, direct serialization graph, DSG]
  definition: >-
    A graph of committed transactions, with an edge from T1 to T2 if T2 overwrote T1's write
    (write-write), read it (write-read) or overwrote what T1 read (read-write). A cycle means that
    no serial order respects them. In anomaly names, -realtime and -process mean that real-time or
    session order adds edges too.
  section: '5.11'
  background: true
  see: [anti-dependency, G0, G1, G2]

- term: anti-dependency
  aliases: [read-write dependency, rw dependency]
  definition: >-
    The relation between a transaction that reads a version and another that overwrites that
    version. The reader did not see the write, so it must come first in an equivalent serial order.
  section: '5.11'
  background: true
  see: [dependency graph, G2]

- term: G0
  aliases: [write cycle]
  definition: >-
    Adya's name for a cycle of write-write dependencies: for example, T1 overwrites T2 on one key
    while T2 overwrites T1 on another. Even read uncommitted forbids it.
  section: '5.11'
  background: true
  see: [dirty write, dependency graph]

- term: G1
  definition: >-
    Adya's name for the three anomalies that read committed forbids: aborted reads (G1a),
    intermediate reads (G1b) and circular information flow (G1c).
  section: '5.11'
  background: true
  see: [G1a, G1b, G1c]

- term: G1a
  aliases: [aborted read]
  definition: >-
    A committed transaction has read a value written by a transaction that aborted. Read committed
    forbids it.
  section: '5.11'
  background: true
  see: [G1, dirty read]

- term: G1b
  aliases: [intermediate read]
  definition: >-
    A committed transaction has read a value that another transaction wrote and then overwrote
    before finishing. Read committed forbids it.
  section: '5.11'
  background: true
  see: [G1, dirty read]

- term: G1c
  aliases: [circular information flow, cyclic information flow]
  definition: >-
    A cycle of write-write and write-read dependencies: for example, two transactions each read the
    other's write. Read committed forbids it.
  section: '5.11'
  background: true
  see: [G1, dependency graph]

- term: G-single
  aliases: [single anti-dependency cycle]
  definition: >-
    A dependency cycle with exactly one anti-dependency: a transaction misses a write of another
    transaction that it otherwise depends on. Read skew is an example. Snapshot isolation forbids
    it.
  section: '5.11'
  background: true
  see: [anti-dependency, read skew]

- term: G-nonadjacent
  definition: >-
    A dependency cycle that contains anti-dependencies, but never two in a row. A long fork is an
    example. Snapshot isolation forbids it.
  section: '5.11'
  background: true
  see: [anti-dependency, long fork]

- term: G2-item
  aliases: [item anti-dependency cycle]
  definition: >-
    A dependency cycle with at least one anti-dependency on an individual row, as in write skew.
    Serializability and the formal definition of repeatable read forbid it; snapshot isolation
    allows some cases.
  section: '5.11'
  background: true
  see: [G2, write skew]

- term: G2
  aliases: [anti-dependency cycle]
  definition: >-
    Adya's name for a dependency cycle with at least one anti-dependency, on a row or on the
    condition of a query. A history with neither G1 nor G2 is serializable.
  section: '5.11'
  background: true
  see: [G2-item, anti-dependency, phantom]

- term: constant-total
  aliases: [bank-total]
  definition: >-
    A check for histories of bank transfers: every read of all the accounts must show the same
    total. A different total reveals an anomaly such as read skew or a lost update.
  section: '5.6'
  background: true
  see: [no-debts, read skew]

- term: no-debts
  aliases: [no-overdraft]
  definition: >-
    A check for histories of bank transfers: every read of all the accounts must show the same
    total, and no balance may be negative.
  section: '5.6'
  background: true
  see: [constant-total]

- term: snapshot
  definition: >-
    The state of the data at one point in time. Transactions read from snapshots, and replicas use
    them to catch up without replaying the whole log.
  section: '5.11'

- term: abort
  definition: >-
    To end a transaction and discard its writes.
  section: '5.6'

- term: row lock
  definition: >-
    A lock on one row, usually held until the transaction ends, that makes conflicting transactions
    wait.
  section: '5.11'
  background: true

- term: gap lock
  definition: >-
    An InnoDB lock on the space between index records, which blocks inserts there to prevent
    phantoms.
  section: '5.11'
  background: true

- term: first updater wins
  definition: >-
    The rule that a transaction under snapshot isolation aborts if a concurrent one updated the same
    row first and commits.
  section: '5.11'
  background: true

- term: dependency cycle
  definition: >-
    A set of transactions in which each must precede the next and the last must precede the first,
    so no serial order fits.
  section: '5.11'
  background: true

- term: prepared transaction
  definition: >-
    A transaction that has completed the first phase of two-phase commit, and keeps its locks until
    told to commit or abort.
  section: '8.8'
  background: true
