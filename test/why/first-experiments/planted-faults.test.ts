import { describe, expect, it } from 'vitest';
import { type Clause, clause } from '../../../src/why/text/clause.ts';
import { PROPERTIES, type PropertyName } from './properties.ts';
import { runScene, type Scene } from './run-scene.ts';

/** A scene in which a property holds, and a change to its answer or state that violates it. */
type PlantedFault = readonly [script: string, corrupt: (scene: Scene) => Partial<Scene>];

const PARTITIONED_READ = 'use cops; set x old; settle; partition c; set x@a apple; read x@c';
const LAGGING_READ = 'use mysql; set x old; settle; crash c; set x@a apple; restart; read x@c';
const UNREPLICATED_READ = 'use couchdb; set x old; settle; crash c; read x@b';
const MINORITY_READ = 'use etcd; set x old; settle; partition c; read x@c';
const RECOVERED_READ = 'use etcd; set x old; settle; crash c; restart; settle; read x@c';
const SPLIT_BRAIN =
  'use postgresql; set x old; settle; partition a; promote b; set x@a apple; set x@b banana; read x@a';
const PROMOTED_NODE_DOWN = 'use postgresql; partition a; promote b; follow c b; crash b; set x@c apple';
const LOST_WRITE = 'use redis; set x old; settle; crash a; restart; settle; read x';
const WAITING_WRITE = 'use postgresql synchronous_standby_names="*"; set n 0; settle; crash b c; add n 5';
const TWO_SENTINELS_DOWN =
  'use redis nodes=4 sentinel=true quorum=2; set x old; settle; crash a d; wait 3m; set y apple';

const say = (...sentences: readonly Clause[]): Partial<Scene> => ({ sentences });
const advise = (line: string): Partial<Scene> => ({ remedies: [[line, undefined]] });

function blameFault({ fault }: Scene): Partial<Scene> {
  return { blamed: [fault.n], ...say(clause('cause: {n:command}', { n: fault.n })) };
}

function blameFaultForMissingWrite({ fault, session }: Scene): Partial<Scene> {
  const nodes = [session.state.nodeId('c')];
  const claim = { kind: 'copies', write: 2, key: 'x', nodes, state: 'missing', atUs: session.nowUs } as const;
  return say(clause('c lacks the write because of {n:command}', { n: fault.n }, claim));
}

function addSiblings({ overview }: Scene): Partial<Scene> {
  const values = [{ key: 'x', value: ['old', 'apple'], siblings: true }];
  return { overview: { ...overview, nodes: overview.nodes.map((node) => ({ ...node, values })) } };
}

/** Plants the real answer of another scene, so that the property must recognise the program's own clauses. */
const answerOf = (script: string) => (): Partial<Scene> => say(...runScene(script).sentences);

const PLANTED_FAULTS: Readonly<Record<PropertyName, readonly [PlantedFault, ...PlantedFault[]]>> = {
  'a fault blamed for a missing write makes a difference': [[UNREPLICATED_READ, blameFaultForMissingWrite]],
  'a fault blamed for a bad result makes a difference': [[UNREPLICATED_READ, blameFault]],
  'a fault that makes the difference is named': [[MINORITY_READ, () => say(clause('the read timed out'))]],
  'time cures a stale read that is put down to lag': [[PARTITIONED_READ, answerOf(LAGGING_READ)]],
  'a remedy works': [
    [MINORITY_READ, () => advise('settle; read x@c')],
    [PARTITIONED_READ, () => advise('read x@c')],
    [WAITING_WRITE, () => advise('heal; wait')],
  ],
  'a remedy keeps the last acknowledged value of every key, or warns': [
    ['use redis; set x old; settle; crash a; read y@b', () => advise('restart; read y')],
    ['use redis; set x old; settle; crash c; set y apple', () => advise('delete x; set y apple')],
    ['use etcd; set x old; settle; crash c; delete x', () => advise('set x old; read x')],
  ],
  'a waiting write is completed, not repeated': [
    [WAITING_WRITE, () => advise('restart; add n 5')],
    [WAITING_WRITE, () => ({ remedies: [] })],
    [`${WAITING_WRITE} timeout=1s`, () => advise('restart; add n 5')],
    [WAITING_WRITE.replace('add', 'set'), () => advise('restart; set n 5')],
  ],
  'a remedy loses data only if no recovery is safe': [
    [TWO_SENTINELS_DOWN, () => ({ remedies: [['restart; set y apple', 'loses the acknowledged write of command 2']] })],
  ],
  'after a failover, a remedy writes to the old primary only if the new one takes no write': [
    ['use postgresql; partition a; promote b; follow c b; set x@c apple', () => advise('set x@a apple')],
  ],
  'a read that is said to decide a write keeps its result': [
    [
      'use postgresql nodes=2 synchronous_standby_names=b; partition a; promote b; add n@a 1 timeout=2s',
      () => ({ remedies: [['heal; settle; read n@a', 'shows whether command 4 took effect']] }),
    ],
  ],
  'after a failover, the explanation and the advice take the last promoted node for the leader': [
    [PROMOTED_NODE_DOWN, answerOf('use postgresql; partition a; set x@c apple')],
    [PROMOTED_NODE_DOWN, () => advise('set x@a apple')],
  ],
  'after a failover, a remedy that erases the last running copy of a write, or strands a pending one, warns': [
    [
      'use postgresql; partition b; set x apple; crash a; heal; promote b; set y@b banana; read y@c',
      () => advise('follow c b; settle; read y@c'),
    ],
    [
      'use mysql nodes=2 rpl_semi_sync_source_enabled=ON rpl_semi_sync_source_timeout=1h; partition a; promote b; heal; set x@a apple',
      () => advise('follow a b; wait'),
    ],
  ],
  'a full remedy is offered if a simple one exists': [[MINORITY_READ, () => ({ remedies: [] })]],
  'a manual failover is named if the primary is down': [
    ['use postgresql; set x old; settle; crash a; set x apple', () => ({ ...say(clause('a is down')), remedies: [] })],
  ],
  'an election during an unanswered operation is told': [
    [
      'use mongodb; set x old; settle; crash a; set x apple',
      ({ rows, result }) => {
        const unanswered = { ...result, outcome: 'unknown' } as const;
        return { rows: rows.with(-1, unanswered), result: unanswered, ...say(clause('the write timed out')) };
      },
    ],
  ],
  '"split brain" means that two nodes acknowledge writes': [[MINORITY_READ, answerOf(SPLIT_BRAIN)]],
  "one crash does not turn one client's acknowledged writes into siblings": [
    ['use dynamo; set x old; settle; crash c; set x apple', addSiblings],
  ],
  'a connected node is not said to lack votes': [
    [RECOVERED_READ, answerOf('use mongodb; set x old; settle; crash a b; set x apple')],
  ],
  'the result, `why` and `expect` agree on "stale"': [
    [PARTITIONED_READ, answerOf(RECOVERED_READ)],
    [RECOVERED_READ, answerOf(PARTITIONED_READ)],
    [LAGGING_READ, ({ result }) => ({ ...say(), result: { ...result, stale: false } })],
  ],
  '`show` marks the replica behind a stale read': [
    [PARTITIONED_READ, ({ overview }) => ({ overview: { ...overview, staleValues: [] } })],
  ],
  '`why`, `expect` and the stored values agree on "lost"': [[RECOVERED_READ, answerOf(LOST_WRITE)]],
};

describe.each(Object.keys(PROPERTIES) as PropertyName[])('%s', (name) => {
  it.each(PLANTED_FAULTS[name])('catches a fault planted in %s', (script, corrupt) => {
    const scene = runScene(script);
    expect(PROPERTIES[name](scene), 'holds in the real scene').toBe(true);
    expect(PROPERTIES[name]({ ...scene, ...corrupt(scene) }), 'holds in the corrupted scene').toBe(false);
  });
});
