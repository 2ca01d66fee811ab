import { parse } from 'acorn';
import { full } from 'acorn-walk';

const BOUNDARIES = { '>': '>=', '>=': '>', '<': '<=', '<=': '<' };

/** What may replace a piece of a solution: it drops a step, an `await`, a comparison or a quorum. */
function replacementsOf(node, textOf) {
  if (node.type === 'ExpressionStatement') return [';'];
  if (node.type === 'AwaitExpression') return [textOf(node.argument)];
  if (node.type === 'Identifier') return node.name === 'majority' ? ['1', 'nodes.length'] : [];
  if (node.type === 'CallExpression') return /^(is[A-Z]\w*|\w+\.every)$/.test(textOf(node.callee)) ? ['true'] : [];
  if (node.type !== 'BinaryExpression' || !/^[<>=!]=*$/.test(node.operator)) return [];
  const boundary = BOUNDARIES[node.operator];
  return [
    'true',
    'false',
    ...(boundary === undefined ? [] : [`${textOf(node.left)} ${boundary} ${textOf(node.right)}`]),
  ];
}

/** Every version of a solution with one change. A name gives the line, the old text and the new. */
export function listMutants(source) {
  const textOf = ({ start, end }) => source.slice(start, end);
  const mutants = [];
  full(parse(source, { ecmaVersion: 'latest', locations: true }), (node) => {
    for (const replacement of replacementsOf(node, textOf))
      mutants.push({
        name: `${node.loc.start.line}: ${textOf(node).split('\n')[0]} => ${replacement.split('\n')[0]}`,
        source: source.slice(0, node.start) + replacement + source.slice(node.end),
      });
  });
  return mutants;
}
