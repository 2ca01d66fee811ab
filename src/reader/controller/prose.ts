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
const MAX_BRIEF_WORDS = 8;
/** A longer line is never only looked up. */
const MAX_QUESTION_LENGTH = 125;
/** As in "quorum?" or "read repair?". */
const MAX_TERM_WORDS = 2;

const QUESTION_MARK = /\?[?!]*$/;
const HELPER_VERB = '(is|are|was|were|am|do|does|did|can|could|should|will|would|has|have|must)';
const opening = (...phrases: readonly string[]): RegExp => new RegExp(`^(${phrases.join('|')})\\b`, 'i');

/** With a question mark, these make a question even if it is not brief. */
const QUESTION_WORD = opening('what|why|how|where|who|which', '(can|do|does|did|should|am|is|are)(?! it\\b)');
/** These ask for an explanation, as does a term with a question mark. */
const DEFINITION_REQUEST = opening(
  "what('s| is| are)(?!.*(:| (is|if|when|while|during|your?)\\b))",
  'what .* mean',
  '(please |\\w+ you )?(define|explain(?! to| that)|tell me (about|what|why|how))',
  'i do(n.?t| not) (understand|get|know wh\\w+)',
);
/** These make a brief question, even without a question mark. */
const QUESTION_PHRASE = opening(
  `(what|why|how|where|when|who)('s| to| ${HELPER_VERB})(?!.*(:| is\\b))`,
  'how (many|much|long)',
  `${HELPER_VERB} i`,
);
/** These may also open an answer: "What matters is the quorum", "Could you send Ben to the hall". */
const LIKELY_QUESTION = opening(
  '(what|why|how|who|which)(?! i | we )',
  `(when|where) ${HELPER_VERB}`,
  `is|are|does|${HELPER_VERB} (i|you|we)`,
);
/** These only open like a question. */
const STATEMENT = opening('(please )?do(n.?t| not)', 'when|where');
/** A question mark after these only says that the reader is unsure. */
const TENTATIVE = opening('is it (the|an?|that|because)');

/** If the exercise `asksForQuestion`, only a request for a definition is looked up. */
export function classifyProse(line: string, asksForQuestion: boolean = false): ProseKind {
  const sentences = line.split(/(?<=[.!?])(?<!\b(?:vs|e\.g|i\.e)\.)\s+/i);
  const kinds = sentences.map(classifySentence);
  if (line.length <= MAX_QUESTION_LENGTH && kinds.every((kind) => kind === 'question'))
    return asksForQuestion && !sentences.every(asksForDefinition) ? 'doubtful' : 'question';
  // A question between two statements is rhetorical.
  return kinds[0] === 'statement' && kinds.at(-1) === 'statement' ? 'statement' : 'doubtful';
}

const countWords = (sentence: string): number => sentence.split(/\s+/).length;

function asksForDefinition(sentence: string): boolean {
  if (countWords(sentence) <= MAX_TERM_WORDS && QUESTION_MARK.test(sentence)) return true;
  return countWords(sentence) <= MAX_BRIEF_WORDS && DEFINITION_REQUEST.test(sentence);
}

function classifySentence(sentence: string): ProseKind {
  const isBrief = countWords(sentence) <= MAX_BRIEF_WORDS;
  if (asksForDefinition(sentence) || (isBrief && QUESTION_PHRASE.test(sentence))) return 'question';

  if (QUESTION_MARK.test(sentence)) {
    if (TENTATIVE.test(sentence)) return 'doubtful';
    return QUESTION_WORD.test(sentence) || (isBrief && /^is it /i.test(sentence)) ? 'question' : 'doubtful';
  }

  if (LIKELY_QUESTION.test(sentence) || DEFINITION_REQUEST.test(sentence)) return 'doubtful';
  const hasFullStop = /[.!]$/.test(sentence);
  return hasFullStop || STATEMENT.test(sentence) || !asksSomething(sentence) ? 'statement' : 'doubtful';
}
