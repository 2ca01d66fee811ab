import { fullStopAfter, joinWithAnd } from '../../core/text.ts';
import { type Line, styled } from '../../view/block.ts';
import { type ReplicaCount, replicaCountsOf } from '../../view/cluster/node-state.ts';
import { lineWidth } from '../../view/line-layout.ts';
import { describeWait, displayValue } from '../../view/operation-result.ts';
import {
  checkTrackedWrites,
  isMatchingWrite,
  ONCE,
  REMOVAL_PREFIX,
  type TrackedWrite,
  type TrackedWriteStatus,
} from '../../view/tracked-writes.ts';
import type { ClusterOverview, NodeOverview } from '../../view/view-model.ts';
import type { ClusterSnapshot } from '../playback/record-run.ts';

// The header's sentences on the writes that a chapter tracks, such as `Ana paid (stored on a and b).` A `TrackedWrite`
// (view/tracked-writes.ts) has a key, a value and a label, `text`. Two values are special: `not parking` tracks the
// removal of that element, and `ONCE` states the rule that only one write to the key is acknowledged.

/** The width of the header's row in a terminal of 80 columns. */
const ROW_WIDTH = 78;
export const SENTENCE_GAP = '  ';

/**
 * Says whether tracked writes survive, and then gives replica counts and blocked clients. With
 * `hideOutcome`, it says only that the writes were acknowledged.
 */
export function renderWriteStatus(
  snapshot: ClusterSnapshot,
  trackedWrites: readonly TrackedWrite[],
  hideOutcome: boolean,
): readonly Line[] {
  const { overview, rows } = snapshot;
  // Several values may share a label.
  const labelled = new Map(checkTrackedWrites(overview, rows, trackedWrites).map((status) => [status.text, status]));
  // `n` is the number of the command, so this is the order of writing.
  const tracked = [...labelled.values()].sort((a, b) => a.write.n - b.write.n);
  // Replica counts and blocked clients would also reveal the answer to the open question.
  if (hideOutcome) return keepWhatFits(tracked.map(describeAcknowledgement), ROW_WIDTH);
  const waiting = overview.waits.map(
    (wait): Line => [
      wait.client === 'you' ? 'You are ' : `${wait.client} is `,
      describeWait(wait, overview),
      wait.isUnblocked === true ? ': type "wait".' : '.',
    ],
  );
  const others = [...renderPodCounts(overview), ...waiting];

  // Losses come first, so that they are the last to be left out for lack of room.
  const sentences = tracked.map((status) =>
    status.value === ONCE ? describeRule(status, snapshot) : describeWrite(status, snapshot),
  );
  const lost = sentences.filter(({ isLoss }) => isLoss).map(({ line }) => line);
  const kept = sentences.filter(({ isLoss }) => !isLoss).map(({ line }) => line);
  const othersWidth = others.length === 0 ? 0 : SENTENCE_GAP.length + widthOf(others);
  return [...keepWhatFits([...lost, ...kept], ROW_WIDTH - othersWidth), ...others];
}

interface StatusSentence {
  readonly line: Line;
  readonly isLoss: boolean;
}

function describeRule(status: TrackedWriteStatus, { rows }: ClusterSnapshot): StatusSentence {
  const attempts = rows.filter((row) => row.outcome !== 'fail' && isMatchingWrite(row, status));
  if (status.isBroken) return { line: describeLostWrite(status, status.instead), isLoss: true };
  // A second write with an unknown outcome may or may not have broken the rule.
  if (attempts.length !== 1) return { line: describeAcknowledgement(status), isLoss: false };
  return { line: [`The rule "${status.text}" `, styled('holds', 'ok'), '.'], isLoss: false };
}

/** `storedOn` names the running nodes that have the value. If there are none, `instead` says what is there. */
function describeWrite(status: TrackedWriteStatus, snapshot: ClusterSnapshot): StatusSentence {
  const { overview } = snapshot;
  const { key, storedOn, instead } = status;
  const problem = status.isBroken ? instead : describeDissentingLeader(overview, key, storedOn);
  const holders = findHolders(status, snapshot);
  if (problem !== undefined) return { line: describeLostWrite(status, problem), isLoss: true };
  if (holders.length === 0) return { line: describeAcknowledgement(status), isLoss: false };
  return { line: describeKeptWrite(status, describeHolders(overview, holders)), isLoss: false };
}

/** The running nodes that are known to have this very write. Its value identifies it only if no other write has the same. */
function findHolders(status: TrackedWriteStatus, { overview, rows, operations }: ClusterSnapshot): readonly string[] {
  const { key, value, write, storedOn } = status;
  // The overview follows recent writes by their identity. For any other, only the value is left to go by.
  const followed = overview.writes?.find(({ n }) => n === write.n);
  if (followed !== undefined) return storedOn.filter((name) => followed.holders.includes(name));
  const isRepeated = rows.some((row) => row.n !== write.n && isMatchingWrite(row, status));
  const isBeingRepeated = operations.some((op) => op.pending === true && op.key === key && String(op.value) === value);
  // A node that never had the key looks the same as one that removed it.
  const isRemoval = write.kind === 'remove' || write.kind === 'delete';
  return isRepeated || isBeingRepeated || isRemoval ? [] : storedOn;
}

const widthOf = (sentences: readonly Line[]): number =>
  lineWidth(sentences.flatMap((line, i) => (i === 0 ? line : [SENTENCE_GAP, ...line])));

/** The leading sentences that fit. The first is kept even if it does not. */
const keepWhatFits = (sentences: readonly Line[], width: number): readonly Line[] =>
  sentences.filter((_, i) => i === 0 || widthOf(sentences.slice(0, i + 1)) <= width);

/** A label such as `Ana paid` can open a sentence. Any other, such as `a drink`, is quoted. */
const isClause = (label: string): boolean => /^\p{Lu}\S* \S/u.test(label);

const nameWrite = ({ text, value }: TrackedWrite): string =>
  value.startsWith(REMOVAL_PREFIX) ? `The removal of "${value.slice(REMOVAL_PREFIX.length)}"` : `The write "${text}"`;

function describeAcknowledgement(write: TrackedWrite): Line {
  const { text, value } = write;
  if (value === ONCE) return [`The rule is "${text}"${fullStopAfter(text)}`];
  return [isClause(text) ? text + fullStopAfter(text) : `${nameWrite(write)} was acknowledged.`];
}

function describeKeptWrite(write: TrackedWrite, holders: string): Line {
  const { text } = write;
  return isClause(text)
    ? [`${text} (`, styled(`stored ${holders}`, 'ok'), ').']
    : [`${nameWrite(write)} is `, styled(holders, 'ok'), '.'];
}

export function describeLostWrite(write: TrackedWrite, instead: string): Line {
  const { text, value } = write;
  if (value === ONCE) return [`The rule "${text}" `, styled(`is broken: ${instead}`, 'lost'), '.'];
  return [
    isClause(text) ? `${text}, ` : `${nameWrite(write)} was acknowledged, `,
    styled(`but ${instead}`, 'lost'),
    '.',
  ];
}

export const renderPodCounts = (overview: ClusterOverview): readonly Line[] =>
  replicaCountsOf(overview).map(renderReplicaCount);

const MAX_NAMED_HOLDERS = 4;

function describeHolders({ nodes }: ClusterOverview, holders: readonly string[]): string {
  if (nodes.every(({ name, auxiliary }) => auxiliary === true || holders.includes(name))) return 'on all nodes';
  if (holders.length > MAX_NAMED_HOLDERS) return `on ${holders.length} nodes`;
  return `on ${joinWithAnd(holders)}`;
}

/**
 * Says what the most recently chosen leader has, if it is not among the `holders` of a value. The
 * stored values do not show whether it overwrote that value or never received it.
 */
function describeDissentingLeader(
  { nodes, sides }: ClusterOverview,
  key: string,
  holders: readonly string[],
): string | undefined {
  const members = nodes.filter(({ condition, auxiliary }) => condition === 'up' && auxiliary !== true);
  const leaders = members.filter(({ leads }) => leads).sort((a, b) => (b.term ?? 0) - (a.term ?? 0));
  const [newest] = leaders;
  const hasWrite = ({ name }: NodeOverview): boolean => holders.includes(name);
  // If no member has the write, it is in a separate store beside the cluster.
  if (newest === undefined || hasWrite(newest) || !members.some(hasWrite)) return undefined;
  // `unread` values are on disk but not yet visible, so the leader's value is about to change.
  if (newest.unread?.some((entry) => entry.key === key) === true) return undefined;
  // A sharded system has several leaders that can reach each other, and each stores different keys.
  const side = sides.find((entry) => entry.includes(newest.name)) ?? [];
  const held = newest.values.find((entry) => entry.key === key);
  if (held === undefined && leaders.some((entry) => hasWrite(entry) && side.includes(entry.name))) return undefined;
  const value = held?.value ?? null;
  return `leader ${newest.name} has ${value === null ? `no ${key}` : `${key}=${displayValue(value, 16)}`}`;
}

/** Such as `print: 1 pod desired, 2 running, one too many`. */
function renderReplicaCount({ key, wanted, running }: ReplicaCount): Line {
  const difference = Math.abs(running - wanted);
  const amount = difference === 1 ? 'one' : String(difference);
  const verdict = running > wanted ? styled(`${amount} too many`, 'lost') : styled(`${amount} missing`, 'unknown');
  const counts = `: ${wanted} ${wanted === 1 ? 'pod' : 'pods'} desired, ${running} running`;
  return [styled(key, 'strong'), counts, ...(difference === 0 ? [] : [', ', verdict])];
}
