import { type Line, type StyledSpan, styled, type TextStyle, toPlainText } from '../block.ts';
import { clipLine, clipToWidth, fitLine, joinLines, lineWidth, wrapLine } from '../line-layout.ts';
import { type Election, isDown, type Pod } from '../view-model.ts';
import type { StageModel, StageNode, StageValue } from './stage-model.ts';

/** The symbol after the name of a leader or of a node that is not running. */
export function nodeMark({ condition, leadership }: StageNode): StyledSpan | undefined {
  if (condition !== 'up') return styled(condition === 'paused' ? '║' : '✗', 'fault');
  return leadership === 'none' ? undefined : styled(leadership === 'leader' ? '★' : '☆', 'leader');
}

export function nodeTitle(node: StageNode, width: number = Infinity): Line {
  const mark = nodeMark(node);
  return [styled(clipToWidth(node.name, width - 2), 'node'), ...(mark === undefined ? [] : [' ', mark])];
}

/** The node's role, or its condition if it is not running. */
export function roleSpan({ condition, role, leadership }: StageNode): StyledSpan {
  if (condition !== 'up') return styled(condition, 'fault');
  return styled(role, leadership === 'none' ? 'dim' : 'leader');
}

export const formatVotes = ({ votes }: Election): string =>
  votes === undefined ? '' : `${votes.granted}/${votes.needed} ${votes.isTrial ? 'pre-votes' : 'votes'}`;

export const formatTimer = ({ timer }: Election): string =>
  timer === undefined ? '' : `timer ${(timer.leftUs / 1e6).toFixed(1)} s`;

/** Such as `1/2 votes, timer 0.4 s`. Empty unless the node takes part in an election. */
export const formatElection = ({ election }: StageNode): string =>
  [formatVotes(election), formatTimer(election)].filter(Boolean).join(', ');

const MASK = styled('?', 'unknown');
const MAX_POD_SYMBOLS = 8;
const MIN_KEY_WIDTH = 3;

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
  return kind === 'pods'
    ? countPods(text)
    : `${kind === 'desired' ? 'desired ' : ''}${toPlainText(valueLine(node, key))}`;
}

/** `x=apple`. Pods read `web ■■`, to tell them from the desired count `web=2`. */
export function labelledValue(node: StageNode, key: string, limit?: number): Line {
  const value = valueLine(node, key, limit);
  return value.length === 0 ? [] : [styled(`${key}${node.group === 'worker' ? ' ' : '='}`, 'key'), ...value];
}

const firstThatFits = (lines: readonly Line[], width: number): Line | undefined =>
  lines.find((line) => lineWidth(line) <= width);

/** The most detailed form of a key and its value that fits on one line. */
export function keyValueLine(node: StageNode, key: string, width: number): Line {
  const value = valueLine(node, key);
  const kind = node.values.find((entry) => entry.key === key)?.kind;
  if (kind === undefined) return [];
  const pods = podsOf(node, key);
  const named = pods.map(podLabel);
  const label = styled(key, 'key');
  let spacious: readonly Line[];
  if (kind !== 'pods') {
    const separator = kind === 'desired' ? ': desired ' : node.group === 'worker' ? ' ' : '=';
    spacious = [[label, separator, ...value]];
  } else if (pods.length === 0) {
    spacious = [[label, ': ', styled('no pods', 'dim')]];
  } else {
    spacious = [joinLines(named, ' '), [label, ' ', ...pods.map(podSymbol), ` ${countPods(String(pods.length))}`]];
  }
  const whole = firstThatFits([...spacious, labelledValue(node, key)], width);
  if (whole !== undefined) return whole;
  // A value means nothing without its key, and its qualifier matters more than its last characters.
  const name: Line = [
    styled(clipToWidth(key, Math.max(MIN_KEY_WIDTH, width - lineWidth(value) - 1, Math.floor(width / 3))), 'key'),
    node.group === 'worker' ? ' ' : '=',
  ];
  const limits = Array.from({ length: Math.max(1, width - 1) }, (_, i) => Math.max(2, width - i));
  const shortened = limits.map((limit): Line => [...name, ...valueLine(node, key, limit)]);
  return firstThatFits([...shortened, value, valueLine(node, key, 4)], width) ?? valueLine(node, key, 2);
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
  const inner = width - 4;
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
const MAX_LINES_PER_VALUE = 3;

/** A box with a single line needs it for a value, if there is one. */
const isRoleInTitle = ({ condition, hidden }: StageNode, keys: readonly string[], height: number): boolean =>
  height === 1 && condition === 'up' && (hidden || keys.length > 0);

/** A supporting node, such as the bank, has other keys than the cluster that it serves. */
export function keysInBox({ nodes, keys }: StageModel, { group }: StageNode): readonly string[] {
  const peers = nodes.filter((node) => (node.group === 'auxiliary') === (group === 'auxiliary'));
  const stored = new Set(peers.flatMap(({ values }) => values.map(({ key }) => key)));
  return peers.length === nodes.length || stored.size === 0 ? keys : keys.filter((key) => stored.has(key));
}

interface BoxBody {
  readonly lines: readonly Line[];
  /** The keys whose values are shortened or left out. */
  readonly cutKeys: readonly string[];
}

/** The most detailed form of a node's role and values that fits in `height` lines of `width` columns. */
export function boxBody(node: StageNode, keys: readonly string[], width: number, height: number): BoxBody {
  const role: readonly Line[] =
    ['', node.name].includes(roleSpan(node).text) || isRoleInTitle(node, keys, height) ? [] : [[roleSpan(node)]];
  if (isDown(node)) return { lines: role, cutKeys: [] };
  if (node.hidden) return { lines: [...role, [MASK]], cutKeys: [] };
  // Sorting keeps a key on the same line in every box.
  const shown = keys.slice(0, Math.min(MAX_KEYS_IN_BOX, height - role.length)).sort();
  const omitted = [...new Set(node.values.map(({ key }) => key))].filter((key) => !shown.includes(key));
  const counted = omitted.length === 0 ? [] : [`+${omitted.length} more`, `+${omitted.length}`];
  const labels = node.hasUnlistedKeys ? ['+ more', '+'] : counted;
  const more = labels.slice(0, 1).map((text): Line => [styled(text, 'dim')]);
  const wrapped = shown.map((key) => ({ key, lines: wrapValue(node, key, width) }));
  const whole = [...role, ...wrapped.flatMap(({ key, lines }) => lines ?? [keyValueLine(node, key, width)]), ...more];
  const tooWide = shown.filter((key) => lineWidth(labelledValue(node, key)) > width);
  const tooLong = wrapped.flatMap(({ key, lines }) => (lines === undefined && tooWide.includes(key) ? [key] : []));
  if (whole.length <= height) return { lines: whole, cutKeys: [...omitted, ...tooLong] };
  const lines = [...role, ...shown.map((key) => keyValueLine(node, key, width))];
  const last = lines.at(-1) ?? [];
  const counts = labels.map((text): Line => [...last, styled(` ${text}`, 'dim')]);
  return { lines: [...lines.slice(0, -1), firstThatFits(counts, width) ?? last], cutKeys: [...omitted, ...tooWide] };
}

/** Gives each version of a value, or each pod, its own lines if one line would omit something. Undefined if they do not fit. */
function wrapValue(node: StageNode, key: string, width: number): readonly Line[] | undefined {
  const pods = podsOf(node, key).map(podLabel);
  if (pods.length > 0) return packLines(pods, width);
  const labelled = labelledValue(node, key);
  if (lineWidth(labelled) <= width) return [keyValueLine(node, key, width)];
  const words = toPlainText(labelled).split(/ |(?<==)/);
  if (words.some((word) => lineWidth([word]) > width)) return undefined;
  const lines = node.values
    .filter((value) => value.key === key)
    .flatMap((value, i) => {
      const [text, label] = [drawValue(value), i === 0 ? [styled(`${key}=`, 'key')] : []];
      // A value starts a line of its own rather than break within a word.
      const fitsFirstWord = i > 0 || lineWidth([...label, value.text.split(' ')[0] ?? '']) <= width;
      return fitsFirstWord ? wrapLine([...label, ...text], width) : [label, ...wrapLine(text, width)];
    });
  return lines.length <= MAX_LINES_PER_VALUE + 1 ? lines : undefined;
}

/** Fills lines with whole items. Returns undefined if they need too many. */
function packLines(items: readonly Line[], width: number): readonly Line[] | undefined {
  const lines: Line[] = [];
  for (const item of items) {
    const longer = joinLines([lines.at(-1) ?? [], item], ' ');
    if (lines.length > 0 && lineWidth(longer) <= width) lines[lines.length - 1] = longer;
    else lines.push(item);
  }
  return lines.length <= MAX_LINES_PER_VALUE && lines.every((line) => lineWidth(line) <= width) ? lines : undefined;
}

/** Draws a node as a box of `height` lines, with its cut links and clock skew in the lower border. */
export function drawBox(node: StageNode, model: StageModel, width: number, height: number): readonly Line[] {
  const body = [
    ...boxBody(node, keysInBox(model, node), width - 4, height - 2).lines,
    ...node.protocolLines.map((text) => [styled(text, 'dim')]),
  ];
  return drawFrame(
    node,
    width,
    Array.from({ length: height - 2 }, (_, i) => body[i] ?? []),
    isRoleInTitle(node, model.keys, height - 2) && node.role !== node.name ? [roleSpan(node)] : [],
    footerOf(node, model, width),
  );
}

/** The node's cut links and clock skew, in the longest form that fits a box of this width, or else the shortest. */
export function footerOf({ name, skew }: StageNode, { cutLinks }: StageModel, width: number): Line {
  const peers = cutLinks.flatMap(({ from, to, oneWay }) => {
    if (from === name) return [to];
    return to === name && !oneWay ? [from] : [];
  });
  const footer = (cut: string, clock: string): Line =>
    joinLines(
      [
        peers.length === 0 ? [] : [styled(cut + peers.join(' '), 'fault')],
        skew === '' ? [] : [styled(clock + skew, 'fault')],
      ],
      ' · ',
    );
  return firstThatFits([footer('╳ link to ', 'clock '), footer('╳ to ', 'clock ')], width - 4) ?? footer('╳ ', '');
}
