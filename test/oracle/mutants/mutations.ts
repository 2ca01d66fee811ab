import { type AstNode, isAstNode, type SourceFile } from '../../harness/architecture/source-files.ts';

/** A change to one source file: the text from `start` to `end` is replaced by `to`. */
export interface Mutation {
  readonly path: string;
  readonly line: number;
  readonly start: number;
  readonly end: number;
  readonly from: string;
  readonly to: string;
  /** The trimmed source line, which identifies the mutation even after line numbers change. */
  readonly lineText: string;
  /** The mutation's offset in `lineText`. */
  readonly column: number;
}

const OPERATOR_REPLACEMENTS: Readonly<Record<string, readonly string[]>> = {
  '<': ['<='],
  '<=': ['<'],
  '>': ['>='],
  '>=': ['>'],
  '===': ['!=='],
  '!==': ['==='],
  '+': ['-'],
  '-': ['+'],
  '*': ['+'],
  '&': ['|'],
  '|': ['&'],
  '&&': ['||'],
  '||': ['&&'],
  '+=': ['-='],
  '-=': ['+='],
  '|=': ['&='],
  '&=': ['|='],
  '++': ['--'],
  '--': ['++'],
};

export function mutationsOf(file: SourceFile): Mutation[] {
  const mutations: Mutation[] = [];
  const lines = file.text.split('\n');
  const add = (node: { readonly start: number; readonly end: number }, to: string): void => {
    const from = file.text.slice(node.start, node.end);
    const line = file.line(node.start);
    const sourceLine = lines[line - 1] ?? '';
    const column =
      node.start -
      file.text.lastIndexOf('\n', node.start - 1) -
      1 -
      (sourceLine.length - sourceLine.trimStart().length);
    if (from !== to)
      mutations.push({
        path: file.path,
        line,
        start: node.start,
        end: node.end,
        from,
        to,
        lineText: sourceLine.trim(),
        column,
      });
  };
  const program = file.nodes[0]?.node;
  if (program !== undefined) visit(program, undefined, file, add);
  return mutations;
}

type AddMutation = (node: { readonly start: number; readonly end: number }, to: string) => void;

function visit(node: AstNode, parent: AstNode | undefined, file: SourceFile, add: AddMutation): void {
  // Skip code that cannot affect a verdict: types, imports, assertions and progress reports.
  if (
    /^TS(?!AsExpression|NonNull|Satisfies)/.test(node.type) ||
    node.type === 'ImportDeclaration' ||
    node.type === 'ThrowStatement'
  )
    return;
  if (isProgressYield(node) || isProgressStatement(node) || isBudgetCharge(node)) return;
  mutateNode(node, parent, file, add);
  for (const [key, value] of Object.entries(node)) {
    if (key === 'typeAnnotation' || key === 'returnType' || key === 'typeParameters' || key === 'typeArguments')
      continue;
    for (const child of Array.isArray(value) ? value : [value]) if (isAstNode(child)) visit(child, node, file, add);
  }
}

/** Matches a `yield` of a progress report. */
function isProgressYield(node: AstNode): boolean {
  const argument = node['argument'];
  if (
    node.type !== 'YieldExpression' ||
    node['delegate'] === true ||
    !isAstNode(argument) ||
    argument.type !== 'ObjectExpression'
  )
    return false;
  const properties = argument['properties'] as readonly AstNode[];
  return properties.length === 2 && properties.some(({ key }) => isAstNode(key) && key['name'] === 'done');
}

/** Matches a statement that only yields progress, possibly under a condition. */
function isProgressStatement(node: AstNode): boolean {
  if (node.type === 'ExpressionStatement') return isAstNode(node['expression']) && isProgressYield(node['expression']);
  return (
    node.type === 'IfStatement' &&
    node['alternate'] === null &&
    isAstNode(node['consequent']) &&
    isProgressStatement(node['consequent'])
  );
}

/**
 * Matches a side-effect-free charge such as `budget.steps -= 4 + n`. The amount affects only when a
 * check becomes `undecided`, and the loop guards detect searches that never stop.
 */
function isBudgetCharge(node: AstNode): boolean {
  const { expression } = node;
  if (node.type !== 'ExpressionStatement' || !isAstNode(expression) || expression.type !== 'AssignmentExpression')
    return false;
  const { left, right, operator: sign } = expression;
  if (!isAstNode(left) || left.type !== 'MemberExpression' || !isAstNode(right) || (sign !== '-=' && sign !== '+='))
    return false;
  return isAstNode(left['property']) && left['property']['name'] === 'steps' && isPureArithmetic(right);
}

/**
 * Matches expressions built only from literals, variables, property accesses and binary operators.
 */
function isPureArithmetic(node: AstNode): boolean {
  const parts = ['left', 'right', 'object', 'argument', 'expression'].flatMap((name) =>
    isAstNode(node[name]) ? [node[name]] : [],
  );
  return (
    /^(Binary|Member|TSAs|Parenthesized)Expression$|^(Literal|Identifier|ThisExpression)$/.test(node.type) &&
    parts.every(isPureArithmetic)
  );
}

function mutateNode(node: AstNode, parent: AstNode | undefined, file: SourceFile, add: AddMutation): void {
  switch (node.type) {
    case 'BinaryExpression':
    case 'LogicalExpression':
    case 'AssignmentExpression':
      // Skip `for` conditions: one extra iteration just reads past the end of a typed array, which
      // has no effect.
      if (!(parent?.type === 'ForStatement' && parent['test'] === node && node.type === 'BinaryExpression'))
        mutateOperator(node, file, add);
      return;
    case 'UpdateExpression':
      for (const to of OPERATOR_REPLACEMENTS[String(node['operator'])] ?? [])
        add(node, file.text.slice(node.start, node.end).replace(/\+\+|--/, to));
      return;
    case 'UnaryExpression':
      if (node['operator'] === '!' || node['operator'] === '-' || node['operator'] === '~')
        add(node, textOf(node['argument'], file));
      return;
    case 'Literal':
      mutateLiteral(node, parent, add);
      return;
    case 'IfStatement':
    case 'ConditionalExpression':
      if (isAstNode(node['test'])) {
        add(node['test'], 'true');
        add(node['test'], 'false');
      }
      return;
    case 'WhileStatement':
    case 'ForStatement':
      if (isAstNode(node['test'])) add(node['test'], 'false');
      return;
    case 'ExpressionStatement':
    case 'ContinueStatement':
    case 'BreakStatement':
      add(node, ';');
      return;
    case 'ReturnStatement':
      if (parent?.type === 'IfStatement' || node['argument'] === null) add(node, ';');
  }
}

const textOf = (node: unknown, file: SourceFile): string =>
  isAstNode(node) ? `(${file.text.slice(node.start, node.end)})` : '';

function mutateOperator(node: AstNode, file: SourceFile, add: AddMutation): void {
  const { left, right } = node;
  if (!isAstNode(left) || !isAstNode(right)) return;
  const sign = String(node['operator']);
  const isText = [left, right].some((side) => side.type === 'TemplateLiteral' || typeof side['value'] === 'string');
  if (sign === '+' && isText) return;
  const at = file.text.indexOf(sign, left.end);
  for (const to of OPERATOR_REPLACEMENTS[sign] ?? []) add({ start: at, end: at + sign.length }, to);
}

/**
 * Numbers this large are capacities, budgets or hash multipliers, so changing them by one does not
 * affect verdicts.
 */
const LITERAL_LIMIT = 32;

function mutateLiteral(node: AstNode, parent: AstNode | undefined, add: AddMutation): void {
  const { value } = node;
  if (typeof value === 'boolean') add(node, String(!value));
  if (typeof value !== 'number' || value >= LITERAL_LIMIT || parent?.['key'] === node) return;
  add(node, `${value + 1}`);
  if (value > 0) add(node, `${value - 1}`);
}
