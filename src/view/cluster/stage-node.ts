import { type Line, type StyledSpan, styled, type TextStyle } from '../block.ts';
import { clipLine, clipToWidth, fitLine, lineWidth } from '../line-layout.ts';
import type { Slot } from './stage-layout.ts';
import type { StageModel, StageNode, StageValue } from './stage-model.ts';

/** The symbol after the name of a leader or of a node that is not running. */
export function nodeMark({ condition, leadership }: StageNode): StyledSpan | undefined {
  if (condition !== 'up') return condition === 'paused' ? styled('║', 'unknown') : styled('✗', 'fail');
  return leadership === 'none' ? undefined : styled(leadership === 'leader' ? '★' : '☆', 'leader');
}

function formatValue({ text, kind }: StageValue, withUnit: boolean): string {
  if (kind === 'pending') return `(${text})`;
  if (kind === 'hint') return `hint ${text}`;
  if (kind === 'pods' && withUnit) return `${text} ${text === '1' ? 'pod' : 'pods'}`;
  if (kind === 'pods') return `×${text}`;
  return kind === 'desired' && withUnit ? `desired ${text}` : text;
}

/** Everything that a node holds for one key, such as `apple (pear)`. */
export function valueText(node: StageNode, key: string | undefined, withUnit = false): string {
  if (node.hidden) return '?';
  return node.values
    .filter((value) => value.key === key)
    .map((value) => formatValue(value, withUnit))
    .join(' ');
}

/** Running pods read `web×2`, to tell them from the desired count `web=2`. */
const separatorOf = ({ group }: StageNode): string => (group === 'worker' ? '' : '=');

const firstThatFits = (lines: readonly Line[], width: number): Line | undefined => lines.find((line) => lineWidth(line) <= width);

export function roleSpan({ condition, role, leadership }: StageNode): StyledSpan | string {
  if (condition !== 'up') return styled(condition, condition === 'paused' ? 'unknown' : 'fail');
  return leadership === 'none' ? role : styled(role, 'leader');
}

/** The levels of detail of a node in brackets, from most to least. */
const DETAILS = ['role', 'key', 'value', 'clipped'] as const;
export type BracketDetail = (typeof DETAILS)[number];

/**
 * Chooses the highest level of detail that fits the one-line label of every running node, so that
 * all use the same format.
 */
export function chooseBracketDetail(slots: readonly Slot[], key: string | undefined): BracketDetail {
  const running = slots.filter(({ node }) => node.condition === 'up' && (node.group !== 'auxiliary' || node.values.length > 0));
  const fits = (detail: BracketDetail): boolean =>
    running.every(({ node, width }) => lineWidth([node.name, ...bracketContent(node, key, detail)]) <= width - 3);
  return DETAILS.find(fits) ?? 'clipped';
}

function bracketContent(node: StageNode, key: string | undefined, detail: BracketDetail): Line {
  if (node.condition !== 'up') return [' ', roleSpan(node)];
  const text = valueText(node, key);
  const label = (detail === 'role' || detail === 'key') && !node.hidden ? `${key}${separatorOf(node)}` : '';
  const value: Line = text === '' ? [] : [' ', styled(label, 'key'), styled(text, node.hidden ? 'unknown' : 'value')];
  return detail === 'role' ? [' ', roleSpan(node), ...value] : value;
}

/** True if the brackets have room for a word such as `crashed`. */
export const fitsCondition = ({ node, width }: Slot): boolean => lineWidth([node.name, ' ', node.condition]) <= width - 3;

/** Draws a node on one line: `[a★ leader x=apple]`. A very narrow member has no brackets. */
export function drawBrackets({ node, width }: Slot, key: string | undefined, detail: BracketDetail): Line {
  const title: Line = [styled(clipToWidth(node.name, width - 3), 'node'), nodeMark(node) ?? ' '];
  const [open, close] = width - lineWidth(title) < 5 && node.group !== 'auxiliary' ? ['', ''] : ['[', ']'];
  const room = width - lineWidth([open, ...title, close]);
  const content = bracketContent(node, key, detail);
  const isUp = node.condition === 'up';
  const count = styled(valueText(node, key, true), 'value');
  const hasPods = isUp && node.group === 'worker' && !node.hidden && count.text !== '';
  const role: readonly Line[] = detail === 'role' ? [[' ', roleSpan(node), ' ', count]] : [];
  const pods: readonly Line[] = hasPods ? [...role, [' ', styled(`${key}: `, 'key'), count], [' ', count], [count]] : [];
  return [open, ...title, ...fitLine(firstThatFits([...pods, content], room) ?? (isUp ? content.slice(1) : []), room), close];
}

/** Draws a node's borders around `body`. `suffix` follows its name. */
export function drawFrame(node: StageNode, width: number, body: readonly Line[], suffix: Line = [], footer: Line = []): readonly Line[] {
  const isUp = node.condition === 'up';
  const style: TextStyle = isUp ? (node.leadership === 'none' ? 'strong' : 'leader') : 'down';
  const [horizontal, vertical] = isUp ? ['─', '│'] : ['╌', '╎'];
  const inner = width - 4;
  const border = (left: string, label: Line, right: string): Line => {
    const padded: Line = label.length === 0 ? [] : [' ', ...clipLine(label, inner), ' '];
    return [styled(left, style), ...padded, styled(horizontal.repeat(width - 2 - lineWidth(padded)) + right, style)];
  };
  const mark = nodeMark(node);
  const name: Line = [styled(clipToWidth(node.name, inner - 2), 'strong'), ...(mark === undefined ? [] : [' ', mark])];
  const edge = styled(vertical, style);
  return [
    border('┌', [...name, ...suffix], '┐'),
    ...body.map((line): Line => [edge, ' ', ...fitLine(line, inner), ' ', edge]),
    border('└', footer, '┘'),
  ];
}

/** Draws a node as a box, with its clock skew and partition side in the borders. */
export function drawBox({ node, width }: Slot, height: number, model: StageModel): readonly Line[] {
  const inner = width - 4;
  const hasRoleLine = height > 3 || node.condition !== 'up';
  const header: readonly Line[] = [...(height > 6 ? [[]] : []), ...(hasRoleLine ? [[roleSpan(node)]] : [])];
  const lines = [...header, ...valueLines(node, model.keys, inner, height - 2 - header.length)];
  const body = Array.from({ length: height - 2 }, (_, i) => lines[i] ?? []);
  const side: Line = model.nodes.some((other) => other.side !== node.side) ? [styled(`side ${node.side + 1}`, 'cut')] : [];
  const clocks = node.skew === '' ? [] : [`clock ${node.skew}`, node.skew];
  const footers = clocks.map((text): Line => [...side, side.length > 0 ? ' · ' : '', styled(text, 'stale')]);
  return drawFrame(node, width, body, hasRoleLine ? [] : [' ', roleSpan(node)], firstThatFits(footers, inner) ?? side);
}

/** A key is on the same line in every box. The last line counts the node's remaining keys. */
function valueLines(node: StageNode, keys: readonly string[], width: number, height: number): readonly Line[] {
  if (node.hidden) return [[styled('?', 'unknown')]];
  const shown = keys.slice(0, height).sort();
  const omitted = new Set(node.values.map(({ key }) => key).filter((key) => !shown.includes(key))).size;
  return shown.map((key, i) => {
    const line = keyValueLine(node, key, width);
    if (omitted === 0 || i < shown.length - 1) return line;
    const counts = [` +${omitted} more`, ` +${omitted}`].map(
      (text): Line => [...fitLine(line, Math.max(lineWidth(line), width - text.length)), styled(text, 'dim')],
    );
    return firstThatFits(counts, width) ?? line;
  });
}

export function keyValueLine(node: StageNode, key: string, width: number): Line {
  const [short, long] = [valueText(node, key), valueText(node, key, true)];
  if (short === '') return [];
  const spacious: Line = [styled(key, 'key'), short === long ? ' = ' : ': ', styled(long, 'value')];
  // The value matters more than the key, so the key is truncated first.
  const clippedKey = clipToWidth(key, Math.max(3, width - 1 - lineWidth([short])));
  return firstThatFits([spacious], width) ?? [styled(clippedKey, 'key'), separatorOf(node), styled(short, 'value')];
}
