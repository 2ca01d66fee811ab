import { describe, expect, it } from 'vitest';
import { FIRST_CLIENT_ID } from '../../../src/core/ids.ts';
import type { Session } from '../../../src/session/session.ts';
import type { Claim } from '../../../src/why/text/claim.ts';
import { checkClaim, NO_EVIDENCE } from './check-claim.ts';
import { runScript } from './random-sessions.ts';

const [a, b, c, you] = [0, 1, 2, FIRST_CLIENT_ID];

/** The times that a claim can refer to. */
interface Times {
  readonly nowUs: number;
  tookUs(op: number): number;
  endUs(op: number): number;
}

function timesOf({ nowUs, state }: Session): Times {
  const tookUs = (op: number): number => state.results.get(op)?.tookUs ?? Number.NaN;
  return { nowUs, tookUs, endUs: (op) => (state.results.get(op)?.atUs ?? Number.NaN) + tookUs(op) };
}

interface Case {
  readonly script: string;
  readonly sentence: string;
  readonly claim: (times: Times) => Claim;
  /** Absent if the sentence is true. */
  readonly verdict?: string;
}

type Of<Kind extends Claim['kind']> = Extract<Claim, { kind: Kind }>;

/** These claims are about the key x at the end of the script. */
const copies =
  (write: number, state: Of<'copies'>['state'], ...nodes: number[]) =>
  ({ nowUs }: Times): Claim => ({ kind: 'copies', write, key: 'x', nodes, state, atUs: nowUs });
const commit =
  (write: number, fate: Of<'commit'>['fate']) =>
  ({ nowUs }: Times): Claim => ({ kind: 'commit', write, key: 'x', fate, atUs: nowUs });
const value =
  (held: string, ...nodes: number[]) =>
  ({ nowUs }: Times): Claim => ({ kind: 'value', key: 'x', nodes, value: held, atUs: nowUs });
const delivery =
  (op: number, isReceived: boolean, ...nodes: number[]) =>
  ({ nowUs }: Times): Claim => ({ kind: 'delivery', op, nodes, isReceived, atUs: nowUs });
const leaders =
  (...nodes: number[]) =>
  ({ nowUs }: Times): Claim => ({ kind: 'leaders', nodes, atUs: nowUs });
/** The fault held up the operation `op`. */
const obstacle =
  (op: number, waiter: number, node: number, kind: Of<'obstacle'>['obstacle'], command: number) =>
  ({ tookUs, endUs }: Times): Claim => ({
    kind: 'obstacle',
    waiter,
    nodes: [node],
    obstacle: kind,
    command,
    fromUs: endUs(op) - tookUs(op),
    toUs: endUs(op),
  });
const inTransit =
  (op: number, from: number, to: number) =>
  ({ tookUs }: Times): Claim => ({ kind: 'time', op, tookUs: tookUs(op), inTransit: [from, to] });

const source =
  (read: number, ...writes: number[]) =>
  (): Claim => ({ kind: 'source', read, key: 'x', writes });

const REPEATED_VALUE =
  'use etcd; set x 1; slow disk a 60s; set x 2; slow disk a 0ms; wait 2m; partition c; set x 2 @c; read x @b';
const SLOW_LEADER = 'use etcd; slow disk a 60s; set x 2';
const PAUSED_SERVER = 'use rdbms; set x 1; pause a 20s; set x 2';
const ISOLATED_LEADER = 'use etcd; set x 1; partition a; set x 2 @a timeout=100ms';
const SPLIT_BRAIN = 'use postgresql; set x 1; partition a; set x 2; promote b';
const ROLLED_BACK = 'use mongodb; set x 1; partition a; set x 2 w=1; wait 1m; heal; settle';

/** False sentences, as printed by `why` or `play` in versions 0.3.0 and 0.4.0. */
const RELEASED_SENTENCES: readonly Case[] = [
  {
    script: REPEATED_VALUE,
    sentence: 'The value 2 comes from `set x 2 @c` (command 8)',
    claim: source(9, 8),
    verdict: 'the read did not return the value of command 8',
  },
  {
    script: REPEATED_VALUE,
    sentence: '(command 8), which took effect although its outcome was unknown.',
    claim: commit(8, 'took effect'),
    verdict: 'no node had made the write visible',
  },
  {
    script:
      'use mongodb arbiter=c; set x old w=majority; crash b; wait 20s; set x new w=1; read x readConcern=majority',
    sentence: 'A concurrent write had undone it on a.',
    claim: copies(5, 'not visible', a),
    verdict: 'a returns the write to reads',
  },
  {
    script: PAUSED_SERVER,
    sentence: 'Most of the 20 s was spent on messages between a and you.',
    claim: inTransit(4, a, you),
    verdict: 'messages were in transit for only 0% of the time',
  },
  {
    script: 'use dynamo nodes=5; set x 1; powerloss a; read x',
    sentence: 'Most of the 1 s was spent on messages between a and you.',
    claim: inTransit(4, a, you),
    verdict: 'messages were in transit for only 0% of the time',
  },
  {
    script: SLOW_LEADER,
    sentence: 'a could not replicate the write to a majority.',
    claim: copies(3, 'missing', b, c),
    verdict: 'b has the write',
  },
  {
    script: SLOW_LEADER,
    sentence: 'a gave up after its 7 s request timeout, but the write could still be committed later.',
    claim: commit(3, 'undecided'),
    verdict: 'a node had already made the write visible',
  },
  {
    script: SLOW_LEADER,
    sentence: 'c had waited without success for notification that entry 5 is committed.',
    claim: copies(3, 'not visible', c),
    verdict: 'c returns the write to reads',
  },
  {
    script: 'use cops; set x 1; settle; slow disk c 10s; set x 2; read x @c',
    sentence: 'c had not received that write.',
    claim: delivery(5, false, c),
    verdict: 'c had handled a message of the operation',
  },
  {
    script: 'use postgresql; set x 1; settle; slow disk b 10s; set x 2; read x @b',
    sentence: 'b had not received that write.',
    claim: copies(5, 'missing', b),
    verdict: 'b has the write',
  },
  {
    script: 'use mysql; set x 1; delay a c 2s; crash a; set x 2 @c',
    sentence: '+5.6 ms  You received the acknowledgement after 0.55 ms.',
    claim: () => ({ kind: 'time', op: 5, tookUs: 5600 }),
    verdict: 'the operation took 55',
  },
];

const INVENTED_SENTENCES: readonly Case[] = [
  { script: SLOW_LEADER, sentence: 'b and c return the write', claim: copies(3, 'visible', b, c) },
  { script: ISOLATED_LEADER, sentence: 'a has the write', claim: copies(4, 'held', a) },
  { script: ISOLATED_LEADER, sentence: 'a hides the write', claim: copies(4, 'not visible', a) },
  { script: ISOLATED_LEADER, sentence: 'b and c lack the write', claim: copies(4, 'missing', b, c) },
  {
    script: ISOLATED_LEADER,
    sentence: 'a and b have the write',
    claim: copies(4, 'held', a, b),
    verdict: 'b does not have the write',
  },
  {
    script: ISOLATED_LEADER,
    sentence: 'a returns the write',
    claim: copies(4, 'visible', a),
    verdict: 'a does not return the write',
  },
  { script: 'use etcd; set x 1; set x 2', sentence: 'a has the overwritten write', claim: copies(2, 'held', a) },
  {
    script: 'use cassandra; set x 1; set x 2',
    sentence: 'a lacks the overwritten write',
    claim: copies(2, 'missing', a),
    verdict: NO_EVIDENCE,
  },
  { script: 'use etcd; set x 1; set x 1', sentence: 'a has the repeated value', claim: copies(3, 'held', a) },
  {
    script: 'use mongodb; set x 1; set x 1',
    sentence: 'a has the write that changed nothing',
    claim: copies(3, 'held', a),
    verdict: NO_EVIDENCE,
  },
  { script: REPEATED_VALUE, sentence: 'the value comes from the first of two equal writes', claim: source(9, 4) },
  {
    script: 'use kafka; partition b; append x v1 acks=1',
    sentence: 'a returns a record above its high watermark',
    claim: copies(3, 'visible', a),
    verdict: 'a does not return the write',
  },

  { script: SPLIT_BRAIN, sentence: 'x is 1 on b and c', claim: value('1', b, c) },
  { script: SPLIT_BRAIN, sentence: 'x is 1 on a', claim: value('1', a), verdict: 'a has "2"' },

  { script: SLOW_LEADER, sentence: 'the write took effect', claim: commit(3, 'took effect') },
  { script: ROLLED_BACK, sentence: 'the write took effect at first', claim: commit(4, 'took effect') },
  { script: ROLLED_BACK, sentence: 'the write is lost', claim: commit(4, 'lost') },
  { script: ISOLATED_LEADER, sentence: 'the write may still be committed', claim: commit(4, 'undecided') },
  {
    script: ISOLATED_LEADER,
    sentence: 'the write took effect',
    claim: commit(4, 'took effect'),
    verdict: 'no node had made the write visible',
  },
  { script: SPLIT_BRAIN, sentence: 'the write is lost', claim: commit(4, 'lost'), verdict: 'a has the write' },
  {
    script: 'use mysql; set x 1; settle; partition b; set x 2; follow a b; set x 3 @b; heal; promote b; wait 2m',
    sentence: 'the errant write is lost',
    claim: commit(5, 'lost'),
  },
  {
    script: 'use hbase; set x 1; crash a b c',
    sentence: 'the write is lost',
    claim: commit(2, 'lost'),
    verdict: 'after the faults are repaired, a read at a returns the write',
  },

  { script: SLOW_LEADER, sentence: 'b and c received the write', claim: delivery(3, true, b, c) },
  { script: ISOLATED_LEADER, sentence: 'b did not receive the write', claim: delivery(4, false, b) },
  {
    script: ISOLATED_LEADER,
    sentence: 'b received the write',
    claim: delivery(4, true, b),
    verdict: 'b had handled no message',
  },

  { script: PAUSED_SERVER, sentence: 'you waited for a, which was paused', claim: obstacle(4, you, a, 'paused', 3) },
  { script: SLOW_LEADER, sentence: 'a waited for its disk', claim: obstacle(3, a, a, 'slow disk', 2) },
  { script: ISOLATED_LEADER, sentence: 'a was cut off from b', claim: obstacle(4, a, b, 'cut', 3) },
  { script: ISOLATED_LEADER, sentence: 'you were cut off from b', claim: obstacle(4, you, b, 'cut', 3) },
  {
    script: ISOLATED_LEADER,
    sentence: 'c was cut off from b',
    claim: obstacle(4, c, b, 'cut', 3),
    verdict: 'no "cut" between c and b',
  },
  {
    script: SLOW_LEADER,
    sentence: 'a waited for the disk of c',
    claim: obstacle(3, a, c, 'slow disk', 2),
    verdict: 'no "slow disk" on c',
  },
  {
    script: `${PAUSED_SERVER}; set x 3`,
    sentence: 'a was still paused',
    claim: obstacle(5, you, a, 'paused', 3),
    verdict: 'no "paused" on a',
  },

  {
    script: 'use etcd; delay a b 200ms; delay a c 300ms; set x 2',
    sentence: 'the link to b took the time',
    claim: inTransit(4, a, b),
  },
  {
    script: 'use etcd; slow b 2s; crash c; set x 2',
    sentence: 'the link to b took the time',
    claim: inTransit(4, a, b),
    verdict: 'only 0%',
  },

  { script: SPLIT_BRAIN, sentence: 'a and b are both primaries', claim: leaders(a, b) },
  {
    script: SPLIT_BRAIN,
    sentence: 'b and c are both primaries',
    claim: leaders(b, c),
    verdict: 'the role of c is standby',
  },
  {
    script: `${SPLIT_BRAIN}; crash a; wait 1s`,
    sentence: 'a and b are both primaries',
    claim: leaders(a, b),
    verdict: 'a is down',
  },
];

describe.each([
  ['the false sentences of releases', RELEASED_SENTENCES],
  ['each kind of claim', INVENTED_SENTENCES],
])('checkClaim on %s', (_, cases) => {
  for (const { script, sentence, claim, verdict } of cases)
    it(`${script}: "${sentence}" gives ${verdict ?? 'no contradiction'}`, () => {
      const session = runScript(script);
      expect(checkClaim(session, claim(timesOf(session)))).toEqual(
        verdict === undefined ? undefined : expect.stringContaining(verdict),
      );
    });
});
