import { CLOSEST_SECTIONS, type SearchRequest } from '../../commands/prompt/interpret.ts';
import { isProblem } from '../../core/problem.ts';
import { clipInput } from '../../core/text.ts';
import { searchBook } from '../../reader/reference/search.ts';
import { type Block, styled, textBlock } from '../../view/block.ts';
import { loadBookFolder } from '../io/book-folder.ts';

let book: ReturnType<typeof loadBookFolder> | undefined;

export const renderBookSearch = ({ query, note }: SearchRequest): readonly Block[] => [
  ...(note === undefined ? [] : [textBlock([note])]),
  ...renderSections(query),
];

/** The best sections of the built-in book for a query, each with the command that opens it. The first is quoted. */
function renderSections(query: string): readonly Block[] {
  book ??= loadBookFolder(undefined);
  const hits = isProblem(book) ? [] : searchBook(book.chapters, query).slice(0, CLOSEST_SECTIONS);
  if (hits.length === 0)
    return [
      textBlock([
        `The book has no match for "${clipInput(query)}". `,
        styled('help', 'command'),
        ' lists the commands.',
      ]),
    ];
  return [
    textBlock([styled('The closest sections of the book:', 'dim')]),
    ...hits.flatMap(({ number, title, text }, index) => [
      textBlock([styled(`${number} ${title}`, 'heading'), ' (', styled(`cap-tutor learn ${number}`, 'command'), ')']),
      ...(index === 0 ? text.split('\n').map((line) => textBlock([`  ${line}`])) : []),
    ]),
  ];
}
