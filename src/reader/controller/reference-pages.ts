import { paragraphOf, textOf } from '../../book/markdown/model.ts';
import { chapterProgress } from '../../book/progress.ts';
import {
  CLOSEST_SECTIONS,
  type Definitions,
  definitionsAskedFor,
  describeUnclear,
  isUnexplained,
  offerSearch,
  type ReferenceRequest,
  renderDefinitions,
  renderGuidance,
} from '../../commands/prompt/interpret.ts';
import { isProblem } from '../../core/problem.ts';
import { clipInput } from '../../core/text.ts';
import type { GlossaryEntry } from '../../glossary/entry.ts';
import { MISSING_QUERY } from '../../lang/book-commands.ts';
import { type Block, styled, textBlock } from '../../view/block.ts';
import { describeProgress } from '../progress/overview.ts';
import { buildCheatSheet, listSources } from '../reference/back-matter.ts';
import { bookGlossary, isTaughtIn } from '../reference/glossary.ts';
import { searchBook } from '../reference/search.ts';
import { describeActions } from '../wording/guidance.ts';
import { describeLessonHelp } from '../wording/lesson-help.ts';
import type { BookState, CommandLogEntry, ProsePage } from './book-state.ts';
import { currentChapter } from './book-state.ts';
import { appendToLinkLog, appendToLog } from './command-log.ts';
import { withoutHiddenText, withoutUnaskedText } from './disclosure.ts';

// Opens the reference pages: glossary, search results, takeaways, sources and progress.

const showPage = (state: BookState, content: ProsePage | readonly Block[], isNumbered: boolean = false): BookState => ({
  ...state,
  overlay: {
    kind: 'page',
    content,
    isNumbered,
    scrollOffset: 0,
    ...(state.overlay === undefined ? {} : { parent: state.overlay }),
  },
});

function showDefinitions(state: BookState, definitions: Definitions): BookState {
  const isInThisBook = definitions.entries.every((entry) => isTaughtIn(state.chapters, entry));
  return showPage(state, renderDefinitions(definitions, isInThisBook ? 'learn' : undefined));
}

export const showGlossaryEntry = (state: BookState, entry: GlossaryEntry): BookState =>
  showDefinitions(state, { kind: 'define', entries: [entry] });

/** Closes a sandbox that was opened only for a line that turned out to be no command. */
function closeUnusedSandbox(state: BookState): BookState {
  const { sandbox, ...panel } = state.panel;
  return sandbox !== undefined && panel.log.length === 0 ? { ...state, panel: { ...panel, open: false } } : state;
}

/** Answers a line that was no command. Only a definition or a list of sections covers the page. */
export function showReference(state: BookState, request: ReferenceRequest, line: string): BookState {
  if (request.kind === 'define') return showDefinitions(closeUnusedSandbox(state), request);
  if (request.kind === 'search')
    return { ...showClosestSections(state, request.query), notice: request.note ?? state.notice };
  const lead = request.kind === 'unclear' ? [describeUnclear(request)] : [];
  const isInBook = state.link === undefined && state.presentation === undefined;
  if (isInBook && request.kind === 'unclear' && isUnexplained(request)) lead.push(...offerSearch(line));
  const reply =
    request.kind === 'lesson-help' && state.link === undefined
      ? describeLessonHelp(state)
      : { blocks: renderGuidance([...lead, ...describeActions(state)]) };
  const entry: CommandLogEntry = { command: clipInput(line), ...reply, isHelp: true };
  return state.link === undefined
    ? appendToLog(state, entry)
    : appendToLinkLog(state, { type: 'output', target: state.link.target, entry });
}

function showClosestSections(state: BookState, query: string): BookState {
  const closest = searchBook(state.chapters, query).slice(0, CLOSEST_SECTIONS);
  if (closest.length === 0)
    return showReference(state, { kind: 'unclear', reason: 'No section of the book matches that.' }, query);
  const hits = withoutUnaskedText(state, closest);
  return { ...closeUnusedSandbox(state), overlay: { kind: 'search', query, hits, selected: 0 } };
}

export function showGlossary(state: BookState, term: string): BookState {
  if (term === '') return { ...state, overlay: { kind: 'glossary', selected: 0 } };
  const glossary = bookGlossary(state.chapters);
  const entry = glossary.lookUp(term) ?? definitionsAskedFor(term, glossary)?.entries[0] ?? glossary.define(term);
  return isProblem(entry)
    ? showPage(state, [textBlock([styled('✗ ', 'error'), entry.what], ['  ', entry.remedy ?? ''])])
    : showGlossaryEntry(state, entry);
}

export function showSearch(state: BookState, query: string): BookState {
  if (query === '') return { ...state, notice: MISSING_QUERY };
  const hits = withoutHiddenText(state, searchBook(state.chapters, query));
  if (hits.length > 0) return { ...state, overlay: { kind: 'search', query, hits, selected: 0 } };
  const [suggestion] = bookGlossary(state.chapters).suggest(query);
  return {
    ...state,
    notice: `No match for "${clipInput(query)}".${suggestion === undefined ? '' : ` Try: glossary ${suggestion}`}`,
  };
}

/** Unread chapters are left out, because their takeaways would answer their questions. */
export function showTakeaways(state: BookState): BookState {
  const read = state.chapters.filter(
    ({ slug }, i) => i <= state.chapter || chapterProgress(state.progress, slug).exercises.size > 0,
  );
  return showPage(state, { title: 'Takeaways', nodes: buildCheatSheet(read) }, true);
}

export function showSources(state: BookState): BookState {
  const sources = listSources(currentChapter(state));
  const nodes = sources.length > 0 ? sources : [paragraphOf(textOf('This chapter lists no sources.'))];
  const isNumbered = nodes.some((node) => node.kind === 'list' && node.start !== undefined);
  return showPage(state, { title: 'Sources', nodes }, isNumbered);
}

export const showProgress = (state: BookState): BookState => ({
  ...state,
  overlay: { kind: 'page', title: 'Progress', content: describeProgress(state), isNumbered: true, scrollOffset: 0 },
});
