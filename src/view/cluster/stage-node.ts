import { US_PER_S } from '../../core/units.ts';
import { type Line, type StyledSpan, styled, type TextStyle, toPlainText } from '../block.ts';
import { clipLine, clipToWidth, fitLine, joinLines, lineWidth, wrapLine } from '../line-layout.ts';
import { type Election, isDown, type Pod } from '../view-model.ts';
import type { StageModel, StageNode, StageValue } from './stage-model.ts';

// Draws one node for a terminal: its name, its role and its values, as single lines or as a box.
//
//     ┌ a ★ ──────────────────────┐   the title, with the node's mark
//     │ leader                    │   the body: the role and the values
//     │ x=1 (stale) · 2 (pending) │
//     │ term 2                    │   the protocol lines
//     └ ╳ link to c · clock +5 s ─┘   the footer
//
// A word such as `(stale)` is a value's qualifier. A `limit` is the most columns for a value without its qualifier.
//
// A node may hold several values for one key, such as a stored and a pending one. On Kubernetes, a key is a
// workload: the control plane has its `desired` count, and a worker its `pods`. A `hidden` node or a `masked` value is
// drawn as `?`, because it would answer a question that the book has asked.

/** The columns and lines that the borders and padding of a box take. */
export const BOX_FRAME = { width: 4, height: 2 };

/** The symbol after the name of a leader or of a node that is not running. */
export function nodeMark({ condition, leadership }: StageNode): StyledSpan | undefined {
  if (condition !== 'up') return styled(condition === 'paused' ? '║' : '✗', 'fault');
  return leadership === 'none' ? undefined : styled(leadership === 'leader' ? '★' : '☆', 'leader');
}

export function nodeTitle(node: StageNode, width: number = Infinity): Line {
  const mark = nodeMark(node);
  return [styled(clipToWidth(node.name, width - ' ★'.length), 'node'), ...(mark === undefined ? [] : [' ', mark])];
}

/** The node's role, or its condition if it is not running. */
export function roleSpan({ condition, role, leadership }: StageNode): StyledSpan {
  if (condition !== 'up') return styled(condition, 'fault');
  return styled(role, leadership === 'none' ? 'dim' : 'leader');
}

export const formatVotes = ({ votes }: Election): string =>
  votes === undefined ? '' : `${votes.granted}/${votes.needed} ${votes.isTrial ? 'pre-votes' : 'votes'}`;

export const formatTimer = ({ timer }: Election): string =>
  timer === undefined ? '' : `timer ${(timer.leftUs / US_PER_S).toFixed(1)} s`;

/** Such as `1/2 votes, timer 0.4 s`. Empty unless the node takes part in an election. */
export const formatElection = ({ election }: StageNode): string =>
  [formatVotes(election), formatTimer(election)].filter(Boolean).join(', ');

const MASK = styled('?', 'unknown');
const MAX_POD_SYMBOLS = 8;
const MIN_KEY_WIDTH = 3;
/** The limits for a value that is shown without its key. The last leaves one character and an ellipsis. */
const SHORT_VALUE_WIDTH = 4;
const MIN_VALUE_WIDTH = 2;

const podSymbol = ({ status }: Pod): StyledSpan => (status === 'running' ? styled('■', 'ok') : styled('□', 'unknown'));
export const podLabel = (pod: Pod): Line => [podSymbol(pod), ` ${pod.name}`];
const podsOf = ({ pods }: StageNode, key: string): readonly Pod[] => pods.filter((pod) => pod.key === key);
export const countPods = (count: string): string => `${count} ${count === '1' ? 'pod' : 'pods'}`;

function drawPods(pods: readonly Pod[]): Line {
  if (pods.length === 0) return [styled('none', 'dim')];
  return pods.length > MAX_POD_SYMBOLS ? [styled(countPods(String(pods.length)), 'value')] : pods.map(podSymbol);
}

/** Truncates the text to `limit` columns, but never the word that qualifies it. */
function drawValue({ text, kind, stale }: StageValue, limit: number = Infinity): Line {
  const clipped = clipToWidth(text, limit);
  if (kind === 'masked') return [MASK];
  if (kind === 'lost') return [styled(clipped, 'struck'), styled(' (lost)', 'lost')];
  if (stale) return [styled(`${clipped} (stale)`, 'stale')];
  return kind === 'pending' || kind === 'hint' ? [clipped, styled(` (${kind})`, 'dim')] : [styled(clipped, 'value')];
}

/** Everything that a node holds for one key, such as `apple (stale) · pear (pending)`. */
export function valueLine(node: StageNode, key: string, limit?: number): Line {
  const values = node.values.filter((value) => value.key === key);
  return joinLines(
    values.map((value) => (value.kind === 'pods' ? drawPods(podsOf(node, key)) : drawValue(value, limit))),
    ' · ',
  );
}

/** Like `valueLine`, as text in which counts have their unit: `2 pods`, `desired 3`. */
export function valueText(node: StageNode, key: string): string {
  if (node.hidden) return '?';
  const { kind, text = '' } = node.values.find((value) => value.key === key) ?? {};
  if (kind === 'pods') return countPods(text);
  const value = toPlainText(valueLine(node, key));
  return kind === 'desired' ? `desired ${value}` : value;
}

const keySeparator = ({ group }: StageNode): string => (group === 'worker' ? ' ' : '=');

/** `x=apple`. Pods read `web ■■`, to tell them from the desired count `web=2`. */
export function labelledValue(node: StageNode, key: string, limit?: number): Line {
  const value = valueLine(node, key, limit);
  return value.length === 0 ? [] : [styled(key + keySeparator(node), 'key'), ...value];
}

const firstThatFits = (lines: readonly Line[], width: number): Line | undefined =>
  lines.find((line) => lineWidth(line) <= width);

/** The most detailed form of a key and its value that fits on one line. */
export function keyValueLine(node: StageNode, key: string, width: number): Line {
  const kind = node.values.find((entry) => entry.key === key)?.kind;
  if (kind === undefined) return [];
  const wholeForms = [...spaciousForms(node, key, kind), labelledValue(node, key)];
  return firstThatFits(wholeForms, width) ?? shortenedKeyValue(node, key, width);
}

/** The most detailed first. For pods, `■ web-1 ■ web-2` and then `web ■■ 2 pods`. */
function spaciousForms(node: StageNode, key: string, kind: StageValue['kind']): readonly Line[] {
  const label = styled(key, 'key');
  if (kind === 'desired') return [[label, ': desired ', ...valueLine(node, key)]];
  if (kind !== 'pods') return [[label, keySeparator(node), ...valueLine(node, key)]];

  const pods = podsOf(node, key);
  if (pods.length === 0) return [[label, ': ', styled('no pods', 'dim')]];
  const counted: Line = [label, ' ', ...pods.map(podSymbol), ` ${countPods(String(pods.length))}`];
  return [joinLines(pods.map(podLabel), ' '), counted];
}

/**
 * Shortens the key, down to a third of the width, and then the value. A value means nothing without its key, and its
 * qualifier matters more than its last characters, so dropping the key is the last resort.
 */
function shortenedKeyValue(node: StageNode, key: string, width: number): Line {
  const value = valueLine(node, key);
  const roomBesideValue = width - lineWidth(value) - '='.length;
  const keyWidth = Math.max(MIN_KEY_WIDTH, roomBesideValue, Math.floor(width / 3));
  const label: Line = [styled(clipToWidth(key, keyWidth), 'key'), keySeparator(node)];
  for (let limit = Math.max(MIN_VALUE_WIDTH, width); limit >= MIN_VALUE_WIDTH; limit--) {
    const line = [...label, ...valueLine(node, key, limit)];
    if (lineWidth(line) <= width) return line;
  }

  // Even the shortest value does not fit beside the key, so the key is dropped.
  return (
    firstThatFits([value, valueLine(node, key, SHORT_VALUE_WIDTH)], width) ?? valueLine(node, key, MIN_VALUE_WIDTH)
  );
}

/** Draws a node's box around `body`. `note` follows the name, and `footer` is in the lower border. */
export function drawFrame(
  node: StageNode,
  width: number,
  body: readonly Line[],
  note: Line = [],
  footer: Line = [],
): readonly Line[] {
  const isUp = node.condition === 'up';
  const styleIfUp = node.leadership === 'none' ? 'dim' : 'leader';
  const style: TextStyle = isUp ? styleIfUp : 'fault';
  const [horizontal, vertical] = isUp ? ['─', '│'] : ['╌', '╎'];
  const inner = width - BOX_FRAME.width;
  const border = (left: string, label: Line, right: string): Line => {
    const padded: Line = lineWidth(label) === 0 ? [] : [' ', ...clipLine(label, inner), ' '];
    return [
      styled(left, style),
      ...padded,
      styled(horizontal.repeat(Math.max(0, width - 2 - lineWidth(padded))) + right, style),
    ];
  };
  const title = nodeTitle(node, inner);
  const edge = styled(vertical, style);
  return [
    border('┌', firstThatFits([joinLines([title, note], ' ')], inner) ?? title, '┐'),
    ...body.map((line): Line => [edge, ' ', ...fitLine(line, inner), ' ', edge]),
    border('└', footer, '┘'),
  ];
}

export const MAX_KEYS_IN_BOX = 4;
const MAX_LINES_PER_KEY = 4;
const MAX_POD_LINES = 3;

/** A box with a single line needs it for a value, if there is one. */
const isRoleInTitle = ({ condition, hidden }: StageNode, keys: readonly string[], height: number): boolean =>
  height === 1 && condition === 'up' && (hidden || keys.length > 0);

/**
 * The keys for a node's box. An auxiliary node, such as the bank, has other keys than the cluster that it serves, so
 * each of the two groups gets the keys that it stores. A group that stores none gets all of them.
 */
export function keysInBox({ nodes, keys }: StageModel, { group }: StageNode): readonly string[] {
  const isAuxiliary = group === 'auxiliary';
  const peers = nodes.filter((node) => (node.group === 'auxiliary') === isAuxiliary);
  const stored = new Set(peers.flatMap(({ values }) => values.map(({ key }) => key)));
  return peers.length === nodes.length || stored.size === 0 ? keys : keys.filter((key) => stored.has(key));
}

interface BoxBody {
  readonly lines: readonly Line[];
  /** The keys whose values are shortened or left out. */
  readonly incompleteKeys: readonly string[];
}

/** The most detailed form of a node's role and values that fits in `height` lines of `width` columns. */
export function boxBody(node: StageNode, keys: readonly string[], width: number, height: number): BoxBody {
  const role = roleSpan(node);
  const hasRoleLine = role.text !== '' && role.text !== node.name && !isRoleInTitle(node, keys, height);
  const roleLines: readonly Line[] = hasRoleLine ? [[role]] : [];
  if (isDown(node)) return { lines: roleLines, incompleteKeys: [] };
  if (node.hidden) return { lines: [...roleLines, [MASK]], incompleteKeys: [] };

  // Sorting keeps a key on the same line in every box.
  const shown = keys.slice(0, Math.min(MAX_KEYS_IN_BOX, height - roleLines.length)).sort();
  const omitted = [...new Set(node.values.map(({ key }) => key))].filter((key) => !shown.includes(key));
  const tooWide = shown.filter((key) => lineWidth(labelledValue(node, key)) > width);
  const notices = omissionNotices(node, omitted.length);

  // If there is room, values wrap, and the notice has a line of its own.
  const wrapped = new Map(shown.map((key) => [key, wrapValue(node, key, width)]));
  const tall = [...roleLines, ...shown.flatMap((key) => wrapped.get(key) ?? [keyValueLine(node, key, width)])];
  if (notices[0] !== undefined) tall.push([styled(notices[0], 'dim')]);
  if (tall.length <= height)
    return { lines: tall, incompleteKeys: [...omitted, ...tooWide.filter((key) => wrapped.get(key) === undefined)] };

  // Otherwise each key has one line, and the notice follows the last of them if it fits.
  const lines = [...roleLines, ...shown.map((key) => keyValueLine(node, key, width))];
  const last = lines.pop() ?? [];
  const lastWithNotice = notices.map((text): Line => [...last, styled(` ${text}`, 'dim')]);
  return { lines: [...lines, firstThatFits(lastWithNotice, width) ?? last], incompleteKeys: [...omitted, ...tooWide] };
}

/** The long and the short way to say that a node has further keys, if it does. Unlisted keys cannot be counted. */
function omissionNotices({ hasUnlistedKeys }: StageNode, count: number): readonly string[] {
  if (hasUnlistedKeys) return ['+ more', '+'];
  return count === 0 ? [] : [`+${count} more`, `+${count}`];
}

/** A key's values or pods in full, on several lines if one is too short. Undefined if they do not fit. */
function wrapValue(node: StageNode, key: string, width: number): readonly Line[] | undefined {
  const pods = podsOf(node, key).map(podLabel);
  if (pods.length > 0) return packLines(pods, width);
  const labelled = labelledValue(node, key);
  if (lineWidth(labelled) <= width) return [keyValueLine(node, key, width)];

  // A line may break at a space or after the key's `=`, but not within a word.
  const words = toPlainText(labelled).split(/ |(?<==)/);
  if (words.some((word) => lineWidth([word]) > width)) return undefined;

  const label: Line = [styled(`${key}=`, 'key')];
  const values = node.values.filter((value) => value.key === key);
  const lines = values.flatMap((value, i) => {
    if (i > 0) return wrapLine(drawValue(value), width);
    const [firstWord = ''] = value.text.split(' ');
    const startsBesideKey = lineWidth([...label, firstWord]) <= width;
    return startsBesideKey
      ? wrapLine([...label, ...drawValue(value)], width)
      : [label, ...wrapLine(drawValue(value), width)];
  });
  return lines.length <= MAX_LINES_PER_KEY ? lines : undefined;
}

/** Fills lines with whole items. Returns undefined if they need too many. */
function packLines(items: readonly Line[], width: number): readonly Line[] | undefined {
  const lines: Line[] = [];
  for (const item of items) {
    const longer = joinLines([lines.at(-1) ?? [], item], ' ');
    if (lines.length > 0 && lineWidth(longer) <= width) lines[lines.length - 1] = longer;
    else lines.push(item);
  }
  return lines.length <= MAX_POD_LINES && lines.every((line) => lineWidth(line) <= width) ? lines : undefined;
}

/** Draws a node as a box of `height` lines, with its cut links and clock skew in the lower border. */
export function drawBox(node: StageNode, model: StageModel, width: number, height: number): readonly Line[] {
  const innerHeight = height - BOX_FRAME.height;
  const body = boxBody(node, keysInBox(model, node), width - BOX_FRAME.width, innerHeight);
  const lines = [...body.lines, ...node.protocolLines.map((text) => [styled(text, 'dim')])];
  const padded = Array.from({ length: innerHeight }, (_, i) => lines[i] ?? []);
  const hasRoleInTitle = isRoleInTitle(node, model.keys, innerHeight) && node.role !== node.name;
  return drawFrame(node, width, padded, hasRoleInTitle ? [roleSpan(node)] : [], footerOf(node, model, width));
}

/** The node's cut links and clock skew, in the longest form that fits a box of this width, or else the shortest. */
export function footerOf({ name, skew }: StageNode, { cutLinks }: StageModel, width: number): Line {
  const peers = cutLinks.flatMap(({ from, to, oneWay }) => {
    if (from === name) return [to];
    return to === name && !oneWay ? [from] : [];
  });
  const footerWith = (cutPrefix: string, skewPrefix: string): Line => {
    const cuts = peers.length === 0 ? [] : [styled(cutPrefix + peers.join(' '), 'fault')];
    const clock = skew === '' ? [] : [styled(skewPrefix + skew, 'fault')];
    return joinLines([cuts, clock], ' · ');
  };
  const longerForms = [footerWith('╳ link to ', 'clock '), footerWith('╳ to ', 'clock ')];
  return firstThatFits(longerForms, width - BOX_FRAME.width) ?? footerWith('╳ ', '');
}
