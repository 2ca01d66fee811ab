import { asksSomething } from '../../commands/prompt/interpret.ts';

/**
 * What a line of English is, where a written answer is expected:
 *
 *     statement   When a node fails, writes stop           It is the answer.
 *     question    When does a partition heal?              It is looked up, and must not reveal the model answer.
 *     doubtful    Please stop selling. Can Ben wait?       It is kept as a draft, for the reader to submit.
 */
export type ProseKind = 'statement' | 'question' | 'doubtful';

/** A longer sentence is too costly to type again, so it is a question only in the plainest form. */
const MAX_BRIEF_WORDS = 12;
/** A longer line is never only looked up. */
const MAX_QUESTION_LENGTH = 125;
/** As in "quorum?" or "read repair?". */
const MAX_TERM_WORDS = 2;

const HELPER_VERB = '(is|are|was|were|am|do|does|did|can|could|should|will|would|has|have|must)';
const opening = (...phrases: readonly string[]): RegExp => new RegExp(`^(${phrases.join('|')})\\b`, 'i');

/** With a question mark, these make a question even if it is not brief. */
const QUESTION_WORD = opening('what|why|how|where|who|which', '(can|do|does|did|should|am|is|are)(?! it\\b)');
/** These make a question without a question mark. */
const QUESTION_PHRASE = opening(
  `(what|why|how|where|when|who|which)('s| to| ${HELPER_VERB})`,
  `${HELPER_VERB} (i|you|we)`,
  '(please |\\w+ you )?(define|explain(?! to| that)|tell me)',
  'i do(n.?t| not) (understand|get|know wh\\w+)',
);
/** Without final punctuation, these do too. With it, they may open a statement: "What matters is the quorum." */
const LIKELY_QUESTION = opening('(what|why|how|who|which)(?! i | we )', 'is|are|does');
/** These only open like a question. */
const STATEMENT = opening('(please )?do(n.?t| not)', 'when|where');
/** A question mark after these only says that the reader is unsure. */
const TENTATIVE = opening('is it (the|an?|that|because)');

export function classifyProse(line: string): ProseKind {
  const kinds = line.split(/(?<=[.!?])(?<!\b(?:vs|e\.g|i\.e)\.)\s+/i).map(classifySentence);
  if (line.length <= MAX_QUESTION_LENGTH && kinds.every((kind) => kind === 'question')) return 'question';
  // A question between two statements is rhetorical.
  return kinds[0] === 'statement' && kinds.at(-1) === 'statement' ? 'statement' : 'doubtful';
}

function classifySentence(sentence: string): ProseKind {
  const wordCount = sentence.split(/\s+/).length;
  const isBrief = wordCount <= MAX_BRIEF_WORDS;

  const unmarked = sentence.replace(/\?[?!]*$/, '');
  if (unmarked !== sentence) {
    if (TENTATIVE.test(sentence)) return 'doubtful';
    const hasAskingClause = wordCount <= MAX_TERM_WORDS || unmarked.split(/[,:] /).some(asksSomething);
    return QUESTION_WORD.test(sentence) || (isBrief && hasAskingClause) ? 'question' : 'doubtful';
  }

  if (QUESTION_PHRASE.test(sentence)) return isBrief ? 'question' : 'doubtful';
  const hasFullStop = /[.!]$/.test(sentence);
  if (LIKELY_QUESTION.test(sentence)) return isBrief && !hasFullStop ? 'question' : 'doubtful';
  return hasFullStop || STATEMENT.test(sentence) || !asksSomething(sentence) ? 'statement' : 'doubtful';
}
