import { type AstNode, isAstNode, type SourceFile } from '../../harness/architecture/source-files.ts';

/** Text inserted into a source file to record coverage or count loop iterations. */

interface Insertion {
  readonly at: number;
  readonly text: string;
  /** At the same offset, closing insertions come before opening ones. */
  readonly isClosing: boolean;
}

interface Region {
  readonly start: number;
  readonly end: number;
  readonly site: number;
}

/** A source file with its coverage probes and loop guards. */
export interface InstrumentedFile {
  readonly path: string;
  readonly text: string;
  /** The global index of the file's first coverage site. */
  readonly firstSite: number;
  /** The number of coverage sites: statements and conditionally evaluated expressions. */
  readonly siteCount: number;
  readonly regions: readonly Region[];
  readonly probes: readonly Insertion[];
  readonly guards: readonly Insertion[];
}

/**
 * Each loop iteration decrements `left`. When it runs out, the guard calls `stop`, which throws.
 */
export interface LoopBudget {
  left: number;
  stop(): never;
}

const LOOP_GUARD = 'if (--__work.left < 0) __work.stop();';

/** The variables through which instrumented code reaches the coverage array and the loop budget. */
export const INSTRUMENTATION_GLOBALS = ['__seen', '__work'] as const;

export function instrumentFile({ path, text, nodes }: SourceFile, firstSite: number): InstrumentedFile {
  const regions: Region[] = [];
  const probes: Insertion[] = [];
  const guards: Insertion[] = [];
  const wrap = (into: Insertion[], { start, end }: AstNode, before: string, after: string): void => {
    into.push({ at: start, text: before, isClosing: false }, { at: end, text: after, isClosing: true });
  };
  const addSite = ({ start, end }: AstNode): string => {
    const number = regions.push({ start, end, site: regions.length }) - 1;
    return `__seen[${firstSite + number}] = 1`;
  };
  const probeStatement = (node: AstNode): void => {
    probes.push({ at: node.start, text: `${addSite(node)};`, isClosing: false });
  };
  const probeBareStatement = (node: unknown): void => {
    if (isAstNode(node) && node.type !== 'BlockStatement') wrap(probes, node, `{${addSite(node)};`, '}');
  };
  const probeExpression = (node: unknown): void => {
    if (isAstNode(node)) wrap(probes, node, `(${addSite(node)}, `, ')');
  };
  for (const { node, parent } of nodes) {
    const { body } = node;
    if (/^(For|While|DoWhile)/.test(node.type) && isAstNode(body)) {
      if (body.type === 'BlockStatement') guards.push({ at: body.start + 1, text: LOOP_GUARD, isClosing: false });
      else wrap(guards, body, `{${LOOP_GUARD}`, '}');
      probeBareStatement(body);
    } else if (node.type === 'IfStatement') {
      probeBareStatement(node['consequent']);
      probeBareStatement(node['alternate']);
    } else if (node.type === 'ConditionalExpression') {
      probeExpression(node['consequent']);
      probeExpression(node['alternate']);
    } else if (node.type === 'LogicalExpression') {
      probeExpression(node['right']);
    } else if (node.type === 'ArrowFunctionExpression' && isAstNode(body) && body.type !== 'BlockStatement') {
      probeExpression(body);
    } else if (node.type === 'BlockStatement' || node.type === 'FunctionBody') {
      // The site spans the whole function, so that it includes parameter defaults.
      if (parent !== undefined && /Function/.test(parent.type)) {
        probes.push({ at: node.start + 1, text: `${addSite(parent)};`, isClosing: false });
      }
      for (const child of body as readonly AstNode[]) probeStatement(child);
    } else if (node.type === 'SwitchCase') {
      for (const child of node['consequent'] as readonly AstNode[])
        if (child.type !== 'BlockStatement') probeStatement(child);
    }
  }
  return { path, text, firstSite, siteCount: regions.length, regions, probes, guards };
}

/**
 * Returns the innermost coverage site that contains a source range, or undefined for code that runs
 * at module load.
 */
export function coverageSiteAt({ regions }: InstrumentedFile, start: number, end: number): number | undefined {
  let best: Region | undefined;
  for (const region of regions) {
    if (region.start > start || region.end < end) continue;
    if (best === undefined || region.end - region.start <= best.end - best.start) best = region;
  }
  return best?.site;
}

/** Returns the source with both coverage probes and loop guards. */
export const emitWithCoverage = (file: InstrumentedFile): string =>
  applyInsertions(file.text, [...file.probes, ...file.guards]);

/** Returns the source with loop guards and an optional mutation. */
export function emitWithLoopGuards(
  file: InstrumentedFile,
  change?: { readonly start: number; readonly end: number; readonly to: string },
): string {
  if (change === undefined) return applyInsertions(file.text, file.guards);
  const { start, end, to } = change;
  const before = file.guards.filter(
    ({ at, isClosing }) => at < start || (at === start && !(isClosing && start === end)),
  );
  const after = file.guards.filter(({ at }) => at > start && at >= end);
  const head = applyInsertions(file.text.slice(0, start), before);
  const shifted = after.map((edit) => ({ ...edit, at: edit.at - end }));
  return `${head}${to}${applyInsertions(file.text.slice(end), shifted)}`;
}

function applyInsertions(text: string, edits: readonly Insertion[]): string {
  // Outer nodes are visited first, so at equal offsets they open first and close last.
  const placed = edits.map((edit, i) => ({ ...edit, rank: edit.isClosing ? -i : i }));
  placed.sort((a, b) => a.at - b.at || Number(b.isClosing) - Number(a.isClosing) || a.rank - b.rank);
  let result = '';
  let from = 0;
  for (const { at, text: added } of placed) {
    result += text.slice(from, at) + added;
    from = at;
  }
  return result + text.slice(from);
}
