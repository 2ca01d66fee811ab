# The route through the book that `learn short` follows. test/book/short-course.test.ts checks the
# names, the terms, and the minutes that src/frontends/reading-times.ts states.

# Section slugs by chapter slug, in the book's order. `start` is a chapter's opening. The results and
# the missed questions follow a chapter's last section here, so that one must ask no scored question.
sections:
  one-seat: [start, whom-do-i-ask, and-c-cut-off, must-it-answer, update-where, could-c-be-cleverer, is-all-closed,
    the-evening-once-more, summary, reply-to-mara]
  fine-print: [start, equal-copies, always-there, cp-or-ap, the-triangle]
  quiet-day: [start, what-does-sure-cost, is-quick-right, who-pays, how-late-is-eventually, which-class, and-amazons,
    the-table]
  saved: [start, saved-where, two-names-two-copies, and-if-b-is-gone, half-way, which-copies-count, who-has-it]
  reader: [start, my-own-write, reply-before-question, summary]
  two-truths: [start, who-is-last, two-carts-in-one, keep-both, keep-everything, can-a-type-decide, summary]
  kubernetes: [start, who-can-change-it, what-runs, only-cp1, strict-and-patient, your-design]

# The course leaves these sections just before the named exercise or `cap name=` block. A chapter's
# last section here must have no stop, because the results follow it.
stopBefore:
  fine-print/equal-copies: linearizable-order
  fine-print/always-there: cut-off-client
  fine-print/cp-or-ap: refuse-rather
  quiet-day/what-does-sure-cost: read-index
  quiet-day/who-pays: reader
  quiet-day/which-class: class-zookeeper
  saved/two-names-two-copies: both-standbys
  reader/my-own-write: not-paid
  reader/reply-before-question: early-announcement
  two-truths/keep-everything: next-write
  two-truths/can-a-type-decide: crdt-set-merge

# Sections that joined after 0.7.0. They do not count against a reader who finished the course of 0.7.0 or 0.8.0,
# until that reader does one of their exercises.
added: [quiet-day/how-late-is-eventually, quiet-day/and-amazons, kubernetes/your-design]

# Such a reader has done 7.2, which the course had up to 0.8.0, and the last question before the finale.
earlierEnd: { chapter: kubernetes, questions: [screen, cache-dropped, if-ap] }

# The chapter whose end offers a break.
breakAfter: quiet-day

# The header of the last section, in place of its chapter's summary.
finaleHeader: "The finale of chapters 1 to 7: which guarantees does each feature of a new application need, and what do they cost?"

# The end of the course, above the reader's results. The reading list comes first, because the rest
# and the results fill the last screen at 80x24.
finish: |
  For an exam, also `learn` these sections of the full book:

  - 2.4 Timeouts and retries
  - 2.6 Partition tolerance and failure detection
  - 3.9 Choosing R and W
  - 5.2 Sequential consistency
  - 5.5 Eventual consistency and repair
  - 5.10 Logical clocks
  - 6.4 Comparing vectors
  - 8.2 Leader election
  - 8.4 Log replication and commit
  - 8.5 Five rules of Raft

  **✓ Congratulations! You have reached the end of the short course.**

  - **CAP:** a partition forces a choice between consistency and availability.
  - **PACELC:** on a healthy network, consistency costs latency.
  - **Replication:** a write survives failover only if the new leader has it.
  - **Consistency models:** choose the weakest one that prevents real harm.
  - **Conflicts:** last-write-wins discards a concurrent write, while version vectors detect it and CRDTs merge it.
  - **Kubernetes:** without a quorum, changes stop but pods keep running.
