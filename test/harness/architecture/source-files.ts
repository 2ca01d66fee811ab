import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { type ParserPlugin, parse } from '@babel/parser';
import { listProjectFiles } from '../project-files.ts';

/**
 * The parts of a syntax tree node that the rules use. The TypeScript compiler no longer offers an
 * API, so another parser builds the tree.
 */
export interface AstNode {
  readonly type: string;
  readonly start: number;
  readonly end: number;
  readonly [key: string]: unknown;
}

/** A source file, parsed once and shared by all rules. */
export interface SourceFile {
  /** Relative to the project root, with forward slashes on every platform. */
  readonly path: string;
  readonly text: string;
  readonly nodes: readonly NodeWithParent[];
  line(offset: number): number;
}

export interface NodeWithParent {
  readonly node: AstNode;
  readonly parent: AstNode | undefined;
}

/** A violation of an architecture rule. The message should say how to fix it. */
export interface RuleViolation {
  readonly path: string;
  readonly line: number;
  readonly message: string;
}

export const formatViolation = ({ path, line, message }: RuleViolation): string => `${path}:${line} ${message}`;

export function parseSource(path: string, text: string): SourceFile {
  const lineStarts = [0];
  for (let at = text.indexOf('\n'); at >= 0; at = text.indexOf('\n', at + 1)) lineStarts.push(at + 1);
  const nodes: NodeWithParent[] = [];
  collectNodes(parseProgram(path, text), undefined, nodes);
  return { path, text, nodes, line: (offset) => lineStarts.findLastIndex((start) => start <= offset) + 1 };
}

/** Returns a tree in the ESTree format. */
function parseProgram(path: string, text: string): unknown {
  const plugins: ParserPlugin[] = [['estree', { classFeatures: true }], 'typescript'];
  if (path.endsWith('x')) plugins.push('jsx');
  return parse(text, { sourceType: 'module', sourceFilename: path, attachComment: false, plugins }).program;
}

export const isAstNode = (value: unknown): value is AstNode =>
  typeof value === 'object' && value !== null && typeof (value as { type?: unknown }).type === 'string';

/** The name of an identifier, or of a string used as one (`x['y']`). */
export function identifierName(value: unknown): string | undefined {
  if (!isAstNode(value)) return undefined;
  if (value.type === 'Identifier') return String(value['name']);
  return value.type === 'Literal' && typeof value['value'] === 'string' ? value['value'] : undefined;
}

/** Lists the project's files in a folder that match `pattern`, by their sorted paths from the root. */
export function listFiles(root: string, folder: string, pattern: RegExp = /\.(ts|tsx)$/): string[] {
  return listProjectFiles(root, folder)
    .filter((path) => pattern.test(path))
    .map((path) => `${folder}/${path}`);
}

export const readSource = (root: string, path: string): SourceFile =>
  parseSource(path, readFileSync(join(root, path), 'utf8'));

function collectNodes(value: unknown, parent: AstNode | undefined, into: NodeWithParent[]): void {
  if (Array.isArray(value)) {
    for (const item of value) collectNodes(item, parent, into);
  } else if (isAstNode(value)) {
    into.push({ node: value, parent });
    for (const key of Object.keys(value)) collectNodes(value[key], value, into);
  }
}
