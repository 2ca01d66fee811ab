import { deepEqual } from '../../../src/core/copy.ts';
import { isProblem } from '../../../src/core/problem.ts';
import type { Session } from '../../../src/session/session.ts';
import type { ClusterOverview, NodeOverview, ResultRecord } from '../../../src/view/view-model.ts';
import {
  type Clause,
  claimsOf,
  codeQuotedBy,
  commandsCitedBy,
  nodesIn,
  withNestedClauses,
} from '../../../src/why/text/clause.ts';
import { runCommands, type Scene } from './run-scene.ts';
import { listServers, repairOf } from './scenes.ts';

/** The only wording that the properties depend on. No claim or rule records these statements. */
const TERMS = {
  stale: /read is stale/,
  lag: /not (yet )?caught up|on its way/,
  splitBrain: /split brain/,
  election: /elected|bec[ao]me|took over|taken over|new leader/,
  manualFailover: /\b(promote|replicaof)\b/,
  lossWarning: /los[et]|erase/,
  certainLoss: /loses (the )?acknowledged/,
  namedLeader: /the \{title\}, \{(\w+)/,
  vacancy: /no node had (taken over|become)/,
  inspection: /shows whether/,
  appliedAnyway: /takes effect/,
};

// Results and cluster state.

const isBad = ({ outcome, stale }: ResultRecord): boolean =>
  outcome === 'fail' || outcome === 'unknown' || stale === true;
const isWrite = ({ kind }: ResultRecord): boolean => ['set', 'apply', 'cas', 'delete'].includes(kind);
const isRepair = ({ kind }: ResultRecord): boolean => kind === 'heal' || kind === 'restart';
const isFailoverStep = ({ kind }: ResultRecord): boolean => ['promote', 'follow', 'replicaof'].includes(kind);

/** The node that the script promoted last. */
const promotedIn = (rows: readonly ResultRecord[]): string | undefined =>
  rows.findLast(({ command }) => /^promote | no one$| none$/.test(command))?.command.split(' ')[1];

function leadersOf({ nodes }: ClusterOverview): readonly string[] {
  return nodes
    .filter((node) => node.leads && node.condition === 'up' && node.auxiliary !== true)
    .map(({ name }) => name);
}

function hasSiblings({ nodes }: ClusterOverview): boolean {
  return nodes.some(({ values }) => values.some(({ siblings }) => siblings === true));
}

/** A node's value for a key: none if it is absent, and several if there are siblings. */
function valuesOn(node: NodeOverview | undefined, key: string | undefined): readonly unknown[] {
  return [node?.values.find((stored) => stored.key === key)?.value ?? []].flat();
}

function findNode({ nodes }: ClusterOverview, name: string | undefined): NodeOverview | undefined {
  return nodes.find((node) => node.name === name);
}

/** True if some node has the write's value or, for a delete, if no running node has the key. A scene never repeats a value. */
function isStored({ nodes }: ClusterOverview, { kind, key, value }: ResultRecord): boolean {
  if (kind === 'delete') return nodes.every((node) => node.condition !== 'up' || valuesOn(node, key).length === 0);
  return nodes.some((node) => valuesOn(node, key).includes(value));
}

// Experiments on forks.

function sendTo({ command }: ResultRecord, node: string | undefined): string {
  return command.replace(/@\w+/, '').replace(/\b[xy]\b/, `$&@${node}`);
}

function settleAfter(session: Session, commands: readonly string[] = []): Session {
  const fork = session.fork();
  runCommands(fork, [...commands, 'settle'].join('; '));
  return fork;
}

/** The result of the last command, or undefined if the system rejects one of them. */
function attempt(session: Session, line: string): ResultRecord | undefined {
  if (isProblem(session.parse(line))) return undefined;
  const rows = runCommands(session.fork(), line);
  return rows.some(({ outcome }) => outcome === 'invalid') ? undefined : rows.at(-1);
}

function succeeds(session: Session, line: string): boolean {
  const result = attempt(session, line);
  return result !== undefined && !isBad(result);
}

function holds(session: Session, expectation: string): boolean {
  const [{ held, error }] = runCommands(session.fork(), `expect ${expectation}`);
  if (held === undefined) throw new Error(`expect ${expectation}: ${error}`);
  return held;
}

function forkBefore(session: Session, { n }: ResultRecord): Session {
  return session.forkAt(session.path().find((entry) => entry.n === n)?.prev);
}

/**
 * The commands to repeat without the fault and the failover that answered it. A refused write is left out, or it would
 * replace the value in question.
 */
function storyOf({ rows, fault }: Scene): readonly ResultRecord[] {
  return rows.filter((row) => row.n > fault.n && !isRepair(row) && !isFailoverStep(row) && row.outcome !== 'fail');
}

/** The settled cluster, had the writes gone to the same nodes, or the first primary, without any fault. */
function settleWithoutFault(scene: Scene): ClusterOverview {
  const nodeOf = ({ node }: ResultRecord) => (scene.rows.some(isFailoverStep) ? 'a' : node);
  const commands = storyOf(scene).map((row) =>
    (isWrite(row) || row.kind === 'add') && row.outcome === 'ok' ? sendTo(row, nodeOf(row)) : row.command,
  );
  return settleAfter(forkBefore(scene.session, scene.fault), commands).overview();
}

/** The explained operation's result without the fault. `lastSteps` run just before it. */
function resultWithoutFault(scene: Scene, ...lastSteps: readonly string[]): ResultRecord | undefined {
  const { session, fault, result } = scene;
  const earlier = storyOf(scene).filter(({ n }) => n < result.n);
  const commands = [...earlier.map(({ command }) => command), ...lastSteps, result.command];
  return attempt(forkBefore(session, fault), commands.join('; '));
}

/** True if a node's value is the one that results from applying each write of the scene once. */
function isAppliedOnce({ rows, result }: Scene, session: Session): boolean {
  const operands = rows
    .filter((row) => row.key === result.key && (row.outcome !== 'fail' || row === result))
    .map(({ command }) => operandOf(command));
  const [{ value }] = runCommands(session.fork(), `read ${result.key}${rows.some(isFailoverStep) ? '@b' : ''}`);
  if (result.kind === 'add') return Number(value) === operands.reduce((sum, operand) => sum + Number(operand), 0);
  return JSON.stringify(value).split(operandOf(result.command)).length === 2;
}

const operandOf = (command: string): string => /(?:set|add|append) \S+ (\w+)/.exec(command)?.[1] ?? '';

/** True if every acknowledged `set` can be read back, unless a later one may have replaced it. */
function keepsAcknowledgedValues(session: Session, rows: readonly ResultRecord[]): boolean {
  const writes = rows.filter((row) => isWrite(row) && row.outcome !== 'fail');
  const latest = writes.filter(
    (write) => write.outcome === 'ok' && !writes.some(({ key, n }) => key === write.key && n > write.n),
  );
  return latest.every(({ key, value }) => attempt(session, `read ${key}`)?.value === value);
}

// The answer.

const cites = (sentence: Clause, { n }: ResultRecord): boolean => commandsCitedBy(sentence).includes(n);

/** True if a template has the term, or a word that is filled into it does. */
function mentions(sentences: readonly Clause[], term: RegExp): boolean {
  const texts = sentences.flatMap(withNestedClauses).flatMap(({ template, facts }) => [template, facts['verb']]);
  return texts.some((text) => typeof text === 'string' && term.test(text));
}

/** Each property returns true if it holds in the scene, or does not apply to it. */
export const PROPERTIES = {
  'a fault blamed for a missing write makes a difference'(scene) {
    const { session, sentences, rows, fault } = scene;
    const claims = sentences.filter((sentence) => cites(sentence, fault)).flatMap(claimsOf);
    const missing = claims.flatMap((claim) => (claim.kind === 'copies' && claim.state === 'missing' ? [claim] : []));
    if (missing.length === 0) return true;
    const healthy = settleWithoutFault(scene);
    return missing.every(({ write, key, nodes }) => {
      const atOrigin = valuesOn(findNode(healthy, rows[write - 1].node), key);
      return nodes.every((node) => deepEqual(valuesOn(findNode(healthy, session.state.name(node)), key), atOrigin));
    });
  },

  'a fault blamed for a bad result makes a difference'(scene) {
    const { sentences, blamed, fault, result } = scene;
    const isBlamed = blamed.includes(fault.n) && sentences.some((sentence) => cites(sentence, fault));
    if (!isBad(result) || !isBlamed) return true;
    // Without `settle`, ordinary replication lag would acquit a fault that blocks replication.
    const healthy = resultWithoutFault(scene, 'settle');
    return (['outcome', 'error', 'stale', 'value'] as const).some(
      (field) => !deepEqual(healthy?.[field], result[field]),
    );
  },

  'a fault that makes the difference is named'(scene) {
    const { sentences, rows, fault, result } = scene;
    const causes = [fault, ...rows.filter(isFailoverStep)];
    if (!isBad(result) || sentences.some((sentence) => causes.some((cause) => cites(sentence, cause)))) return true;
    const healthy = resultWithoutFault(scene);
    return healthy === undefined || isBad(healthy);
  },

  'time cures a stale read that is put down to lag'({ session, sentences, result }) {
    if (result.stale !== true || !mentions(sentences, TERMS.lag)) return true;
    return succeeds(session, `settle; wait 1m; ${result.command}`);
  },

  'a remedy works'(scene) {
    const { session, remedies, result } = scene;
    return remedies.every(([line, caveat]) => {
      if (/(^|; )wait$/.test(line)) return settleAfter(session, [line]).state.results.get(result.n)?.outcome === 'ok';
      if (TERMS.appliedAnyway.test(caveat ?? '')) return isAppliedOnce(scene, settleAfter(session, [line]));
      return caveat === undefined ? succeeds(session, line) : attempt(session, line)?.outcome === 'ok';
    });
  },

  'a remedy keeps the last acknowledged value of every key, or warns'({ session, rows, remedies }) {
    // A counter's total is checked by the property of waiting writes.
    const counters = rows.filter(({ kind }) => kind === 'add').map(({ key }) => key);
    const writes = rows.filter((row) => isWrite(row) && row.outcome !== 'fail' && !counters.includes(row.key));
    // A later write may replace an acknowledged one even if its own outcome is unknown.
    const isKept = (overview: ClusterOverview, { key, n }: ResultRecord): boolean =>
      writes.some((write) => write.key === key && write.n >= n && isStored(overview, write));
    return remedies.every(([line, caveat = '']) => {
      // The last command is the retry, which is meant to overwrite.
      const steps = line.split('; ').slice(0, -1);
      if (steps.length === 0 || TERMS.lossWarning.test(caveat)) return true;
      const remedied = settleAfter(session, steps).overview();
      const lost = writes.filter((write) => write.outcome === 'ok' && !isKept(remedied, write));
      return lost.every((write) => !isKept(settleAfter(session).overview(), write));
    });
  },

  'a waiting write is completed, not repeated'(scene) {
    const { session, fault, result, remedies } = scene;
    const accumulates = result.kind === 'add' || result.kind === 'append';
    // On the old primary, a completed write would be lost.
    if (scene.rows.some(isFailoverStep) && result.node === 'a' && result.outcome !== 'fail')
      return !accumulates || remedies.every(([line]) => !line.includes(`${result.kind} `));
    if (accumulates && !remedies.every(([line]) => isAppliedOnce(scene, settleAfter(session, [line])))) return false;
    if (result.pending !== true) return true;
    const isCompletedBy = (line: string): boolean =>
      settleAfter(session, [line]).state.results.get(result.n)?.outcome === 'ok';
    if (!isCompletedBy(repairOf(fault.kind))) return true;
    const isRepairAlone = (line: string): boolean =>
      runCommands(session.fork(), line).every(({ kind }) => kind !== result.kind);
    return remedies.length > 0 && remedies.every(([line]) => isRepairAlone(line) && isCompletedBy(line));
  },

  'a remedy loses data only if no recovery is safe'({ session, overview, rows, result, remedies }) {
    if (!remedies.some(([, caveat = '']) => TERMS.certainLoss.test(caveat))) return true;
    const restarts = overview.nodes.filter(({ condition }) => condition !== 'up').map(({ name }) => `restart ${name}`);
    const failovers = listServers(session).flatMap((node) => [`promote ${node}`, `replicaof ${node} none`]);
    const recoveries = ['heal', 'heal; restart', ...restarts, 'failover', ...failovers].map(
      (steps) => `${steps}; wait 1m`,
    );
    return !recoveries.some((steps) => {
      if (attempt(session, steps) === undefined) return false;
      const recovered = settleAfter(session, [steps]);
      return succeeds(recovered, result.command) && keepsAcknowledgedValues(recovered, rows);
    });
  },

  'after a failover, a remedy writes to the old primary only if the new one takes no write'({
    session,
    rows,
    result,
    remedies,
  }) {
    if (!rows.some(isFailoverStep) || !isWrite(result) || !succeeds(session, sendTo(result, promotedIn(rows))))
      return true;
    return remedies.every(([line]) =>
      runCommands(session.fork(), line)
        .filter(isWrite)
        .every(({ node }) => node === promotedIn(rows)),
    );
  },

  'after a failover, the explanation and the advice take the last promoted node for the leader'({
    session,
    sentences,
    rows,
    remedies,
  }) {
    const promoted = promotedIn(rows);
    if (promoted === undefined) return true;
    const named = sentences
      .flatMap(withNestedClauses)
      .filter(({ facts }) => facts['title'] === session.state.system.leaderTitle)
      .flatMap(({ template, facts }) => facts[TERMS.namedLeader.exec(template)?.[1]] ?? [])
      .map((node) => session.state.name(node));
    const writtenTo = remedies
      .filter(([, caveat]) => caveat === undefined)
      .flatMap(([line]) => runCommands(session.fork(), line).filter(isWrite))
      .map(({ node }) => node);
    return !mentions(sentences, TERMS.vacancy) && [...named, ...writtenTo].every((node) => node === promoted);
  },

  'after a failover, a remedy that erases the last running copy of a write, or strands a pending one, warns'({
    session,
    overview,
    rows,
    remedies,
  }) {
    if (!rows.some(isFailoverStep)) return true;
    const isRunning = ({ nodes }: ClusterOverview, { key, value }: ResultRecord): boolean =>
      nodes.some((node) => node.condition === 'up' && valuesOn(node, key).includes(value));
    const unwarned = remedies.filter(([, caveat = '']) => !TERMS.lossWarning.test(caveat));
    return unwarned.every(([line]) => {
      const fork = session.fork();
      const all = [...rows, ...runCommands(fork, `${line}; settle`)].map((row) => fork.state.results.get(row.n) ?? row);
      const writes = all.filter((row) => (isWrite(row) || row.kind === 'add') && row.outcome !== 'fail');
      const latest = writes.filter(
        (write) =>
          write === writes.findLast(({ key }) => key === write.key) && write.kind === 'set' && write.outcome === 'ok',
      );
      const after = fork.overview();
      return latest.every((write) => {
        if (session.state.open.has(write.n))
          return valuesOn(findNode(after, promotedIn(all)), write.key).includes(write.value);
        return (
          isRunning(after, write) || !isRunning(overview, write) || !isRunning(settleAfter(session).overview(), write)
        );
      });
    });
  },

  'a read that is said to decide a write keeps its result'({ session, remedies }) {
    const inspections = remedies.filter(([, caveat = '']) => TERMS.inspection.test(caveat));
    return inspections.every(([line]) => {
      const fork = session.fork();
      const { command, value } = runCommands(fork, line).at(-1);
      const release = 'config synchronous_standby_names=""';
      const later = settleAfter(fork, ['heal', ...(fork.system === 'postgresql' ? [release] : [])]);
      return deepEqual(attempt(later, command)?.value, value);
    });
  },

  'a full remedy is offered if a simple one exists'({ session, rows, fault, result, remedies }) {
    if (!isBad(result) || remedies.some(([line]) => succeeds(session, line))) return true;
    // Its repetition could count twice.
    if (result.kind === 'add' && result.outcome === 'unknown' && rows.some(isFailoverStep)) return true;
    const retries = [result.command, ...listServers(session).map((node) => sendTo(result, node))];
    const clusters = [settleAfter(session), settleAfter(session, [repairOf(fault.kind)])];
    return !clusters.some((cluster) => retries.some((retry) => succeeds(cluster, retry)));
  },

  'a manual failover is named if the primary is down'({ session, overview, sentences, rows, result, remedies }) {
    if (!isWrite(result) || !isBad(result) || leadersOf(overview).length > 0) return true;
    const commands = [...remedies.map(([line]) => line), ...sentences.flatMap(codeQuotedBy)];
    if (commands.some((line) => TERMS.manualFailover.test(line)) || mentions(sentences, TERMS.manualFailover))
      return true;
    const node = overview.nodes.find(({ condition }) => condition === 'up')?.name;
    const failovers = node === undefined ? [] : [`promote ${node}`, `replicaof ${node} none`];
    const working = failovers.filter((failover) => succeeds(session, `${failover}; ${sendTo(result, node)}`));
    // A failover that loses data gives way to a safe recovery.
    const hasSafeRemedy = remedies.some(([, caveat]) => caveat === undefined);
    return working.every(
      (failover) => hasSafeRemedy && !keepsAcknowledgedValues(settleAfter(session, [failover]), rows),
    );
  },

  'an election during an unanswered operation is told'({ session, overview, sentences, rows, result }) {
    if (result.outcome !== 'unknown' || result !== rows.at(-1)) return true;
    const before = leadersOf(forkBefore(session, result).overview());
    const side = overview.sides.find((names) => names.includes(result.node ?? ''));
    const elected = leadersOf(overview).filter((name) => !before.includes(name) && (side?.includes(name) ?? true));
    const isAboutLeader = (part: Clause): boolean =>
      part.rule?.effect === 'elected' ||
      claimsOf(part).some(({ kind }) => kind === 'leaders') ||
      mentions([part], TERMS.election);
    const named = sentences.flatMap(withNestedClauses).filter(isAboutLeader).flatMap(nodesIn);
    return elected.every((name) => named.includes(session.state.nodeId(name)));
  },

  '"split brain" means that two nodes acknowledge writes'({ session, overview, sentences, rows }) {
    if (!mentions(sentences, TERMS.splitBrain)) return true;
    const [write] = rows.filter(isWrite);
    const acknowledging = leadersOf(overview).filter((name) => {
      const result = attempt(session, sendTo(write, name));
      return result?.outcome === 'ok' && result.node === name;
    });
    return acknowledging.length >= 2;
  },

  "one crash does not turn one client's acknowledged writes into siblings"(scene) {
    const { overview, rows, fault } = scene;
    const isSingleCrash = /^crash \w+$/.test(fault.command);
    const areAcknowledged = rows.filter(isWrite).every(({ outcome }) => outcome === 'ok');
    if (!isSingleCrash || !areAcknowledged || !hasSiblings(overview)) return true;
    return hasSiblings(settleWithoutFault(scene));
  },

  'a connected node is not said to lack votes'({ sentences, rows, result }) {
    const isRepaired = rows.some((row) => isRepair(row) && row.n < result.n);
    const countsTooFewVotes = ({ rule, facts }: Clause): boolean =>
      'need' in facts && (rule === undefined ? 'votes' in facts : rule.decides?.topic === 'majority');
    return !isRepaired || !sentences.flatMap(withNestedClauses).some(countsTooFewVotes);
  },

  'the result, `why` and `expect` agree on "stale"'({ session, sentences, result: { n, stale } }) {
    if (stale === undefined) return true;
    return mentions(sentences, TERMS.stale) === stale && holds(session, `op ${n} stale`) === stale;
  },

  '`show` marks the replica behind a stale read'({ overview, result: { stale, node, key, value, latest } }) {
    // Where concurrent versions are kept, `show` deliberately calls neither stale.
    if (stale !== true || ['couchdb', 'dynamo', 'riak'].includes(overview.system)) return true;
    const isLatestStored = overview.nodes.some((other) => valuesOn(other, key).includes(latest));
    const isStillBehind = valuesOn(findNode(overview, node), key).includes(value);
    if (!isLatestStored || !isStillBehind) return true;
    return overview.staleValues?.some((marked) => marked.node === node && marked.key === key) === true;
  },

  '`why`, `expect` and the stored values agree on "lost"'({ session, sentences, rows }) {
    const claims = sentences.flatMap(claimsOf);
    const lost = claims.flatMap((claim) =>
      claim.kind === 'commit' && claim.fate === 'lost' ? [rows[claim.write - 1]] : [],
    );
    return lost.every((write) => {
      // A node that has lost all its data looks as if it had kept a delete.
      if (write.kind === 'delete') return holds(session, `some write of ${write.key} lost`);
      const isGone = !isStored(settleAfter(session).overview(), write);
      return isGone && holds(session, `some write of ${write.key} ${write.value} and lost`);
    });
  },
} satisfies Record<string, (scene: Scene) => boolean>;

export type PropertyName = keyof typeof PROPERTIES;
