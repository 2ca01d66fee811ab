import { type AnyNode, type Node, type Program, parse } from 'acorn';
import { full } from 'acorn-walk';
import { Problem } from '../../core/problem.ts';
import { assertDefined } from '../../core/unreachable.ts';
import { explainParseError, type ParseError } from './syntax-errors.ts';

/**
 * The functions that instrumented code calls. Counting loops and calls stops an endless loop at the
 * same place on any machine. Following promises finds an unhandled rejection within its step, whereas
 * Node.js would report it only after the whole command.
 */
export interface Hooks {
  /** A function body begins. */
  enter(line: number): void;
  /** A loop body begins. */
  repeat(line: number): void;
  throwing<T>(line: number, error: T): T;
  /** If the value is a promise, its rejection is an error unless something handles it. */
  track<T>(value: T): T;
}

/** The name under which instrumented code expects its hooks. */
export const HOOKS = '$capTutor';

type FunctionNode = Extract<
  AnyNode,
  { type: 'FunctionDeclaration' | 'FunctionExpression' | 'ArrowFunctionExpression' }
>;

/** Offsets in the source that the syntax tree does not have. */
interface Landmarks {
  readonly tokens: Readonly<Record<'async' | '(' | ')', number[]>>;
  readonly insertedSemicolons: Set<number>;
}

/**
 * Adds calls of the hooks, and removes `export`. Every line keeps its number. For example, `while (a) b();`
 * on line 7 becomes `while (a) {$capTutor.repeat(7);b();}`.
 */
export function instrument(file: string, source: string): string | Problem {
  const landmarks: Landmarks = { tokens: { async: [], '(': [], ')': [] }, insertedSemicolons: new Set() };
  let program: Program;
  try {
    program = parse(source, {
      ecmaVersion: 'latest',
      sourceType: 'module',
      locations: true,
      preserveParens: true,
      onToken: ({ type, start, end }) => {
        const text = type.label === 'name' ? source.slice(start, end) : type.label;
        if (text === 'async' || text === '(' || text === ')') landmarks.tokens[text].push(start);
      },
      onInsertedSemicolon: (offset) => landmarks.insertedSemicolons.add(offset),
    });
  } catch (error) {
    return explainParseError(file, source, error as ParseError);
  }
  const edits = new Edits(source, landmarks);
  let problem: Problem | undefined;
  full(program, (node) => {
    if (isModuleSyntax(node))
      problem ??= new Problem(
        `${file}:${lineOf(node)}: a solution cannot import modules or have a default export`,
        'define plain functions',
      );
    else edits.instrument(node);
  });
  return problem ?? edits.apply();
}

const lineOf = (node: Node): number => node.loc?.start.line ?? 1;

function isModuleSyntax(node: AnyNode): boolean {
  if (node.type === 'ExportNamedDeclaration') return node.source !== null;
  return ['ImportDeclaration', 'ImportExpression', 'ExportAllDeclaration', 'ExportDefaultDeclaration'].includes(
    node.type,
  );
}

const returnsPromise = ({ async, generator }: FunctionNode): boolean => async && !generator;

/**
 * Parameters that pass on a function's arguments, and give the same `length`: `$capTutor0,...$capTutorRest`
 * for `(a, b = 1)`.
 */
function forwardingParameters({ params }: FunctionNode): string {
  const optional = params.findIndex(({ type }) => type === 'AssignmentPattern' || type === 'RestElement');
  const names = params.map((_, i) => `${HOOKS}${i}`);
  return (optional < 0 ? names : [...names.slice(0, optional), `...${HOOKS}Rest`]).join();
}

/**
 * Changes to the source by offset. Inner nodes must be instrumented before outer ones, as acorn's `full`
 * visits them.
 */
class Edits {
  private readonly source: string;
  private readonly landmarks: Landmarks;
  /** The text to insert at each offset. `closing` ends what precedes the offset, so it goes before `opening`. */
  private readonly opening = new Map<number, string>();
  private readonly closing = new Map<number, string>();
  /** The source, with erased text as spaces, so that the offsets stay valid. */
  private readonly characters: string[];

  constructor(source: string, landmarks: Landmarks) {
    this.source = source;
    this.landmarks = landmarks;
    this.characters = source.split('');
    // A shebang would be a syntax error inside the function that wraps the file, so it becomes a comment.
    if (source.startsWith('#!')) this.characters.splice(0, 2, '/', '/');
  }

  instrument(node: AnyNode): void {
    switch (node.type) {
      case 'WhileStatement':
      case 'DoWhileStatement':
      case 'ForStatement':
      case 'ForInStatement':
      case 'ForOfStatement':
        this.wrap(node.body, `{${HOOKS}.repeat(${lineOf(node)});`, '}');
        break;
      case 'FunctionDeclaration':
      case 'FunctionExpression':
      case 'ArrowFunctionExpression':
        this.instrumentFunction(node);
        break;
      // A method's `async` precedes its function node, so `trackResult` cannot erase it.
      case 'Property':
        if (node.method) this.eraseAsync(node.value as FunctionNode, node.start);
        break;
      case 'MethodDefinition':
        this.eraseAsync(node.value, node.start);
        break;
      case 'ThrowStatement':
        this.wrap(node.argument, ` ${HOOKS}.throwing(${lineOf(node)},(`, '))');
        this.terminate(node);
        break;
      case 'ExpressionStatement':
      case 'VariableDeclaration':
      case 'ReturnStatement':
      case 'PropertyDefinition':
        this.terminate(node);
        break;
      // It may be `new Promise`.
      case 'NewExpression':
        this.wrap(node, `(${HOOKS}.track(`, '))');
        break;
      case 'ExportNamedDeclaration':
        this.erase(node.start, node.declaration?.start ?? node.end);
        break;
    }
  }

  /** Writes out an automatic semicolon, because an edit may begin the next line with a bracket. */
  private terminate({ end }: Node): void {
    if (this.landmarks.insertedSemicolons.has(end)) this.append(end, ';');
  }

  private instrumentFunction(node: FunctionNode): void {
    const { body } = node;
    const enter = `${HOOKS}.enter(${lineOf(node)})`;
    if (body.type === 'BlockStatement') this.append(body.start + 1, `${enter};`);
    else this.wrap(body, `(${enter},`, ')');
    if (returnsPromise(node)) this.trackResult(node);
  }

  /**
   * An async function becomes a plain one that calls an async arrow, so that its promise can be tracked.
   * The arrow has the original parameters and body, and inherits `this`, `arguments` and `super`.
   * In outline, `async function f(a) {…}` becomes `function f($0) { return track((async (a) => {…})($0)) }`.
   */
  private trackResult(node: FunctionNode): void {
    const parameters = forwardingParameters(node);
    if (node.type === 'ArrowFunctionExpression') {
      this.wrap(node, `(${parameters})=>${HOOKS}.track((`, `)(${parameters}))`);
      return;
    }
    const { tokens } = this.landmarks;
    const open = assertDefined(
      tokens['('].find((start) => start >= node.start),
      'a function has a parameter list',
    );
    const close = assertDefined(
      tokens[')'].findLast((start) => start < node.body.start),
      'a function has a parameter list',
    );
    // A method's node begins at its parameters, after the keyword.
    if (open > node.start) this.eraseAsync(node, node.start);
    this.append(close + 1, '=>');
    this.wrap({ start: open, end: node.end }, `(${parameters}){return ${HOOKS}.track((async`, `)(${parameters}))}`);
  }

  private eraseAsync(node: FunctionNode, from: number): void {
    const keyword = returnsPromise(node) ? this.landmarks.tokens.async.find((start) => start >= from) : undefined;
    if (keyword !== undefined) this.erase(keyword, keyword + 'async'.length);
  }

  private wrap({ start, end }: Pick<Node, 'start' | 'end'>, before: string, after: string): void {
    this.opening.set(start, before + (this.opening.get(start) ?? ''));
    this.append(end, after);
  }

  private append(offset: number, text: string): void {
    this.closing.set(offset, (this.closing.get(offset) ?? '') + text);
  }

  private erase(start: number, end: number): void {
    for (let i = start; i < end; i++) if (this.source[i] !== '\n') this.characters[i] = ' ';
  }

  apply(): string {
    return [...this.characters, '']
      .map((character, i) => `${this.closing.get(i) ?? ''}${this.opening.get(i) ?? ''}${character}`)
      .join('');
  }
}
