import { toPlainText } from '../../core/text.ts';
import type { TreeNode } from '../../view/block.ts';
import { count, line, styledSpan, tree } from './format.ts';

/** Keeps an explanation short enough to read without scrolling. */
export const MAX_EXPLANATION_LINES = 12;
export const MAX_EXPLANATION_DEPTH = 3;

/**
 * Removes duplicate branches and those beyond the depth limit, then shortens the longest lists
 * until the line limit is met, or each list is down to one branch and a count of the others.
 */
export function truncateTrees(roots: readonly TreeNode[]): readonly TreeNode[] {
  const seen = new Set<string>();
  const unique = roots.flatMap((root) => deduplicate(root, seen, 1));

  let result: readonly TreeNode[] = unique;
  for (let limit = maxSiblings(unique) - 1; limit >= 1 && countLines(result) > MAX_EXPLANATION_LINES; limit--)
    result = limitSiblings(unique, limit);
  return result;
}

/** Drops a branch whose line is empty or has appeared anywhere before it, and cuts the others at the depth limit. */
function deduplicate(node: TreeNode, seen: Set<string>, depth: number): readonly TreeNode[] {
  const text = toPlainText(node.line);
  if (text === '' || seen.has(text)) return [];
  seen.add(text);
  const children =
    depth >= MAX_EXPLANATION_DEPTH ? [] : node.children.flatMap((child) => deduplicate(child, seen, depth + 1));
  return [tree(node.line, children)];
}

function countLines(trees: readonly TreeNode[]): number {
  return trees.reduce((sum, node) => sum + 1 + countLines(node.children), 0);
}

function maxSiblings(trees: readonly TreeNode[]): number {
  return trees.reduce((max, node) => Math.max(max, maxSiblings(node.children)), trees.length);
}

/**
 * Shortens the lists that have more than `limit` branches, at every depth. With a limit of 3, five branches become the
 * first two and "and 3 more reasons". At least one branch stays.
 */
function limitSiblings(trees: readonly TreeNode[], limit: number): readonly TreeNode[] {
  const inner = trees.map((node) => tree(node.line, limitSiblings(node.children, limit)));
  if (inner.length <= limit) return inner;

  const shown = inner.slice(0, Math.max(limit - 1, 1));
  const omitted = trees.length - shown.length;
  return [...shown, tree(line(styledSpan(`and ${count(omitted, 'more reason')}`, 'dim')))];
}
