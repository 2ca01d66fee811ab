import { isProblem, type Problem } from '../../../core/problem.ts';
import { ROW_NAME, simplifyTypography, WORD } from '../../../core/sheet-shape.ts';
import { isComment } from '../../syntax/clean-pasted-text.ts';
import { HistoryProblem } from '../../syntax/cursor.ts';

// A sheet is a history as courses write it, with one row per client:
//
//     initially x=0
//     P1: |--W(x)1--|
//     P2:      |--R(x)0--|
//
// A line is a sequence of items, with gaps between them. An item is a client's name, an operation, the initial values
// or a time axis (`time ->`). chapters/reference/histories.md has the grammar.

const MAX_OPERATIONS = 40;
const MAX_LINE_LENGTH = 2000;

/** A case-insensitive pattern that matches only at its `lastIndex`. */
const sticky = (source: string): RegExp => new RegExp(source, 'iuy');
/** `index` is a client's number, as in `W1(x)a`. */
const VERB = String.raw`(?<verb>write|read|put|get|w|r)_?(?<index>\d*)`;
const KEY = String.raw`(?<key>(?![\d_])${WORD}+)`;
/** The key of a sheet that names none. No sheet can spell it. */
export const NO_KEY = '(register)';
const NUMBER = String.raw`[-+]?\d+(?:\.\d+)?`;
const LITERAL = `(?:${NUMBER}|${WORD}+|⊥)`;
/** A number may touch the next operation. Otherwise the lookahead keeps the next operation or name from becoming a missing value. */
const VALUE = String.raw`(?<quote>"?)(?<value>${NUMBER}(?=[wr]\()|(?:${LITERAL}|\?)(?!${WORD}|\(|\.\d|"? ?:))\k<quote>`;
const OPERATIONS = [
  // `w(x,1)` or `w(x=1)`.
  String.raw`${VERB}\( *${KEY} *[,=] *${VALUE} *\)`,
  // `W(x)1`, `W(x) 1`, `r(x)=1` or `r(x)->1`. In `r(x)->Wy1`, `Wy1` is not taken as the value.
  String.raw`${VERB}\(${KEY}\)(?: *(?:[-─=]>|[=:→]) *(?![wr][a-z]\d)| (?=[-+]?\d))?${VALUE}`,
  // `Wx1`.
  String.raw`(?<verb>[wr])(?<key>[a-z])(?<value>${NUMBER}|\?)(?![\w(]|\.\d)`,
  // `W(1)`, without a key.
  String.raw`${VERB}\( *(?<value>${NUMBER}) *\)(?![\d=])`,
].map(sticky);
/** The refusal of a schedule such as `R1(x) W2(x)`, and its remedy. */
export const NO_TRANSACTIONS = [
  'a sheet has no transactions, only single reads and writes with their values, such as W(x)1',
  'to try a schedule, type it: use rdbms; t1: begin; t1: read x; t1: set x 1; t1: commit; check serializable',
] as const;
/** Why text is no operation. The first pattern that matches applies. */
const MISTAKES: readonly (readonly [pattern: RegExp, what: string, remedy: string])[] = [
  [sticky(String.raw`${VERB}\([^()]*(?:\(|$)`), 'this bracket is not closed', 'write W(x)1 or W(x,1)'],
  [
    sticky(String.raw`${VERB}\( *[\d)"]`),
    'this operation needs a key that starts with a letter',
    'write W(x)1, or W(1) and R(1) for one register',
  ],
  // `R1(x)`, `C1` or `commit`.
  [
    sticky(String.raw`[rw]_?\d+[([][^(),=]*[)\]](?=[\s;,]|$)|(?:[ca]_?\d+|begin|commit|abort)(?=[\s;,]|$)`),
    ...NO_TRANSACTIONS,
  ],
  [
    sticky(String.raw`${VERB}\([^(),=]*\)(?=[\s;,|]|--|$)`),
    'this operation needs a key and, right after it, a value',
    'write W(x)1, or R(x)nil for no value; without keys, every value must be a number',
  ],
  [
    sticky(String.raw`${VERB}\(`),
    'a key must be one word, and a value one word or number',
    'for example W(x)a or W(x,-1.5)',
  ],
  [
    sticky(`${VERB} `),
    'this operation needs brackets right after its name',
    'write W(x)1, or W(x)1[start,end] with times',
  ],
  [sticky(String.raw`[wr]_?[a-z]\d*\(`), 'the key goes in the brackets', 'write W(x)1 and R(x)1, or Wx1 and Rx1'],
  [sticky(String.raw`\w+\(`), 'a sheet has only reads and writes', 'use W and R, or write the history as JSON Lines'],
  [sticky(String.raw`[@[] *-?\d`), 'times must be two whole numbers of up to six digits', 'write W(x)1[start,end]'],
  [sticky(String.raw`(?<=\d,)\d`), 'a comma ends a value', 'write a decimal point, as in W(x)1.5'],
  [sticky('[^():;|]+:'), 'a name must be one word', 'use letters, digits and _, or put # before a remark'],
];
const NAME = sticky(ROW_NAME);
/** Spaces, punctuation, arrows and a `# remark`. */
const GAP = sticky(String.raw`(?:[\s,;·.…→]|[-─]+>?|# .*)*`);
/** The ends of a bar: `|--` and `--|`, `[--` and `--]`, or `├─` and `─┤`. */
const BAR_START = sticky('(?:[|[][-─]|├)[-─ ]*');
const BAR_END = sticky(String.raw`[-─ ]*[|┤\]]`);
/** `[1,4]` or `[1-4]`. */
const INTERVAL = sticky(String.raw` ?\[(\d{1,6}) *[,-] *(\d{1,6})\]`);
const TIME_AXIS = sticky('time:? *(?:[-─]+[>►▶]|→)');
/** `initially 0` or `initially x=0, y=5`. */
const INITIAL_VALUES = sticky(
  `initial(?:ly)?:? +(${WORD}+ *= *${LITERAL}(?:, *${WORD}+ *= *${LITERAL})*|${LITERAL}) *(?=[;#]|$)`,
);
export const NIL = /^(?:nil|null|none|⊥)$/i;
/** Courses use these names for times, transactions and replicas too. */
const UNCLEAR_NAME = /^(?:init|initial(?:ly)?|[tl]\d+)$/i;
/** In a transaction schedule, `c1` is a commit and `a1` an abort. */
const END_OF_TRANSACTION = /^[ca]\d+$/i;

type Refuse = (what: string, remedy: string) => Problem;

export interface SheetOperation {
  readonly client: string;
  readonly effect: 'read' | 'write';
  readonly key: string;
  readonly value: string | null;
  readonly timing: 'bars' | 'intervals' | 'none';
  /** Its interval if it has one, and otherwise its columns. */
  readonly start: number;
  readonly end: number;
  readonly line: number;
  /** The text of its line. */
  readonly row: string;
  /** Makes an error that points at it. */
  readonly refuse: Refuse;
}

/** Collects the operations and declarations of a sheet, line by line. */
export class RowReader {
  readonly operations: SheetOperation[] = [];
  readonly notes = new Set<string>();
  /** The names of the rows so far, in lower case. */
  readonly names = new Set<string>();
  hasTimeAxis = false;
  /** The text after `initially`. */
  initialValues: string | undefined;
  private readonly file: string;
  /** The current line, its number, the position in it, and the client whose row is being read. */
  private text = '';
  private line = 0;
  private at = 0;
  private name: string | undefined;

  constructor(file: string) {
    this.file = file;
  }

  readLine(written: string): Problem | undefined {
    const source = written.normalize('NFC');
    this.line++;
    if (isComment(source.trimStart())) return undefined;
    this.text = simplifyTypography(source);
    this.at = 0;
    this.name = undefined;
    const { line, file } = this;
    const refuseAt = (from: number): Refuse => {
      return (what, remedy) => new HistoryProblem(what, remedy, { from, to: from + 1, line, file }, source);
    };
    if (source.length > MAX_LINE_LENGTH)
      return refuseAt(0)('this line is too long for a sheet', 'write a long history as JSON Lines');
    for (this.take(GAP); this.at < this.text.length; this.take(GAP)) {
      const problem = this.readItem(refuseAt(this.at));
      if (problem !== undefined) return problem;
    }
    return undefined;
  }

  /** Consumes the pattern if it matches at the current position. */
  private take(pattern: RegExp): RegExpExecArray | undefined {
    pattern.lastIndex = this.at;
    const found = pattern.exec(this.text) ?? undefined;
    this.at += found?.[0].length ?? 0;
    return found;
  }

  private readItem(refuse: Refuse): Problem | undefined {
    if (this.take(TIME_AXIS) !== undefined) {
      this.hasTimeAxis = true;
      return undefined;
    }
    const initialValues = this.take(INITIAL_VALUES)?.[1];
    if (initialValues !== undefined) {
      if (this.initialValues !== undefined)
        return refuse('the initial values are given twice', 'write initially x=0, y=0');
      this.initialValues = initialValues;
      return undefined;
    }
    const name = this.take(NAME)?.[1];
    return name === undefined ? this.readOperation(refuse) : this.startRow(name, refuse);
  }

  private startRow(name: string, refuse: Refuse): Problem | undefined {
    if (UNCLEAR_NAME.test(name))
      return refuse(
        `${name} may be a time, a transaction or a replica`,
        'name clients P1, P2; for starting values write initially x=0',
      );
    if (this.names.has(name.toLowerCase()))
      return refuse(`${name} has two rows`, 'give one history, with one row for each client');
    this.names.add(name.toLowerCase());
    this.name = name;
    return undefined;
  }

  private readOperation(refuse: Refuse): Problem | undefined {
    const from = this.at;
    const hasBar = this.take(BAR_START) !== undefined;
    const groups = this.takeOperation();
    if (groups === undefined) return this.explainMistake(refuse);
    if (hasBar && this.take(BAR_END) === undefined) return refuse('this bar is not closed', 'end it with |');

    const { verb, index = '', key = NO_KEY, value } = groups;
    const effect = /^[wp]/i.test(verb) ? 'write' : 'read';
    if (value === '?') return refuse('? is not a value', 'check each possible value in turn');
    if (effect === 'write' && /^(?:ok|ack|done)$/i.test(value))
      return refuse(
        `${value} may be the reply to this write, rather than its value`,
        'give the value that it writes, as in W(x)1',
      );
    if (index !== '' && END_OF_TRANSACTION.test(value))
      return refuse(`${value} may end a transaction, and a sheet has no transactions`, 'if it is a value, rename it');

    const client = this.findClient(index, hasBar, refuse);
    if (isProblem(client)) return client;
    const { timing, start, end } = this.readTiming(from, hasBar);
    const { line, text: row } = this;
    return this.add({
      client,
      effect,
      key,
      value: NIL.test(value) ? null : value,
      timing,
      start,
      end,
      line,
      row,
      refuse,
    });
  }

  /** Consumes an operation in any notation, and returns the named groups of its pattern. */
  private takeOperation(): RegExpExecArray['groups'] {
    for (const pattern of OPERATIONS) {
      const found = this.take(pattern);
      if (found !== undefined) return found.groups;
    }
    return undefined;
  }

  private explainMistake(refuse: Refuse): Problem {
    for (const [pattern, what, remedy] of MISTAKES) {
      if (this.take(pattern) !== undefined) return refuse(what, remedy);
    }
    return refuse(
      'expected a read or write with its value',
      'give each client a row, as in P1: W(x)1 R(y)0 or P1: |--Wx1--|; put # before a remark',
    );
  }

  /** The timing of the operation that began in column `from` and has just been read. Consumes its interval, if any. */
  private readTiming(from: number, hasBar: boolean): Pick<SheetOperation, 'timing' | 'start' | 'end'> {
    const interval = hasBar ? undefined : this.take(INTERVAL);
    if (interval !== undefined) return { timing: 'intervals', start: Number(interval[1]), end: Number(interval[2]) };
    return { timing: hasBar ? 'bars' : 'none', start: from, end: this.at - 1 };
  }

  /** `index` is the subscript in `W1(x)a`, if there is one. */
  private findClient(index: string, hasBar: boolean, refuse: Refuse): string | Problem {
    const { name, line } = this;
    if (name !== undefined) {
      const isOwn = index === '' || /\d+$/.exec(name)?.[0] === index;
      return isOwn
        ? name
        : refuse(`this operation of client ${index} is in the row of ${name}`, 'move it, or remove its number');
    }
    // A row without a name may be the rest of a wrapped row, or the start of a second history.
    const previous = this.operations.at(-1);
    const followsGap = previous !== undefined && previous.line < line - 1;
    if (index !== '' && this.names.size === 0) return `P${index}`;
    if (!hasBar || followsGap) return refuse('this row has no name', 'start it with one, as in P2:');
    this.notes.add('each row without a name is a client of its own');
    return `line${line}`;
  }

  private add(operation: SheetOperation): Problem | undefined {
    const { key, start, end, refuse } = operation;
    if (end < start) return refuse('this operation ends before it starts', 'write [start,end]');
    if (this.operations.length === MAX_OPERATIONS)
      return refuse(`a sheet holds at most ${MAX_OPERATIONS} operations`, 'write a long history as JSON Lines');
    if (this.operations.some((other) => (other.key === NO_KEY) !== (key === NO_KEY)))
      return refuse('only some operations have a key', 'give each one a key, as in W(x)1, or none, as in W(1)');
    const twin = this.operations.find((other) => other.key !== key && other.key.toLowerCase() === key.toLowerCase());
    if (twin !== undefined)
      return refuse(`the keys ${twin.key} and ${key} differ only in case`, 'spell them alike, or rename one');
    this.operations.push(operation);
    return undefined;
  }
}
