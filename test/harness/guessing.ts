/** A multiple-choice question as it is shown. `answer` is the text of the correct choice. */
export interface Question {
  readonly id: string;
  readonly choices: readonly string[];
  readonly answer: string;
}

/** Returns the choices among which a guesser picks at random. None means that it has no opinion. */
export type Strategy = (choices: readonly string[]) => readonly string[];

const withLength = (choices: readonly string[], pick: typeof Math.min): readonly string[] =>
  choices.filter(({ length }) => length === pick(...choices.map((choice) => choice.length)));

const matching =
  (pattern: RegExp): Strategy =>
  (choices) =>
    choices.filter((choice) => pattern.test(choice));

const FAILURE =
  /\b(error|fail\w*|time(s|d)? ?out|unknown|refus\w+|reject\w*|unavailable|no (answer|reply)|los[te]\w*|blocks?|hangs?)\b/i;

/** Ways to answer without reading the question. A low score means that the opposite one works. */
export const BLIND_STRATEGIES: Readonly<Record<string, Strategy>> = {
  shortest: (choices) => withLength(choices, Math.min),
  longest: (choices) => withLength(choices, Math.max),
  first: (choices) => choices.slice(0, 1),
  last: (choices) => choices.slice(-1),
  second: (choices) => choices.slice(1, 2),
  middle: (choices) => choices.slice(1, -1),
  'gives a reason': matching(/\b(because|since|so)\b|: /i),
  failure: matching(FAILURE),
  success: (choices) =>
    matching(/\b(ok|succe\w+|acknowledged|accept\w*|works)\b/i)(choices).filter((choice) => !FAILURE.test(choice)),
  negative: matching(/\b(no|not|none|nothing|neither|never|nobody|cannot)\b/i),
  yes: matching(/^yes\b/i),
  both: matching(/\b(both|neither|all)\b/i),
  only: matching(/\b(only|always|every)\b/i),
  'mid-length': (choices) =>
    choices.filter((choice) => ![Math.min, Math.max].some((pick) => withLength(choices, pick).includes(choice))),
};

export interface Score {
  /** The expected number of right answers. */
  readonly right: number;
  /** The same for a random pick. */
  readonly chance: number;
  /** `right - chance` in standard deviations, if every choice is equally likely to be correct. */
  readonly deviation: number;
  /** Of the questions in which the strategy rules out a choice, those that it gets right. */
  readonly hits: readonly Question[];
  readonly misses: readonly Question[];
}

export function scoreStrategy(questions: readonly Question[], strategy: Strategy): Score {
  let [right, chance, variance] = [0, 0, 0];
  const hits: Question[] = [];
  const misses: Question[] = [];
  for (const question of questions) {
    const { choices, answer } = question;
    const preferred = strategy(choices);
    const picks = preferred.length === 0 ? choices : preferred;
    right += picks.includes(answer) ? 1 / picks.length : 0;
    chance += 1 / choices.length;
    variance += (1 / picks.length - 1 / choices.length) / choices.length;
    if (picks.length < choices.length) (picks.includes(answer) ? hits : misses).push(question);
  }
  return { right, chance, deviation: variance === 0 ? 0 : (right - chance) / Math.sqrt(variance), hits, misses };
}
