import { isProblem, type SourceSpan } from '../../core/problem.ts';
import { describePartitionBehaviour, type GlossaryEntry } from '../../glossary/entry.ts';
import { standardGlossary } from '../../glossary/glossary.ts';
import type { Statement } from '../../lang/statement.ts';
import { type Command, synchronousCommand } from '../../session/command.ts';
import { type Block, type Line, styled, textBlock } from '../../view/block.ts';

export interface HelpTopic {
  readonly name: string;
  readonly at: SourceSpan;
}

/** The verb at the start of a command. It ends at a space or an operator. */
const LEADING_VERB = /^\s*[^\s@|=]+/;

/** Everything after the verb as one phrase, so that `R + W > N` and `acks=all` need no quotes. */
export function parseHelpTopic({ text: source, verbAt, place, client }: Statement): HelpTopic | null {
  const withoutClient = client === undefined ? source : source.slice(source.indexOf(':') + 1);
  const phrase = withoutClient.replace(LEADING_VERB, '').trim();
  if (phrase === '') return null;

  const unquoted = phrase.replace(/^"(.*)"$/, '$1');
  const from = Math.max(verbAt.to, place.to - phrase.length);
  return { name: unquoted, at: { ...place, from } };
}

const LABEL_WIDTH = 12;

/**
 * Renders a glossary entry. `learn` is the command to suggest for opening the book section on the
 * term.
 */
export function renderGlossaryEntry(entry: GlossaryEntry, learn: string = 'cap-tutor learn'): readonly Block[] {
  const { term, aliases = [], definition, section, background, see = [] } = entry;
  const row = (label: string, ...content: Line): Line => [styled(label.padEnd(LABEL_WIDTH), 'dim'), ...content];
  const place = `${section.includes('.') ? 'section' : 'chapter'} ${section}`;
  const details = [
    ...(aliases.length === 0 ? [] : [row('also called', aliases.join(', '))]),
    row(background ? 'background' : 'taught in', `${place} (`, styled(`${learn} ${section}`, 'command'), ')'),
    ...(see.length === 0 ? [] : [row('see also', see.join(', '))]),
  ];
  const inPartition = describePartitionBehaviour(entry);
  const paragraphs = inPartition === undefined ? [[definition]] : [[definition], [inPartition]];
  return [
    { kind: 'text', lines: [[styled(term, 'heading')], ...paragraphs], hangingIndent: 0 },
    { kind: 'text', lines: details, hangingIndent: LABEL_WIDTH },
    ...renderExample(entry),
  ];
}

export function renderExample({ example = [] }: GlossaryEntry): readonly Block[] {
  const commands = example.filter((line) => !line.startsWith('expect ')).map((line) => `  ${line}`);
  return commands.length === 0
    ? []
    : [textBlock([styled('example', 'dim')], ...commands.map((line) => [styled(line, 'command')]))];
}

/** Every term, in one paragraph per initial letter. */
export function renderGlossaryIndex(entries: readonly GlossaryEntry[]): readonly Block[] {
  const groups = new Map<string, readonly string[]>();
  for (const { term } of entries) {
    const initial = term.charAt(0).toUpperCase();
    groups.set(initial, [...(groups.get(initial) ?? []), term]);
  }
  return [
    {
      kind: 'text',
      hangingIndent: 3,
      lines: [...groups].map(([initial, terms]) => [styled(initial, 'heading'), `  ${terms.join(', ')}`]),
    },
    textBlock([`${entries.length} terms. For a definition, add the term: `, styled('glossary split brain', 'command')]),
  ];
}

export const glossaryCommand: Command<HelpTopic | null> = {
  verb: 'glossary',
  usage: ['glossary quorum', 'glossary split brain', 'glossary'],
  help: 'define a term, or list all terms',
  example: 'glossary quorum',
  group: 'session',
  changes: 'view',
  isReference: true,
  parse: parseHelpTopic,
  run: synchronousCommand((_, topic: HelpTopic | null) => {
    if (topic === null) return { blocks: renderGlossaryIndex(standardGlossary().entries) };
    const entry = standardGlossary().define(topic.name, topic.at);
    return isProblem(entry) ? entry : { blocks: renderGlossaryEntry(entry) };
  }),
};
