import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { isProblem } from '../../../src/core/problem.ts';
import { SeededRandom } from '../../../src/core/random.ts';
import { isOverwrite } from '../../../src/history/missing-updates.ts';
import type { Session } from '../../../src/session/session.ts';
import { isConverged, type NodeOverview } from '../../../src/view/view-model.ts';
import { memoize } from '../../harness/memoize.ts';
import { isThoroughMode } from '../../harness/run-counts.ts';
import { anySeed, executeVerbatim, formatReply } from '../../harness/session-scripts.ts';
import { systems } from '../../harness/systems.ts';
import { elementsOf } from '../../why/claims/observed-copies.ts';
import { type IncidentStep, runIncident, runRandomIncident, runScript } from '../../why/claims/random-sessions.ts';
import { replayOf } from '../../why/claims/replay.ts';
import { fillPlaceholders, type Incident, profileOf } from '../../why/scenes/incidents.ts';

const SCENES_PER_SYSTEM = isThoroughMode ? 60 : 9;
const NAMES = systems.map(({ name }) => name);

interface Mark {
  readonly node: number;
  readonly key: string;
  readonly value: string;
}

/** One comparison of the marks with other evidence. */
interface Check {
  readonly kind: 'was stored' | 'stays lost' | 'is marked' | 'agrees with expect' | 'survives time travel';
  readonly subject: string;
  readonly script: string;
  readonly holds: boolean;
}

const marksOf = (session: Session): readonly Mark[] =>
  session
    .overview()
    .nodes.flatMap(({ lostValues = [] }, node) =>
      lostValues.map(({ key, value }) => ({ node, key, value: String(value) })),
    );

const shows = ({ values, unread = [], hints = [] }: NodeOverview, mark: Mark): boolean =>
  [...values, ...unread, ...hints].some(({ key, value }) => key === mark.key && elementsOf(value).includes(mark.value));

/** The writes of the history, with the statements of transactions. */
const writesOf = (session: Session) =>
  session
    .operations()
    .flatMap((operation) => operation.parts ?? [operation])
    .filter(({ effect, status }) => effect !== 'read' && status !== 'fail');

/** An increment is marked as `+5`. */
const isMarkOf = (mark: Mark, { key, value }: { readonly key: string; readonly value: unknown }): boolean =>
  key === mark.key && [String(value), `+${value}`].includes(mark.value);

/** True if the node showed the value or increment after some command, or the trace has a message that brought it there. */
function wasOnNode(script: string, pictures: readonly (readonly NodeOverview[])[], mark: Mark): boolean {
  if (pictures.some((nodes) => shows(nodes[mark.node], mark))) return true;
  const totals = pictures.map((nodes) =>
    Number(nodes[mark.node].values.find(({ key }) => key === mark.key)?.value ?? 0),
  );
  if (mark.value.startsWith('+') && totals.some((total, i) => total - (totals[i - 1] ?? 0) === Number(mark.value)))
    return true;
  const session = runScript(script);
  const replay = replayOf(session);
  return writesOf(session).some(
    (write) => isMarkOf(mark, write) && Number.isFinite(replay.firstReceiptUs(write.id, mark.node)),
  );
}

/** Repairs a branch in small steps, and looks for the value on every node after each. */
function comesBack(session: Session, mark: Mark): boolean {
  const branch = session.fork();
  const { repairCommands = [] } = branch.state.system;
  const waits = ['1ms', '1ms', '5ms', '50ms', '500ms', '2s', '10s', '1m'].map((time) => `wait ${time}`);
  return ['resume', 'restart', 'heal', ...waits, ...repairCommands, ...waits].some((command) => {
    if (!isProblem(branch.parse(command))) executeVerbatim(branch, command);
    return branch.overview().nodes.some((node) => shows(node, mark));
  });
}

/** A delete has no value to strike out. The next write to a key ends a mark, and one on the same node may have overwritten the value. */
function checkVerdictsOfWhy(session: Session, script: string, earlierMarks: readonly Mark[]): readonly Check[] {
  const writes = writesOf(session);
  // Until leaderless replicas agree, a write that lost a conflict may still reach one that lacks the winner.
  if (!session.state.system.hasLeader && !isConverged(session.overview())) return [];
  const results = [...session.state.results.map.values()];
  return writes.flatMap((write): readonly Check[] => {
    const later = writes.filter((other) => other.key === write.key && other.callRank > write.callRank);
    const isOverwritten = later.some((other) => isOverwrite(other) && other.node === write.node);
    if (write.status !== 'ok' || write.value === null || isOverwritten) return [];
    const txn = session.state.results.get(write.id)?.txn;
    const n = txn === undefined ? write.id : results.findLast((row) => row.txn === txn)?.n;
    const explanation = formatReply(executeVerbatim(session.fork(), `why ${n}`)[0]).replace(/\s+/g, ' ');
    if (!/is now lost/.test(explanation)) return [];
    const marks = later.length === 0 ? marksOf(session) : earlierMarks;
    return [{ kind: 'is marked', subject: `command ${n}`, script, holds: marks.some((mark) => isMarkOf(mark, write)) }];
  });
}

/** `expect` must find exactly the acknowledged writes that `why` calls lost, and each one that a picture or `play` has marked. */
function checkAssertions(session: Session, script: string, marks: readonly Mark[]): readonly Check[] {
  const ask = (command: string) => executeVerbatim(session.fork(), command)[0];
  const check = (subject: string): Check => ({
    kind: 'agrees with expect',
    subject,
    script,
    holds: ask(subject).rows.at(-1)?.held === true,
  });
  const acknowledged = session.operations().filter(({ effect, status }) => effect !== 'read' && status === 'ok');
  const results = [...session.state.results.map.values()];
  const isCalledLost = (n: number): boolean =>
    /is now lost|no node has stored it/.test(formatReply(ask(`why ${n}`)).replace(/\s+/g, ' '));
  const [verb, numbers] = acknowledged.some(({ effect }) => effect === 'txn')
    ? ['commit', results.filter(({ kind, outcome }) => kind === 'commit' && outcome === 'ok').map(({ n }) => n)]
    : ['write', acknowledged.map(({ id }) => id).filter((id) => session.state.results.has(id))];
  const count = numbers.filter(isCalledLost).length;
  const steps = ask('play').rows.at(-1)?.play?.steps ?? [];
  const played = steps.flatMap(({ cluster }) => cluster.nodes.flatMap(({ lostValues = [] }) => lostValues));
  const marked = new Set(
    [...marks, ...played].map(({ key, value }) => `of ${key} "${String(value).replace(/^\+/, '')}"`),
  );
  return [
    ...(count > 0 ? [check(`expect some ${verb} ok and lost count=${count}`)] : []),
    check(`expect not some ${verb} ok and lost count=${count + 1}`),
    ...[...marked].map((write) => check(`expect some write ${write} and lost`)),
  ];
}

function checkTimeTravel(session: Session, script: string): Check {
  const branch = session.fork();
  executeVerbatim(branch, 'wait 1s; undo');
  const expected = JSON.stringify(marksOf(session));
  const holds = [session.fork(), branch, runScript(script)].every(
    (other) => JSON.stringify(marksOf(other)) === expected,
  );
  return { kind: 'survives time travel', subject: expected, script, holds };
}

/** Settings under which a system can lose a write, if its usual ones in random scenes cannot. */
const WEAK_SETUPS: Readonly<Record<string, readonly string[]>> = {
  postgresql: ['synchronous_commit=off'],
  dynamodb: ['global=MREC'],
  riak: ['allow_mult=false r=1 w=1'],
  kafka: ['acks=1'],
  mongodb: ['w=1'],
};

/** Both sides of a fault write, and the cluster recovers. That loses a write far more often than a random incident does. */
function drawSplit(system: string, random: SeededRandom): Incident {
  const { workloads, setups = [''], nodes = [...'abc'], interventions = [], warmUp = 'settle' } = profileOf(system);
  const { writes } = random.pick(workloads);
  const maybe = (chance: number, command: string): readonly string[] => (random.chance(chance) ? [command] : []);
  const templates = [
    writes[0],
    warmUp,
    random.pick(['partition $f', 'partition $f', 'partition $f', 'delay $f $m 2s', 'skew $f -60s']),
    `ana: ${random.pick(writes)} @$f`,
    ...maybe(0.4, random.pick(['crash $f', 'powerloss $f', 'wipe $f'])),
    'wait 40s',
    ...interventions.slice(0, 1),
    ...maybe(0.5, `ben: ${random.pick(writes)} @$m`),
    'heal',
    'restart',
    ...interventions.slice(-1),
    'wait 40s',
  ];
  const options = random.pick([...setups, ...(WEAK_SETUPS[system] ?? [])]);
  return {
    setup: `${system} ${options} seed=${random.int(1, 999)}`,
    commands: fillPlaceholders(templates, nodes, random),
  };
}

function checkScene(steps: Iterable<IncidentStep>): readonly Check[] {
  const checks: Check[] = [];
  const pictures: (readonly NodeOverview[])[] = [];
  const seen = new Map<string, Mark>();
  for (const { session, script, isLast } of steps) {
    pictures.push(session.overview().nodes);
    for (const mark of marksOf(session)) {
      const subject = JSON.stringify(mark);
      if (seen.has(subject)) continue;
      seen.set(subject, mark);
      checks.push({ kind: 'was stored', subject, script, holds: wasOnNode(script, pictures, mark) });
      checks.push({ kind: 'stays lost', subject, script, holds: !comesBack(session, mark) });
    }
    if (isLast) checks.push(...checkAssertions(session, script, [...seen.values()]));
    if (isLast)
      checks.push(...checkVerdictsOfWhy(session, script, [...seen.values()]), checkTimeTravel(session, script));
  }
  return checks;
}

const checksOn = memoize((system: string) =>
  fc.sample(fc.noBias(anySeed), SCENES_PER_SYSTEM).flatMap((drawn, i) => {
    const seed = drawn + NAMES.indexOf(system);
    return checkScene(
      i % 3 === 2 ? runRandomIncident(system, seed) : runIncident(drawSplit(system, new SeededRandom(seed, 'hunt'))),
    );
  }),
);

describe('the lost values in random scenes', () => {
  it.each(NAMES)(
    'were on their nodes, cannot come back, and agree with `why`, `play` and `expect`, on %s',
    (system) => {
      expect(checksOn(system).filter(({ holds }) => !holds)).toEqual([]);
    },
  );

  it.each([
    ['stays lost', 15],
    ['is marked', 5],
  ])('are common enough to check that one %s at least %i times', (kind, min) => {
    expect(NAMES.flatMap(checksOn).filter((check) => check.kind === kind).length).toBeGreaterThanOrEqual(min);
  });
});
