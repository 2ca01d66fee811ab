import { hintsOf } from '../../book/exercises/hints.ts';
import { descendantsOf, type ProseNode, plainText } from '../../book/markdown/model.ts';
import type { Section } from '../../book/types.ts';
import { renderGuidance } from '../../commands/prompt/interpret.ts';
import { capitalize } from '../../core/text.ts';
import type { GlossaryEntry } from '../../glossary/entry.ts';
import { termAndAliases } from '../../glossary/glossary.ts';
import { systems } from '../../systems/index.ts';
import { styled, textBlock } from '../../view/block.ts';
import { type BookState, type CommandLogEntry, currentChapter, practiceRoundOf } from '../controller/book-state.ts';
import { openQuestionOf } from '../controller/disclosure.ts';
import { teachingSection } from '../practice/skills.ts';
import { contentSectionsOf } from '../reference/back-matter.ts';
import { bookGlossary, isTaughtIn } from '../reference/glossary.ts';
import { currentInteractivePart, revealedParts } from '../state/reader-state.ts';
import { describeActions } from './guidance.ts';

const MAX_TERMS = 3;

/** What the page shows so far. `text` includes its title and its question. */
interface Page {
  readonly prose: readonly ProseNode[];
  readonly text: string;
}

/**
 * Help for a reader who is stuck. An open question is a prediction (of kind `run`) or an exercise. The help is:
 *
 * - at a prediction with hints: how to answer, and the next hint;
 * - at a prediction without hints: a line that says so, what the reader can do, and the page's terms;
 * - anywhere else: what the reader can do, and the page's terms.
 *
 * At a practice question it also names the section that teaches the skill, and omits the line about having no hint.
 */
export function describeLessonHelp(state: BookState): Pick<CommandLogEntry, 'blocks' | 'remark'> {
  const question = openQuestionOf(state);
  const hints = question?.kind === 'run' ? hintsOf(question.prediction) : [];
  // A hint that was given is in the panel's log, as a remark. Once all are given, the last one repeats.
  const hint = hints.find((text) => !state.panel.log.some(({ remark }) => remark === text)) ?? hints.at(-1);
  const actions = describeActions(state);
  const prose = revealedParts(state.reading).flatMap((part) => (part.kind === 'text' ? part.nodes : []));
  const asked = question?.kind === 'run' ? question.prediction?.ask : question?.exercise.question;
  const page = { prose, text: [state.reading.scenes[state.reading.scene]?.title, asked, plainText(prose)].join(' ') };
  // The sections that lead up to this page, whether or not they were read. The latest comes first.
  const passed = sectionsUpToPage(state);
  const isPredicting = question?.kind === 'run' && state.activity.kind !== 'practice';
  const terms = findTerms(state, passed, page, isPredicting);

  const whereToLearn =
    state.activity.kind === 'practice' && question !== undefined
      ? [`\`learn\` opens ${passed[0]?.number}, which teaches this.`]
      : [];
  // At a prediction, the first row of `describeActions` says how to answer.
  if (hint !== undefined) return { blocks: renderGuidance([...actions.slice(0, 1), ...whereToLearn]), remark: hint };

  const definitions = terms.map(({ term, definition }) => textBlock([styled(term, 'strong'), `: ${definition}`]));
  const lead = question?.kind === 'run' && whereToLearn.length === 0 ? ['This question has no hint.'] : whereToLearn;
  return { blocks: [...renderGuidance([...lead, ...actions]), ...definitions] };
}

/**
 * The sections from the start of the book to the page's own, the latest first. In practice, that is the section that
 * teaches the skill, and otherwise the one with the scene's number. A level's number, such as `Level 3`, matches none.
 */
function sectionsUpToPage(state: BookState): readonly Section[] {
  const { chapters, reading } = state;
  const skill = practiceRoundOf(state)?.current?.request.skill;
  const sections = chapters.slice(0, (skill?.chapter ?? state.chapter) + 1).flatMap(contentSectionsOf);
  const number = skill === undefined ? reading.scenes[reading.scene]?.number : teachingSection(chapters, skill).number;
  // `own` differs from `number` at a repeated question, where it is the section that first asked it. If both match a
  // section, the later one wins: a question from 4.1 that is repeated at the end of 4.5 gives the sections up to 4.5.
  const own =
    currentInteractivePart(reading)?.repeats?.section ??
    currentChapter(state).sections.find((section) => section.number === number);
  return sections
    .slice(0, sections.findLastIndex((section) => section === own || section.number === number) + 1)
    .reverse();
}

/** The terms that the page uses, the most recently taught first. `passed` is the result of `sectionsUpToPage`. */
function findTerms(
  state: BookState,
  passed: readonly Section[],
  { prose, text }: Page,
  isPredicting: boolean,
): readonly GlossaryEntry[] {
  const glossary = bookGlossary(state.chapters);
  const bold = descendantsOf(prose).flatMap((node) =>
    node.kind === 'strong' ? (glossary.lookUp(plainText([node])) ?? []) : [],
  );
  // How many sections ago a term was taught: 0 in this one, and `passed.length` if it has not been.
  const age = (entry: GlossaryEntry): number => {
    const index = isTaughtIn(state.chapters, entry) ? passed.findIndex(({ number }) => number === entry.section) : -1;
    return index < 0 ? passed.length : index;
  };
  const isHelpful = (entry: GlossaryEntry): boolean => {
    if (bold.includes(entry)) return true;
    // A term that this section defines below its question may name the answer.
    if (isPredicting && age(entry) === 0) return false;
    // The level ANY is not the word "any", and a word that has not been taught has its everyday meaning.
    const isOnPage = (name: string): boolean => [name, capitalize(name)].some((form) => text.includes(form));
    const isTaught = age(entry) < passed.length;
    const isOwnChapter = Number.parseInt(entry.section, 10) === Number.parseInt(passed[0]?.number ?? '', 10);
    const applies = (name: string): boolean => isOwnChapter || !abbreviatesOtherSystem(entry, name, text);
    const looksTechnical = (name: string): boolean => /[ A-Z]/.test(name);
    return termAndAliases(entry).some((name) => isOnPage(name) && applies(name) && (isTaught || looksTechnical(name)));
  };
  return [...new Set(glossary.mentionedIn(text))]
    .filter(isHelpful)
    .sort((a, b) => age(a) - age(b))
    .slice(0, MAX_TERMS);
}

/** True for "worker", which is short for Kubernetes' "worker node", if `text` does not name Kubernetes. */
function abbreviatesOtherSystem({ term, definition }: GlossaryEntry, name: string, text: string): boolean {
  const [firstSentence] = definition.split('. ');
  const [owner, other] = systems.filter(({ title }) => `${term} ${firstSentence}`.includes(title));
  const isShortened = name !== term && term.split(' ').includes(name);
  return isShortened && owner !== undefined && other === undefined && !text.includes(owner.title);
}
