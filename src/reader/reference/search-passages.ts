import { visibleCommandsOf } from '../../book/command-lines.ts';
import { parseFragment } from '../../book/markdown/fragment.ts';
import { descendantsOf, type ProseNode, plainText } from '../../book/markdown/model.ts';
import type { Chapter, PageBlock } from '../../book/types.ts';
import { splitWords } from '../../glossary/stemming.ts';
import { contentSectionsOf, extractKeySentences, isLessonQuote } from './back-matter.ts';
import { keywordsOf, toPhrase } from './search-words.ts';

/**
 * A `takeaway` has a bold sentence or label, and a `definition` a bold term.
 * An `aside` is a question, quotation, heading or command.
 */
export type Role = 'takeaway' | 'definition' | 'prose' | 'aside';

/** A paragraph, with the list or table that it introduces. */
export interface Passage {
  /** The index of its block in the section. */
  readonly part: number;
  readonly role: Role;
  /** The first node on one line, by which a front end finds the passage on the page. */
  readonly paragraph: string;
  readonly text: string;
  readonly keywords: readonly string[];
  /** The text and its bold parts, in the form of `toPhrase`: stems with a space on each side. */
  readonly stems: string;
  readonly bold: readonly string[];
}

const indexes = new WeakMap<Chapter, readonly (readonly Passage[])[]>();

/** The passages of each section, starting with its title. Cached, so a front end can call it while idle. */
export function indexChapter(chapter: Chapter): readonly (readonly Passage[])[] {
  const index =
    indexes.get(chapter) ??
    contentSectionsOf(chapter).map(({ title, blocks }) => [plainPassage(title, 0), ...blocks.flatMap(passagesOf)]);
  indexes.set(chapter, index);
  return index;
}

/** Commands are searchable too. Expectations, feedback and solutions are not, because they give answers away. */
function passagesOf(block: PageBlock, part: number): readonly Passage[] {
  if (block.kind === 'prose') return groupLeadIns(block.nodes).map((nodes) => prosePassage(nodes, part));
  if (block.kind === 'background') return block.blocks.flatMap((inner) => passagesOf(inner, part));
  if (block.kind === 'exercise')
    return [plainPassage(`${block.exercise.title}: ${fieldText(block.exercise.question)}`, part)];
  if (block.kind !== 'run') return [];
  const commands = visibleCommandsOf(block.lines).map(({ text }) => text);
  const question = block.prediction === undefined ? [] : [fieldText(block.prediction.ask)];
  return [...question, commands.join('; ')].map((text) => plainPassage(text, part));
}

const fieldText = (markdown: string): string => plainText(parseFragment(markdown));

/** Groups a paragraph with the list after it or, if it ends in a colon, with whatever follows except a heading. */
function groupLeadIns(nodes: readonly ProseNode[]): readonly (readonly ProseNode[])[] {
  const groups: ProseNode[][] = [];
  for (const [i, node] of nodes.entries()) {
    const previous = nodes[i - 1];
    const canContinue = previous?.kind === 'paragraph' && node.kind !== 'heading';
    if (canContinue && (node.kind === 'list' || plainText(previous.content.slice(-1)).endsWith(':')))
      groups.at(-1)?.push(node);
    else groups.push([node]);
  }
  return groups;
}

function plainPassage(text: string, part: number): Passage {
  const words = splitWords(text);
  return {
    part,
    role: 'aside',
    paragraph: text,
    text,
    keywords: keywordsOf(words),
    stems: toPhrase(words),
    bold: [],
  };
}

function prosePassage(nodes: readonly ProseNode[], part: number): Passage {
  const lines = nodes.flatMap(linesOf);
  const bold = descendantsOf(nodes)
    .filter(({ kind }) => kind === 'strong')
    .map((phrase) => toPhrase(splitWords(plainText([phrase]))));
  const paragraph = plainText(nodes.slice(0, 1));
  return { ...plainPassage(lines.join('\n'), part), role: roleOf(nodes, bold.length > 0), paragraph, bold };
}

function roleOf(nodes: readonly ProseNode[], hasBold: boolean): Role {
  const [first] = nodes;
  if (first?.kind === 'quote') return isLessonQuote(first.nodes) ? 'takeaway' : 'aside';
  if (first?.kind === 'heading' || first?.kind === 'code-block') return 'aside';
  if (extractKeySentences(nodes).length > 0) return 'takeaway';
  return hasBold ? 'definition' : 'prose';
}

function linesOf(node: ProseNode): readonly string[] {
  if (node.kind === 'table') return [node.head, ...node.rows].map((row) => row.map(plainText).join(' | '));
  if (node.kind !== 'list') return [plainText([node])];
  const marker = (i: number): string => (node.start === undefined ? '-' : `${node.start + i}.`);
  return node.items.map((item, i) => `${marker(i)} ${plainText(item.nodes)}`);
}

const countMatches = (passage: Passage, keywords: readonly string[]): number =>
  keywords.filter((keyword) => passage.keywords.includes(keyword)).length;

const ROLE_WEIGHT: Readonly<Record<Role, number>> = { takeaway: 4, definition: 2.5, prose: 1, aside: 0.05 };
const DEPENDENT_WEIGHT = 0.4;
/** Text that refers back to an example, or sets up the next. */
const DEPENDENT = /^(This|That|These|Those|It|They|Here|Now|So|Suppose)\b|[:?]$/;

/** The passage to show alone: a definition or takeaway, unless another has far more of the keywords. */
export function choosePassage(passages: readonly Passage[], keywords: readonly string[]): Passage | undefined {
  const scored = passages.map((passage) => {
    const matches = countMatches(passage, keywords);
    const weight = ROLE_WEIGHT[passage.role] * (DEPENDENT.test(passage.text) ? DEPENDENT_WEIGHT : 1);
    // The added half lets the weights rank passages that have none of the keywords.
    return { passage, score: (matches + 0.5) * weight };
  });
  return scored.sort((a, b) => b.score - a.score)[0]?.passage;
}
