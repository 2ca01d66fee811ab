import { describe, expect, it } from 'vitest';
import { why } from './why-text.ts';

/** The answer without its suggestions, which would only echo a typed option. */
const explanationOf = (script) => why(script).split('\n')[0];

describe('an ordinary scene gets its textbook term', () => {
  it.each([
    [
      'cassandra; set x old level=all; partition c; set x new @a level=one; read x@c level=one',
      /overlap|R ?\+ ?W|W ?\+ ?R/i,
    ],
    [
      'cassandra; set x old level=all; partition c; set x new @a level=quorum; heal; partition a; read x@c level=quorum',
      /overlap|R ?\+ ?W|W ?\+ ?R/i,
    ],
    ['cassandra; partition c; set x 1 @c level=quorum', /quorum/i],
    ['cassandra; partition c; set x 1 @a; set x 2 @c; heal; settle; read x level=all', /last.write.wins/i],
    ['cassandra; skew a 10s; set x first @a; set x second @b; read x level=all', /clock|skew/i],
    [
      'cassandra; set x 1 level=all; partition c; set x 2 @a level=quorum; partition a; wait 30s; read x@c level=quorum',
      /overlap|intersect|R ?\+ ?W|W ?\+ ?R/i,
    ],
    [
      'cassandra; skew a +60s; alice: set x first @a level=quorum; wait 1s; bob: set x second @b level=quorum; read x@c level=quorum',
      /last.writ(e|er).wins|\bLWW\b|(highe|late|newe|large)(r|st) timestamp/i,
    ],
    [
      'cassandra; set x 1 level=all; crash c; wait 30s; set x 2 @a level=quorum; restart c; wait 30s; read x@c level=one',
      /\bhint/i,
    ],
    [
      'cops; cut a c; alice: set photo cat @a; wait 1s; bob: read photo@b; bob: set comment cute @b; wait 1s; carol: read comment@c',
      /dependenc|depends on|causal/i,
    ],
    ['couchdb; partition c; set x 1 @a; set x 2 @c; heal; replicate a c; replicate c a; read x', /conflict/i],
    [
      'couchdb; set x 1; alice: read x; bob: read x; alice: set x 2; bob: set x 3',
      /revision|\b_?rev\b|MVCC|optimistic/i,
    ],
    ['dynamo nodes=5; crash b; crash e; wait 30s; set cart milk @a', /sloppy|hint/i],
    ['dynamo a b c d e; crash b; crash c; set x 1 @a', /sloppy|fallback|hinted.handoff/i],
    [
      'dynamo a b c d e; append cart milk; partition a b; alice: remove cart milk @a; bob: append cart eggs @c; heal; wait 30s; read cart',
      /\bunion\b|sibling/i,
    ],
    ['dynamodb; set x old; partition c; set x new; read x@c', /eventually.consistent|ConsistentRead/i],
    ['dynamodb; set x 1; partition c; set x 2 @a; read x@c', /eventual(ly)?.consisten|ConsistentRead/i],
    [
      'dynamodb global=MREC; partition c; alice: set x east @a; wait 1s; bob: set x west @c; heal; wait 10s; alice: read x@a',
      /last.writ(e|er).wins|\bLWW\b|(highe|late|newe)(r|st) timestamp/i,
    ],
    ['etcd; partition c; set x 1 @c', /majority|quorum/i],
    ['etcd; set x old; partition c; set x new; read x@c level=serializable', /serializable/i],
    ['etcd; set x 1; crash b; crash c; read x@a', /majority|quorum/i],
    ['etcd; partition c; set x 1 @a', /majority|quorum/i],
    [
      'etcd; set x 1; partition c; set x 2 @a; read x@c level=serializable',
      /serializable|local read|read(s)? locally/i,
    ],
    ['etcd; set x 1; crash b; crash c; wait 3s; set x 2 @a', /majority|quorum/i],
    ['etcd; set x 1; crash a; wait 3s; set x 2 @b', /elect|majority|quorum/i],
    ['hbase; set x 1; powerloss a; read x@b', /session/i],
    ['kafka acks=1; partition a; append log m1 @a; crash a; wait 30s; read log @b', /acks=1/i],
    ['kafka min.insync.replicas=2; crash b; crash c; wait 1m; append log m1', /min\.insync\.replicas/i],
    [
      'kafka min.insync.replicas=2; append log m1; crash b; crash c; wait 40s; append log m2 retries=0',
      /min\.insync\.replicas|minimum (number of )?in.sync/i,
    ],
    ['kafka; append log m1; partition a; append log m2 @a acks=1; crash a; wait 15s; read log@b', /acks ?= ?1/i],
    ['mongodb; set x 1; partition a; set x 2 @a w=1; wait 30s; heal; wait 10s; read x', /w[=:] ?1|write concern/i],
    ['mongodb; set x old; partition c; set x new; ana@c: read x readPreference=secondary', /read ?preference/i],
    ['mongodb; partition a; set x 1 @a w=majority wtimeout=2s', /majority/i],
    [
      'mongodb; set x 1; partition a; set x 2 @a w=1; wait 20s; heal; wait 20s; read x',
      /roll(ed|s)?.?back|\bw ?[=:] ?1|write concern/i,
    ],
    [
      'mongodb; set x 1; partition a; set x 2 @a w=1; read x@a readConcern=majority',
      /read ?concern|majority.commit|commit point/i,
    ],
    ['mysql; set x old; delay a b 2s; set x new; read x@b', /asynchronous|replication lag/i],
    ['mysql; set x 1; partition a; set x 2; crash a; promote b; read x@b', /asynchronous/i],
    [
      'mysql rpl_semi_sync_source_enabled=true; partition a; set x 1; wait 15s; crash a; promote b; read x@b',
      /semi.?sync/i,
    ],
    ['mysql rpl_semi_sync_source_enabled=true; set x 1; partition a; set x 2 @a', /semi.?sync/i],
    ['mysql; set x 1; wait 1s; delay a b 2s; set x 2 @a; read x@b', /asynchronous|\basync\b|replica(tion)? lag/i],
    ['postgresql; set x old; partition b; set x new; read x@b', /asynchronous/i],
    ['postgresql; partition a; set order paid; crash a; promote b; read order@b', /asynchronous/i],
    ['postgresql nodes=2 synchronous_standby_names=b; crash b; set x 1', /(?<!a)synchronous/i],
    [
      'postgresql synchronous_standby_names=b; set x 1; partition c; set x 2; crash a; promote c; read x@c',
      /synchronous/i,
    ],
    [
      'postgresql; set x 0; partition a; promote b; set x 1 @a; set x 2 @b; read x@a',
      /split.brain|two primaries|both .{0,30}primar/i,
    ],
    [
      'postgresql; set x 1; partition a; set x 2 @a; crash a; promote b; read x@b',
      /asynchronous|\basync\b|synchronous_standby_names/i,
    ],
    [
      'postgresql a b synchronous_standby_names=b; set x 1; crash b; set x 2 timeout=10s',
      /\bsynchronous[ _](standby|commit|replica)/i,
    ],
    [
      'rdbms; set x 10; alice: begin isolation=repeatable-read; alice: read x; bob: set x 20; alice: set x 11',
      /first.(updater|committer|writer).wins|repeatable.read|snapshot/i,
    ],
    ['rdbms; set x 1; alice: begin; alice: set x 2; bob: set x 3 timeout=5s', /\block/i],
    ['redis; set x old; partition c; set x new; read x@c', /asynchronous/i],
    ['redis sentinel=true; set x 1; partition a; set x 2 @a; wait 1m; heal; wait 30s; read x', /asynchronous/i],
    ['redis min-replicas-to-write=1; partition a; wait 15s; set x 1 @a', /min-replicas-to-write/i],
    [
      'redis sentinel=true; set x 1; partition a; set x 2 @a; wait 60s; heal; wait 30s; read x',
      /asynchronous|\basync\b|min-replicas-to-write/i,
    ],
    ['redis min-replicas-to-write=1; set x 1; partition a; wait 15s; set x 2 @a', /min-replicas-to-write/i],
    [
      'redis-active-active; add stock 10; wait 1s; partition c; add stock -7 @a; add stock -7 @c; heal; wait 5s; read stock@a',
      /CRDT|\bsum(s|med)?\b|commut/i,
    ],
    [
      'riak; partition c; wait 2m; set cart milk @a; as bob; set cart eggs @c; heal; settle; read cart',
      /sibling|concurrent/i,
    ],
    [
      'riak; alice: set x tea @a; bob: set x coffee @b; read x@c',
      /sibling|concurrent|causal context|vector clock|version vector/i,
    ],
    ['riak; set x 1; partition c; wait 90s; set x 2 @c pw=2', /\bpw\b|primar(y|ies)/i],
    ['zookeeper; set x old; partition c; set x new @a; as bob; read x@c', /\bsync\b|local/i],
    [
      'zookeeper; set x 1; partition c; set x 2 @a; read x@c',
      /\bsync\b|local(ly)?\b|own (copy|replica|state|data|memory)/i,
    ],
    ['zookeeper; set x 1; partition c; wait 20s; set x 2 @c', /majority|quorum/i],
  ])('%s', (script, term) => {
    expect(explanationOf(script)).toMatch(term);
  });
});

describe('a stale read', () => {
  const failover = 'set x 1; partition c; set x 2; crash a; promote c; read x@c';

  it.each([
    [
      'postgresql; partition a; set x 1; crash a; promote b; read x@b',
      /when only a had it.*synchronous_standby_names is empty/,
    ],
    [
      `postgresql synchronous_standby_names="b, c"; ${failover}`,
      /only a and b had it.*FIRST 1 in synchronous_standby_names/,
    ],
    [`postgresql synchronous_standby_names="ANY 1 (b, c)"; ${failover}`, /without waiting for c .*ANY 1/],
    ['etcd; partition c; set x 1; read x@c level=serializable', /a majority \(a and b\) had stored it/],
    [
      'cassandra; partition a; set x 1 @b level=any; read x@a',
      /1 \(ANY\) had acknowledged the write and 1 \(LOCAL_ONE\)/,
    ],
    [
      'cassandra nodes=5 rf=3; set x 1 level=all; config rf=5; wait 1m; read x@e',
      /e became a replica only after the write/,
    ],
    ['postgresql; crash a; promote b; set x 1 @b; read x@c', /c followed a .*asynchronous replication/],
    ['riak; set x 0; settle; partition c; wait 2m; set x 1 @c; read x@a', /with `pw=quorum`/],
  ])('gives the rule that acknowledged the write: %s', (script, rule) => {
    expect(why(script)).toMatch(rule);
  });

  it.each([
    ['postgresql; partition a; promote b; set x 2 @b; read x@a', /asynchronous/],
    ['mysql; set x 1; partition a; set x 2; crash a; promote b; read x@b', /stopped replicating/],
    ['riak; set x 0; settle; partition c; wait 2m; set x 1 @a; read x@c', /pw/],
    [
      'kubernetes; apply web replicas=2; partition cp3; apply web replicas=3; get deploy web @cp3 resourceVersion=0',
      /kubelets/,
    ],
    ['hbase level=timeline; set x 1; crash a; read x@b', /hsync/],
    ['redis nodes=1; set x 1', /asynchronous/],
    ['mysql nodes=1; set x 1', /asynchronous/],
  ])('names no rule that had no part in it: %s', (script, wrong) => {
    expect(why(script)).not.toMatch(wrong);
  });

  it('repeats its value only if its result is no longer the last on the screen', () => {
    const script = 'postgresql; set x old; partition b; set x new; read x@b';
    expect(why(script)).toMatch(/^The read is stale: it missed `set x new`/);
    expect(why(`${script}; wait 1s; why 5 #`)).toMatch(/^The read is stale: it returned old from `set x old`/);
  });
});

describe('a refusal or wait names what stands in the way now', () => {
  const promoted = 'postgresql nodes=2 synchronous_standby_names=*; crash a; promote b; set x@b 2';

  it.each([
    [promoted, /a was the old primary, and did not follow b.*\n.*follow a b.*can lose writes/],
    [`${promoted}; restart a; wait 5m; why 4 #`, /a was the old primary, and did not follow b/],
    ['postgresql synchronous_standby_names=b; partition a; promote b; heal; set x 1 @a', /b had become primary itself/],
    ['mysql rpl_semi_sync_source_enabled=true; crash a; promote b; set x 1 @b', /a was the old source.*c followed a/],
    [
      'redis min-replicas-to-write=1 nodes=2; crash a; replicaof b no one; restart a; set x 1 @b',
      /a was the old master/,
    ],
    ['mongodb arbiter=c; stepdown; wait 5s; stepdown', /a had caught up, but .* for 1 min.*\n.*wait 1m; stepdown/],
    ['mongodb; crash c; set x 1 w=3 wtimeout=1s', /only the wait ends/],
    [
      'cassandra; partition c; wait 1m; heal; set x 1 @c level=quorum',
      /was over, but c had not yet detected that a and b were back/,
    ],
    ['riak; partition c; wait 2m; heal; set x 1 @c pw=2', /was over, but c had not yet detected/],
    [
      'zookeeper; crash b; crash c; wait 30s; set x 1 @a; restart; set x 1 @a',
      /were over, but no node had become leader yet/,
    ],
    ['zookeeper; ana: lock k; crash ana; ben: lock k', /its session expires/],
    ['dynamodb; crash a; set x 2 max_attempts=10', /took .* until its leader lease had expired/],
    ['etcd; delay a b 5s; delay a c 5s; delay b c 5s; wait 20s; read x', /election timeout/],
    ['mongodb; partition a; set x 1 @a wtimeout=1s; read x@a', /wtimeout only ends the wait.*read concern local/],
    ['dynamodb; crash a; set x 2', /leader lease has expired/],
    [
      'mongodb w=0; set x one; stepdown; wait 15s; set x@a two',
      /a is not the primary.*Without `w=0`, the write fails with an error/,
    ],
    ['mysql nodes=2; crash a; wait 15m; restart a; set x new; read x@b', /What would change it: .*start_replica b/],
  ])('%s', (script, obstacle) => {
    expect(why(script)).toMatch(obstacle);
  });

  it.each([
    'postgresql synchronous_standby_names="b, c"; crash a; promote c; set x 1 @c; follow b c',
    'postgresql synchronous_standby_names="b, c"; crash a; promote c; set x 1 @c; follow b c; why 4 #',
    'postgresql synchronous_standby_names=b; partition b; set x 1; wait 1m; heal',
  ])('says wait if a write needs only time: %s', (script) => {
    expect(why(script)).toMatch(/What would change it: wait \(command \d needs only time to succeed\)$/);
  });

  it('does not say wait while the write is still blocked', () => {
    expect(why('postgresql synchronous_standby_names=b; partition b; set x 1; wait 1m')).not.toContain(
      'needs only time',
    );
  });
});

describe('words and advice agree with the facts', () => {
  it.each([
    ['cassandra; partition c; set x 1 @a; set x 2 @c; heal; settle', /`set x 1 @a` \(command 3\) was lost/],
    ['couchdb; partition c; set x 1 @a; set x 2 @c; heal; replicate a c', /was hidden from ordinary reads/],
    [
      'cops; set x 1; settle; pause a 20s; ana: set x 2 @a; ben: set x 3 @b; wait 20s; why 5 #',
      /has since been superseded/,
    ],
  ])('"overwritten" never means lost: %s', (script, fate) => {
    expect(why(script)).toMatch(fate);
    expect(why(script)).not.toContain('overwritten');
  });

  it.each(['delete x', 'set x 2'])('a value is not lost after %s has replaced it', (command) => {
    const answer = why(`redis; set x 1; ${command}; settle; crash a; restart a; settle; why 2 #`);
    expect(answer).toContain('A later write or delete replaced this value');
    expect(answer).not.toMatch(/lost|survives/);
  });

  it.each([
    'etcd; set stock 5; crash b; crash c; member remove c',
    'etcd; crash b; crash c; member add d',
    'etcd; set x 1; crash b; crash c; read x@a',
    'etcd; set x 1; wipe b; crash c; set x 2',
    'redis cluster=true; crash a; crash b; wait 1m; set x 1',
    'redis cluster=true nodes=6; crash c f; restart f; wait 6m; read x',
  ])('offers no destructive remedy where a restart recovers: %s', (script) => {
    expect(why(script)).not.toMatch(/What would change it: .*(force-new-cluster|takeover)/);
  });

  it('offers one once the majority has lost its disks', () => {
    expect(why('etcd; wipe b; wipe c; set x 1')).toMatch(/What would change it: restart a force-new-cluster=true/);
  });
});
