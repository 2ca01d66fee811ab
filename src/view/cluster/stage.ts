import { maxOf } from '../../core/arrays.ts';
import { type Line, type StyledSpan, styled, toPlainText } from '../block.ts';
import { clipToWidth, joinLines, lineWidth } from '../line-layout.ts';
import { describeConflict, logsDiffer, withWholeEntries } from './log-grid.ts';
import { layOutLogGrids } from './log-grid-lines.ts';
import { SLOW_LINK_US } from './node-state.ts';
import {
  describeClients,
  describeCuts,
  describeLeadersAndOutages,
  describeNetwork,
  describePartition,
  describeSlowLinks,
  describeValues,
  layOutCaption,
  listNames,
} from './stage-caption.ts';
import {
  type Arrangement,
  arrange,
  type Cell,
  drawLink,
  fitColumns,
  type Tier,
  tiersOf,
  widthOf,
} from './stage-layout.ts';
import { linkBetween, type StageModel, type StageNode } from './stage-model.ts';
import {
  boxBody,
  drawBox,
  footerOf,
  formatElection,
  keysInBox,
  labelledValue,
  MAX_KEYS_IN_BOX,
  nodeMark,
  roleSpan,
  valueLine,
} from './stage-node.ts';

interface Space {
  readonly width: number;
  /** The most lines to use. Boxes need three for each row of nodes. */
  readonly height: number;
}

export interface PictureOptions extends Space {
  /** False to leave the roles out of brackets. */
  readonly roles?: boolean;
  /** How many of the model's keys the picture should show. */
  readonly keyCount: number;
  /** True to list values in the notes if brackets would have to shorten them. */
  readonly listsValues?: boolean;
}

export interface Picture {
  readonly lines: readonly Line[];
  /** What the lines had no room for. */
  readonly notes: readonly StyledSpan[];
  /** True if the lines show every value of the first `keyCount` keys in full. */
  readonly hasAllValues: boolean;
}

/** A picture with its notes laid out. */
export interface Drawing extends Pick<Picture, 'lines' | 'hasAllValues'> {
  readonly hasAllNotes: boolean;
}

/**
 * Chooses among the ways to draw the cluster, which are listed in order of preference. Content comes before
 * form: it takes the first of those that show every note and the most keys in full, so more room never shows
 * less. If none has room for the notes, the keys alone decide.
 */
export function chooseDrawing(
  forms: readonly ((keyCount: number) => Drawing | undefined)[],
  maxKeys: number,
): Drawing | undefined {
  let withCutNotes: Drawing | undefined;
  for (let keyCount = Math.max(1, maxKeys); keyCount > 0; keyCount--) {
    for (const draw of forms) {
      const drawing = draw(keyCount);
      if (drawing?.hasAllValues !== true) continue;
      if (drawing.hasAllNotes) return drawing;
      withCutNotes ??= drawing;
    }
  }
  return withCutNotes;
}

/** Draws the cluster in brackets, or else only in words. */
export function drawWithoutBoxes(model: StageModel, options: PictureOptions): Picture {
  const picture = drawBrackets(model, options);
  if (picture !== undefined) return picture;
  const size = styled(`${model.nodes.length} nodes`, 'dim');
  const notes = [...describeNetwork(model), ...describeLeadersAndOutages(model), ...describeValues(model), size];
  return { lines: [], notes, hasAllValues: false };
}

const textOf = (lines: readonly Line[]): string => lines.map(toPlainText).join('\n');

/** A note that was shortened is a new span, so it does not count. */
export const containsNotes = (lines: readonly Line[], notes: readonly StyledSpan[]): boolean =>
  notes.every((note) => lines.some((line) => line.includes(note)));

const STAGE_BOX_HEIGHT = 5;
const CAPTION_HEIGHTS = [1, 2, 3];

/**
 * Draws the large picture, centred in `maxWidth`. It is wider than `width` only if a value or note needs that.
 * If some node lacks a log entry or has another, the logs follow in the lines that are left.
 */
export function drawStage(stage: StageModel, width: number, height: number, maxWidth: number = width): readonly Line[] {
  if (width < 1 || height < 1) return [];
  const model = { ...stage, logs: stage.logs && withWholeEntries(stage.logs) };
  const draw = (form: typeof drawBoxes, columns: number, keyCount: number, captionHeight = 1): Drawing | undefined => {
    const picture = form(model, { width: columns, height: Math.max(1, height - captionHeight), keyCount });
    const drawing = picture && addCaption(model, picture, { width: columns, height }, maxWidth);
    const needsRow =
      drawing?.hasAllValues === true && !drawing.hasAllNotes && CAPTION_HEIGHTS.includes(captionHeight + 1);
    const lower = needsRow ? draw(form, columns, keyCount, captionHeight + 1) : undefined;
    return lower?.hasAllValues === true && lower.hasAllNotes ? lower : drawing;
  };
  const widths = [...new Set([width, maxWidth])];
  const forms = [drawBoxes, drawWithoutBoxes].flatMap((form) =>
    widths.map((columns) => (count: number) => draw(form, columns, count)),
  );
  const chosen = chooseDrawing(forms, Math.min(MAX_KEYS_IN_BOX, model.keys.length));
  const lines = (chosen ?? draw(drawBoxes, maxWidth, 1) ?? draw(drawWithoutBoxes, maxWidth, 1))?.lines ?? [];
  const filled = lines.filter((line) => toPlainText(line).trim() !== '');
  const logs = logsDiffer(model.logs) ? layOutLogGrids([model.logs], width, height - filled.length)(0) : [];
  return logs.length === 0 ? lines : [...filled, ...centre(logs, maxWidth)];
}

function addCaption(
  model: StageModel,
  { lines, notes, hasAllValues }: Picture,
  { width, height }: Space,
  maxWidth: number,
): Drawing {
  const drawn = textOf(lines);
  const clocks = model.nodes.flatMap(({ name, skew }) => (drawn.includes(skew) ? [] : [`clock of ${name} ${skew}`]));
  const faults = [...describeConflict(model.logs), ...model.faults, ...clocks].map((text) => styled(text, 'fault'));
  const items = [...describeClients(model), ...notes, ...faults];
  const finish = (all: readonly Line[]): Drawing => ({
    lines: all,
    hasAllValues,
    hasAllNotes: containsNotes(all, items),
  });
  if (lines.length === height) return finish([withNotes(lines[0] ?? [], items, width)]);
  const room = height - lines.length;
  const needed = CAPTION_HEIGHTS.find(
    (rows) => rows <= room && containsNotes(layOutCaption(items, width, rows), items),
  );
  const caption = layOutCaption(items, width, needed ?? room);
  return finish([...centre(lines, maxWidth), ...caption.flatMap((line) => centre([line], maxWidth))]);
}

const centre = (lines: readonly Line[], width: number): readonly Line[] =>
  lines.map((line) => [' '.repeat(Math.max(0, Math.floor((width - widthOf(lines)) / 2))), ...line]);

/** Puts as many notes as fit to the right of a line. */
export function withNotes(line: Line, notes: readonly StyledSpan[], width: number): Line {
  const room = line.length === 0 ? width : width - lineWidth(line) - 3;
  return notes.length === 0 || room < 4 ? line : joinLines([line, layOutCaption(notes, room, 1).flat()], '   ');
}

/**
 * The sets of nodes to try, from most to fewest. Auxiliary machines are left out first if they
 * store nothing, and then unless they are down or make up a side of the partition.
 */
function nodeSets({ nodes, cutLinks }: StageModel): readonly (readonly StageNode[])[] {
  const memberSides = new Set(nodes.flatMap(({ group, side }) => (group === 'auxiliary' ? [] : [side])));
  const cutEnds = new Set(cutLinks.flatMap(({ from, to }) => [from, to]));
  const isNeeded = ({ name, group, condition, side }: StageNode): boolean =>
    group !== 'auxiliary' || condition !== 'up' || !memberSides.has(side) || cutEnds.has(name);
  return [
    nodes,
    nodes.filter((node) => isNeeded(node) || node.hidden || node.values.length > 0),
    nodes.filter(isNeeded),
  ];
}

const MAX_BOXES = 24;
const MAX_BOX_WIDTH = 34;
const MAX_BOX_HEIGHT = 9;
const MAX_NAME_WIDTH = 12;

/** A lone auxiliary machine, such as the bank, shares the row above it, which leaves the boxes room for their values. */
function boxTiersOf(nodes: readonly StageNode[]): readonly (readonly StageNode[])[] {
  const tiers = tiersOf(nodes);
  const [members = [], others = []] = tiers;
  return tiers.length === 2 && others.length === 1 && others[0]?.group === 'auxiliary'
    ? [[...members, ...others]]
    : tiers;
}

function drawBoxes(model: StageModel, options: PictureOptions): Picture | undefined {
  if (options.height < 3 || model.nodes.length > MAX_BOXES) return undefined;
  const name = Math.min(MAX_NAME_WIDTH, widthOf(model.nodes.map((node) => [node.name])));
  const [all = [], ...fewer] = nodeSets(model).map(boxTiersOf);
  const distinct = fewer.filter((groups, i) => groups.flat().length !== fewer[i - 1]?.flat().length);
  const narrowest = (groups: readonly (readonly StageNode[])[]): number =>
    Math.max(groups.flat().length > 3 ? 13 : 11, name + 7);
  // Narrow boxes in one row are better than several rows, which are better with wide boxes.
  const shapes = [
    { groups: all, extraWidth: 0, maxRows: all.length },
    ...distinct.flatMap((groups) => [
      { groups, extraWidth: 0, maxRows: groups.length },
      { groups, extraWidth: 5, maxRows: Infinity },
      { groups, extraWidth: 0, maxRows: Infinity },
    ]),
  ];
  let first: Picture | undefined;
  for (const { groups, extraWidth, maxRows } of shapes) {
    const picture = drawBoxRows(model, groups, narrowest(groups) + extraWidth, maxRows, options);
    if (picture?.hasAllValues === true) return picture;
    first ??= picture;
  }
  return first;
}

function drawBoxRows(
  model: StageModel,
  groups: readonly (readonly StageNode[])[],
  minWidth: number,
  maxRows: number,
  { width, height, keyCount }: PictureOptions,
): Picture | undefined {
  const blank = groups.map((nodes) => ({ cells: nodes.map((node) => ({ node, lines: [[' '.repeat(minWidth)]] })) }));
  const probe: Arrangement = { linkLine: 0, tight: width < 60 };
  const columns = fitColumns(model, blank, probe, width);
  const outline = columns === undefined ? [] : arrange(model, blank, { ...probe, columns });
  const rows = outline.length;
  if (columns === undefined || rows > maxRows || rows * 3 > height) return undefined;
  const spare = Math.floor((width - widthOf(outline)) / columns.reduce((sum, count) => sum + count));
  const boxWidth = Math.min(MAX_BOX_WIDTH, minWidth + spare);
  const hasHeading = model.majoritySide !== undefined && height > rows * Math.min(4, Math.floor(height / rows));
  const limit = Math.min(MAX_BOX_HEIGHT, Math.floor((height - (hasHeading ? 1 : 0)) / rows));
  const bodies = new Map(
    groups.flat().map((node) => [node.name, boxBody(node, keysInBox(model, node), boxWidth - 4, limit - 2)]),
  );
  const linesOf = ({ name }: StageNode): number => 2 + (bodies.get(name)?.lines.length ?? 0);
  const tiers = groups.map((group): Tier => {
    const split = (text: string): readonly string[] => (lineWidth([text]) <= boxWidth - 4 ? [text] : text.split(', '));
    const wrapped = group.map((node) => ({
      ...node,
      protocolLines: [...node.protocolLines, formatElection(node)].filter(Boolean).flatMap(split),
    }));
    // Either every box has room for its protocol state, or none shows it.
    const hasRoom = wrapped.every(
      (node) =>
        linesOf(node) + node.protocolLines.length <= limit &&
        widthOf(node.protocolLines.map((text) => [text])) <= boxWidth - 4,
    );
    const nodes = hasRoom ? wrapped : group.map((node) => ({ ...node, protocolLines: [] }));
    const tierHeight = Math.min(
      limit,
      maxOf(
        nodes.map((node) => linesOf(node) + node.protocolLines.length),
        STAGE_BOX_HEIGHT,
      ),
    );
    return { cells: nodes.map((node) => ({ node, lines: drawBox(node, model, boxWidth, tierHeight) })) };
  });
  const lines = arrange(model, tiers, { ...probe, columns, linkLine: 1, ...(hasHeading ? { majority: 'above' } : {}) });
  const told = groups.flat().filter((node) => lineWidth(footerOf(node, model, boxWidth)) <= boxWidth - 4);
  const untoldCuts = model.cutLinks.filter(({ from }) => !told.some(({ name }) => name === from));
  const notes = [...describeUndrawnSides(model, groups.flat(), hasHeading), ...describeCuts(untoldCuts)];
  const cutKeys = model.nodes.flatMap(({ name, values }) => bodies.get(name)?.cutKeys ?? values.map(({ key }) => key));
  const hasAllValues = !model.keys.slice(0, keyCount).some((key) => cutKeys.includes(key));
  return { lines, notes: [...notes, ...describeSlowLinks(model, textOf(lines))], hasAllValues };
}

/** What the walls between the drawn nodes leave unsaid about a partition. A side without nodes is drawn as its clients. */
function describeUndrawnSides(
  model: StageModel,
  drawn: readonly StageNode[],
  marksMajority: boolean,
): readonly StyledSpan[] {
  const bareSides = model.sides.filter((_, i) => !drawn.some(({ side }) => side === i));
  const majority = marksMajority
    ? []
    : drawn.filter(({ side, group }) => side === model.majoritySide && group === 'member');
  return [
    ...describePartition(model, [...drawn.map(({ name }) => name), ...bareSides.flat()]),
    ...(majority.length === 0
      ? []
      : [
          styled(
            `majority side: ${listNames(
              majority.map(({ name }) => name),
              model,
            )}`,
            'ok',
          ),
        ]),
  ];
}

/** A level of detail for nodes in brackets. */
interface Detail {
  readonly roles?: boolean;
  /** The keys to name at each value. If there are none, the first key is named on the left. */
  readonly keys?: readonly string[];
  /** True if nodes that look alike share a pair of brackets. */
  readonly merged?: boolean;
  /** The most columns for a value. With 0, the notes list the values instead. */
  readonly limit?: number;
}

/** In a larger cluster, nodes that look alike always share their brackets. */
const MAX_SEPARATE_NODES = 4;
const MAX_WRAPPED_CELLS = 40;
const MAX_DRAWN_CUTS = 2;

function drawBrackets(
  model: StageModel,
  { width, height, roles = true, keyCount, listsValues }: PictureOptions,
): Picture | undefined {
  const [keys, first] = [model.keys.slice(0, keyCount).sort(), model.keys.slice(0, 1)];
  const [, storing = [], needed = []] = nodeSets(model);

  // The attempts go from the most detail to the least. The first one that fits is drawn.
  const withKeys: readonly Detail[] = [{ roles, keys }, { keys }, { keys, merged: true }];
  const labelled = keys.length > 1 ? withKeys : withKeys.slice(0, -1);
  const oneKey: readonly Detail[] = [{ keys: first }, {}, { merged: true }];
  const clipped: readonly Detail[] = listsValues ? [] : [24, 16, 12, 9, 6].map((limit) => ({ merged: true, limit }));
  const attempts = [
    ...labelled.map((detail) => ({ detail, nodes: storing, wraps: false })),
    ...(height > 2 ? withKeys : []).map((detail) => ({ detail, nodes: storing, wraps: true })),
    ...oneKey.map((detail) => ({ detail, nodes: storing, wraps: false })),
    ...[{ merged: true }, ...clipped, { merged: true, limit: 0 }].flatMap((detail) =>
      [storing, needed].map((nodes) => ({ detail, nodes, wraps: true })),
    ),
  ];

  const drawsCuts = model.cutLinks.length <= MAX_DRAWN_CUTS;
  const cuts = (drawsCuts ? model.cutLinks : []).flatMap(
    ({ from, to, oneWay }): Line => [
      `   ${from} `,
      ...drawLink({ forward: false, backward: oneWay, roundTripUs: 0 }),
      ` ${to}`,
    ],
  );
  const room = width - lineWidth(cuts);

  for (const { detail, nodes, wraps } of attempts) {
    const arrangement: Arrangement = { linkLine: 0, majority: 'beside', tight: wraps || width < 60 };
    const tiers = bracketTiers(model, nodes, detail, height);
    const cellCount = tiers.reduce((sum, { cells }) => sum + cells.length, 0);
    if (cellCount > MAX_WRAPPED_CELLS) continue;
    const columns = wraps && height > tiers.length ? fitColumns(model, tiers, arrangement, room) : undefined;
    const lines = arrange(model, tiers, columns === undefined ? arrangement : { ...arrangement, columns });
    if (lines.length > height || widthOf(lines) > room) continue;

    const unlabelled = detail.limit === 0 ? [...describeValues(model), ...describeLeadersAndOutages(model)] : [];
    const notes = [
      ...describeUndrawnSides(model, model.nodes, true),
      ...(drawsCuts ? [] : describeCuts(model.cutLinks)),
      ...unlabelled,
    ];
    const hasAllValues =
      detail.limit === undefined && nodes === storing && (detail.keys ?? first).length === keys.length;
    return {
      lines: lines.with(0, [...(lines[0] ?? []), ...cuts]),
      notes: [...notes, ...describeSlowLinks(model, textOf(lines))],
      hasAllValues,
    };
  }
  return undefined;
}

/** Workers get a row of their own if there is room. Auxiliary machines never do. */
function bracketTiers(model: StageModel, nodes: readonly StageNode[], detail: Detail, height: number): readonly Tier[] {
  const workers = nodes.filter(({ group }) => group === 'worker');
  const isSplit = workers.length > 0 && height > 1;
  const groups = isSplit ? [nodes.filter(({ group }) => group !== 'worker'), workers] : [nodes];
  const key = detail.keys === undefined && detail.limit !== 0 ? (model.keys[0] ?? '') : '';
  return groups.map((group, i) => {
    const label = [
      clipToWidth(key, detail.limit === undefined ? Infinity : MAX_NAME_WIDTH),
      isSplit ? ['desired', 'running'][i] : '',
    ].filter(Boolean);
    return {
      cells: bracketCells(model, group, detail),
      labels: label.length === 0 ? [] : [label.join(' ') + (isSplit ? '' : ':')],
    };
  });
}

function bracketCells(model: StageModel, nodes: readonly StageNode[], detail: Detail): readonly Cell[] {
  const isMerged = detail.merged === true || nodes.length > MAX_SEPARATE_NODES;
  // Nodes look alike only if their cut and slow links lead to the same peers.
  const peers = new Map<string, string>();
  for (const [a, b] of [
    ...model.cutLinks.map(({ from, to }) => [from, to] as const),
    ...model.slowLinks.map(({ between }) => between),
  ])
    peers.set(a, `${peers.get(a)} ${b}`).set(b, `${peers.get(b)} ${a}`);
  const alike = new Map<string, { readonly node: StageNode; readonly names: string[]; readonly rest: Line }>();
  for (const node of nodes) {
    const isUp = node.condition === 'up';
    const role: Line = detail.roles === true && isUp && node.role !== '' ? [' ', roleSpan(node)] : [];
    const content = detail.limit === 0 ? [] : bracketContent(model, node, detail);
    const mark = isUp || detail.limit === 0 ? nodeMark(node) : undefined;
    const rest: Line = [mark ?? '', ...role, ...(content.length === 0 ? [] : [': ', ...content])];
    const signature =
      isMerged && node.leadership === 'none' ? `${node.side} ${peers.get(node.name)} ${toPlainText(rest)}` : node.name;
    const entry = alike.get(signature) ?? { node, names: [], rest };
    entry.names.push(node.name);
    alike.set(signature, entry);
  }
  return [...alike.values()].map(({ node, names, rest }) => ({
    node,
    lines: [['[', styled(joinNames(model, node, names), 'node'), ...rest, ']']],
  }));
}

/** Distant nodes that share brackets are joined by the sign of a slow link, so that they do not look like one site. */
function joinNames(model: StageModel, first: StageNode, names: readonly string[]): string {
  const text = listNames(names, model);
  const isDistant = (name: string): boolean =>
    linkBetween(model, first, { name, side: first.side }).roundTripUs >= SLOW_LINK_US;
  return names.slice(1).some(isDistant) ? text.replaceAll(' ', '═').replaceAll('…', '═…═') : text;
}

function bracketContent(model: StageModel, node: StageNode, { keys, limit }: Detail): Line {
  if (node.condition !== 'up') return [roleSpan(node)];
  if (node.hidden) return [styled('?', 'unknown')];
  if (keys === undefined) return model.keys.slice(0, 1).flatMap((key) => valueLine(node, key, limit));
  return joinLines(
    keys.map((key) => labelledValue(node, key)),
    '  ',
  );
}
