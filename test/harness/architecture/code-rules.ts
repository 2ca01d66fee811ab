import {
  type AstNode,
  identifierName,
  isAstNode,
  type NodeWithParent,
  type RuleViolation,
  type SourceFile,
} from './source-files.ts';

type NodeCheck = (entry: NodeWithParent, localNames: ReadonlySet<string>) => string | undefined;

const defineRule =
  (check: NodeCheck) =>
  (file: SourceFile): RuleViolation[] => {
    const localNames = declaredNames(file);
    return file.nodes.flatMap((entry) => {
      const message = check(entry, localNames);
      return message === undefined ? [] : [{ path: file.path, line: file.line(entry.node.start), message }];
    });
  };

/** Globals that access the clock, the host or the user. Any reference to one is a violation. */
const IMPURE_GLOBALS = new Set([
  ...[
    'Date',
    'performance',
    'process',
    'console',
    'Intl',
    'globalThis',
    'Buffer',
    '__dirname',
    '__filename',
    'require',
  ],
  ...[
    'setTimeout',
    'setInterval',
    'setImmediate',
    'queueMicrotask',
    'fetch',
    'eval',
    'Function',
    'crypto',
    'WebSocket',
    'Worker',
  ],
]);

/**
 * ECMAScript leaves the precision of these functions to the engine, so one seed could give
 * different output on another machine. `sqrt` is allowed because IEEE 754 defines it exactly.
 */
const INEXACT_MATH_FUNCTIONS = new Set([
  ...['exp', 'expm1', 'log', 'log10', 'log1p', 'log2', 'pow', 'cbrt', 'hypot'],
  ...['sin', 'cos', 'tan', 'asin', 'acos', 'atan', 'atan2', 'sinh', 'cosh', 'tanh', 'asinh', 'acosh', 'atanh'],
]);

const LOCALE_METHODS = new Set([
  'localeCompare',
  'toLocaleString',
  'toLocaleDateString',
  'toLocaleTimeString',
  'toLocaleUpperCase',
  'toLocaleLowerCase',
]);

/** Finds I/O and nondeterminism, which are forbidden outside the front ends and cli.ts. */
export const findImpureCode = defineRule(({ node, parent }, localNames) => {
  const name = node.type === 'Identifier' ? String(node['name']) : '';
  if (IMPURE_GLOBALS.has(name) && !localNames.has(name) && isReference(node, parent)) {
    return `uses ${name}: only front ends and cli.ts may access the environment`;
  }
  if (node.type === 'MetaProperty') return 'uses import.meta: only front ends and cli.ts may depend on file locations';
  if (node.type === 'MemberExpression') {
    const name = identifierName(node['property']) ?? '';
    if (identifierName(node['object']) === 'Math') {
      if (name === 'random') return 'uses Math.random: use a named, seeded random stream';
      if (INEXACT_MATH_FUNCTIONS.has(name))
        return `uses Math.${name}, whose rounding differs between engines: use the deterministic version in core/`;
    }
    if (LOCALE_METHODS.has(name)) return `uses ${name}, whose result depends on the locale`;
  }
  if (node.type === 'VariableDeclarator' && identifierName(node['init']) === 'Math')
    return 'destructures or aliases Math: call its functions directly';
  const isPower = node.type === 'BinaryExpression' ? node['operator'] === '**' : node['operator'] === '**=';
  // A power of two literals is just a constant, and integer powers are exact in every engine.
  if (isPower && !(isLiteral(node['left']) && isLiteral(node['right'])))
    return 'uses **, which is Math.pow: use the deterministic version in core/';
  return undefined;
});

/** Finds `any` and suppressed compiler errors. Applies to tests as well as src. */
export const findTypeSafetyViolations = (file: SourceFile): RuleViolation[] => [
  ...findAnyTypes(file),
  ...findSuppressedErrors(file),
];

const findAnyTypes = defineRule(({ node }) =>
  node.type === 'TSAnyKeyword' ? 'uses `any`: use `unknown` or a specific type' : undefined,
);

function findSuppressedErrors(file: SourceFile): RuleViolation[] {
  return [...file.text.matchAll(/(?:\/\/|\/\*)[ *]*@ts-(?:ignore|nocheck|expect-error)/g)].map((match) => ({
    path: file.path,
    line: file.line(match.index),
    message: 'suppresses a compiler error: fix the type',
  }));
}

/** Finds tests that are skipped, focused or expected to fail. `skipIf` is allowed. */
export const findDisabledTests = defineRule(({ node }) => {
  if (node.type === 'MemberExpression') {
    const root = chainRoot(node['object']);
    const modifier = identifierName(node['property']) ?? '';
    if (
      ['it', 'test', 'describe', 'bench'].includes(root) &&
      ['skip', 'only', 'todo', 'fails', 'runIf'].includes(modifier)
    ) {
      return `${root}.${modifier}: run the test normally or delete it`;
    }
  }
  if (
    node.type === 'CallExpression' &&
    ['xit', 'fit', 'xdescribe', 'fdescribe', 'xtest'].includes(identifierName(node['callee']) ?? '')
  ) {
    return `${identifierName(node['callee'])}: run the test normally or delete it`;
  }
  return undefined;
});

/** Returns the first identifier of a chain, such as `it` in `it.concurrent.only`. */
function chainRoot(value: unknown): string {
  if (isAstNode(value) && value.type === 'MemberExpression') return chainRoot(value['object']);
  if (isAstNode(value) && value.type === 'CallExpression') return chainRoot(value['callee']);
  return identifierName(value) ?? '';
}

const lineCount = (text: string): number => text.split('\n').length - (text.endsWith('\n') ? 1 : 0);

/** Finds absolute paths that are specific to a developer's machine. */
export function findAbsolutePaths(path: string, text: string): RuleViolation[] {
  const folders = ['work', 'root', 'tmp', 'home', 'farm', 'Users', 'var/folders'].join('|');
  const pattern = new RegExp(`(?<![\\w.~*$})-])/(?:${folders})/[\\w.][\\w./-]*`, 'g');
  return [...text.matchAll(pattern)].map((match) => ({
    path,
    line: lineCount(text.slice(0, match.index + 1)),
    message: `contains the machine-specific path ${match[0]}`,
  }));
}

/**
 * Collects the names that a file declares, so that a local `process` is not mistaken for the
 * global.
 */
function declaredNames({ nodes }: SourceFile): Set<string> {
  const localNames = new Set<string>();
  const bind = (pattern: unknown): void => {
    if (Array.isArray(pattern)) for (const element of pattern) bind(element);
    if (!isAstNode(pattern)) return;
    if (pattern.type === 'Identifier') localNames.add(String(pattern['name']));
    else if (pattern.type === 'ObjectPattern') bind(pattern['properties']);
    else if (pattern.type === 'ArrayPattern') bind(pattern['elements']);
    else bind(pattern['value'] ?? pattern['left'] ?? pattern['argument'] ?? pattern['parameter']);
  };
  for (const { node } of nodes) {
    if (/^(VariableDeclarator|FunctionDeclaration|ClassDeclaration)$/.test(node.type)) bind(node['id']);
    if (/Function/.test(node.type)) bind(node['params'] ?? node['parameters']);
    if (/^Import.*Specifier$/.test(node.type)) bind(node['local']);
  }
  return localNames;
}

const isLiteral = (value: unknown): boolean => isAstNode(value) && value.type === 'Literal';

/**
 * Whether an identifier refers to a value, as opposed to naming a property, label, import or type
 * member.
 */
function isReference(node: AstNode, parent: AstNode | undefined): boolean {
  if (parent === undefined) return true;
  if (parent.type === 'MemberExpression') return parent['object'] === node || parent['computed'] === true;
  if (/^(Property|MethodDefinition|PropertyDefinition)$/.test(parent.type))
    return parent['value'] === node || parent['computed'] === true;
  if (/^(Import|Export|Labeled|Break|Continue)/.test(parent.type)) return false;
  return !/^TS(PropertySignature|MethodSignature|QualifiedName|TypeReference|EnumMember|InterfaceDeclaration|TypeAlias)/.test(
    parent.type,
  );
}
