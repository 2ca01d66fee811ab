import { describe, expect, it } from 'vitest';
import { why } from './why-text.ts';

describe('a condition that decided the result', () => {
  it.each([
    [
      'kubernetes; apply shop replicas=2; partition cp1; wait 5s; get deploy shop @cp2',
      'cp2 and cp3 still formed a majority',
    ],
    ['mongodb; partition c; set x 1', 'a and b still formed a majority'],
    [
      'cassandra nodes=5; set price 40; settle; crash c d; wait 30s; read price@e level=quorum',
      'a and b still formed a majority of the replicas (a, b and c)',
    ],
    ['mysql; set x old; settle; promote b; set x new @b; wait 1m; read x@c', 'c followed a rather than the source, b'],
    [
      'postgres; wipe a; promote b; follow a b; set x 1 @b; read x@c',
      'c followed a rather than the primary, b, and had no connection to a',
    ],
    [
      'redis sentinel=true min-replicas-to-write=1 down-after-milliseconds=5000; set x 1; crash a; wait 5500ms; set x 2 @b',
      'c followed a rather than the master, b',
    ],
    ['zookeeper; partition a; wait 50s; heal; read x@a', 'was over, but a had not yet rejoined the leader'],
    ['etcd; drift a 0.25x; partition a; set x 1', 'its timers ran slow because of `drift a 0.25x`'],
    ['etcd; pause a 10s; read x', 'The client waited 10 s for a'],
    ['cops; slow disk a 10s; crash a; set x 2 @b; restart; wait 15s', 'after a delay caused by `slow disk a 10s`'],
    [
      'kubernetes; apply web replicas=2; wait 10s; partition n2; apply web replicas=2 image=v2; wait 30s; heal; wait 1m',
      'had to wait for pod web-4 on n2',
    ],
    [
      'kafka min.insync.replicas=2; crash c; wait 15s; append log m1; crash b; wait 12s; powerloss a; wait 12s; restart a; wait 12s; append log m2 timeout=5s',
      'a was no longer eligible to lead',
    ],
  ])('is stated after %s', (script, phrase) => {
    expect(why(script)).toContain(phrase);
  });

  it.each([
    ['cassandra; partition c; set x 1', 'majority'],
    ['dynamo; partition c; set x 1', 'majority'],
    ['etcd; drift b 2x; partition a; set x 1', 'clock'],
    ['zookeeper; partition a; wait 50s; read x@a', 'rejoined'],
    ['zookeeper; partition a; wait 50s; heal; read x@a', 'heal;'],
    ['cassandra; partition c; set x 1 level=all', 'gave up'],
    [
      'mongodb seed=834; set x 1; partition a; set x 3 w=1; read x readPreference=secondary; heal; wait 2s; read x@c readPreference=secondary',
      '(command 5)',
    ],
  ])('is all that is stated after %s, without "%s"', (script, phrase) => {
    expect(why(script)).not.toContain(phrase);
  });

  it('leads to `follow` if the new source has no replica', () => {
    const setup = 'mysql rpl_semi_sync_source_enabled=ON rpl_semi_sync_source_timeout=1h';
    expect(why(`${setup}; set x 1; crash a; promote b; set x 2 @b timeout=30s`)).toMatch(
      /c followed a.*\nWhat would change it: follow c b/,
    );
  });
});

describe('a request that reaches a dead pod', () => {
  it.each([
    ['powerloss n1', 'n1 had not been marked NotReady, which takes 50 s'],
    ['powerloss cp1 n1; wait 10m', 'No controller manager was active'],
    ['crash kube-proxy@n2; powerloss n1; wait 2m', 'kube-proxy on n2 had not received the update'],
  ])('says why it was still in the Service after %s', (faults, phrase) => {
    const text = why(`kubernetes cp1 n1 n2; apply web replicas=2; wait 10s; ${faults}; curl web@n2 timeout=2s`);
    expect(text).toContain(phrase);
    expect(text).not.toContain('it works now');
  });
});
