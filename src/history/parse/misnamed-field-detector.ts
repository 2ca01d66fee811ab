import { clipInput } from '../../core/text.ts';
import { type ByteCursor, decodeUtf8, HistoryProblem } from '../syntax/cursor.ts';
import {
  type FieldName,
  fieldIndicatesFailure,
  isMetadataField,
  mayBeKeyField,
  resemblesField,
} from './field-name-heuristics.ts';
import { KeyFieldDetector } from './key-field-detector.ts';

/** A field that the reader does not use, with the byte range of its value. */
interface ExtraField {
  readonly name: string;
  readonly from: number;
  readonly to: number;
}

/** How one optional field is used across a history. */
interface Usage {
  /** True if any record has the field. */
  present: boolean;
  /** The first record without the field, with the text that lists its unknown fields. */
  absent?: { readonly line: number; readonly ignored: string };
  /**
   * Unknown fields seen in the same record as this field, which therefore cannot be misnamed
   * versions of it.
   */
  readonly companions: Set<string>;
  /**
   * Unknown fields that may be misnamed versions of this field, each with the line of its first
   * use.
   */
  readonly substitutes: Map<string, number>;
}

/** Bounds the memory used on a history whose records all have different field names. */
const MAX_NAMES = 1024;
const MAX_NAMES_IN_MESSAGE = 8;
/** Only this much of an unknown field's value is examined. */
const MAX_VALUE_BYTES = 80;
/** Values that are not the result of a read: nothing, or an acknowledgement such as `true`, `:ok` or `"ok"`. */
const EMPTY_OR_ACKNOWLEDGEMENT = /^(null|nil|true|\Wok"?)$/i;

/**
 * Distinguishes a field that was omitted on purpose from one that was misnamed. An extra field
 * counts as a misnamed one if it could hold the missing information and never appears together with
 * the correct name. The fast path only reads records whose field names have already passed through
 * here.
 *
 * For example, an operation without `return` has an unknown outcome. But `{"call":1,"end":2}` probably did return, so
 * the history is refused with the advice to rename `end`.
 *
 * For each record, the parser calls `beginRecord`, `ignore` for each field that it does not use, and `observe` for the
 * optional fields that matter to that record. `finish` judges the whole history.
 */
export class MisnamedFieldDetector {
  private readonly cursor: ByteCursor;
  private readonly edn: boolean;

  /** The line and the unused fields of the current record. */
  private line = 1;
  private readonly extras: ExtraField[] = [];

  private readonly usage = new Map<FieldName, Usage>();
  /** Caches `resemblesField`, by the name of the unknown field. */
  private readonly resemblances = new Map<string, Partial<Record<FieldName, boolean>>>();
  private readonly keys = new KeyFieldDetector();
  /** The unknown fields of the operations that have no key. */
  private readonly extrasWithoutKey = new Set<string>();
  /** The first unknown field that seems to hold the result of a read whose `value` is empty. */
  private misplacedResult: { readonly name: string; readonly line: number } | undefined;
  /** True if an operation has a result although it has no `return`. */
  resultWithoutReturn = false;

  constructor(cursor: ByteCursor, edn: boolean) {
    this.cursor = cursor;
    this.edn = edn;
  }

  beginRecord(): void {
    if (this.extras.length > 0) this.extras.length = 0;
    this.line = this.cursor.line;
  }

  /** Records an unused field whose value starts at `from` and ends at the cursor. */
  ignore(name: string, from: number): void {
    this.extras.push({ name, from, to: this.cursor.at });
  }

  /** True if the current record has an unused field with this name. */
  has(name: string): boolean {
    return this.extras.some((extra) => extra.name === name);
  }

  /** True if the current record has an unused field whose name is a synonym or misspelling of `field`. */
  hasSimilar(field: FieldName): boolean {
    return this.extras.some(({ name }) => this.resembles(name, field));
  }

  /**
   * True if detecting misnamed fields needs the values of this record's unknown fields, which the
   * fast-path parser skips.
   */
  get needsValues(): boolean {
    return this.hasSimilar('value') || (this.usage.has('key') && this.keys.active);
  }

  /** Formats a field name in the syntax of the input (EDN or JSON). */
  formatName(name: string): string {
    return this.edn ? `:${name}` : `"${name}"`;
  }

  /** Formats a name from the input, which in EDN has its colon already. */
  private quote(name: string): string {
    return this.edn ? clipInput(name) : `"${clipInput(name)}"`;
  }

  /** A suffix for a message that lists the unused fields of the current record. */
  get ignored(): string {
    const names = this.extras.slice(0, MAX_NAMES_IN_MESSAGE).map(({ name }) => this.quote(name));
    return names.length === 0 ? '' : ` (ignored: ${names.join(', ')})`;
  }

  /** Advises how to supply a field that the current record lacks. */
  remedy(field: FieldName, suffix: string = this.alternative(field)): string {
    const name = this.formatName(field);
    const similar = this.extras.find((extra) => this.resembles(extra.name, field));
    return `${similar === undefined ? `add ${name}` : `rename ${this.quote(similar.name)} to ${name}`}${suffix}`;
  }

  /** The end of a remedy, which says how to leave the field empty on purpose. */
  private alternative(field: FieldName): string {
    if (field === 'return') return '; write "return":null if the outcome is unknown';
    return field === 'value' ? `; write ${this.edn ? ':value nil' : '"value":null'} for no value` : '';
  }

  /** True if the current record looks like an operation whose fields are all misnamed. */
  resemblesOperation(): boolean {
    const has = (field: FieldName): boolean => this.hasSimilar(field);
    return (has('f') || has('type')) && (has('process') || has('value') || has('call'));
  }

  /**
   * Records whether the current record has an optional field. `call` is the lower bound of a
   * plausible `return`.
   */
  observe(field: FieldName, present: boolean, call = 0): void {
    let usage = this.usage.get(field);
    if (usage === undefined) {
      usage = { present, companions: new Set(), substitutes: new Map() };
      this.usage.set(field, usage);
    }
    if (field === 'key') this.observeKeyCandidates(present);

    if (present) {
      usage.present = true;
      for (const { name } of this.extras) if (usage.companions.size < MAX_NAMES) usage.companions.add(name);
      return;
    }

    usage.absent ??= { line: this.line, ignored: this.ignored };
    const { substitutes } = usage;
    for (const extra of this.extras) {
      if (substitutes.size >= MAX_NAMES || substitutes.has(extra.name)) continue;
      if (this.mayReplace(extra, field, call)) substitutes.set(extra.name, this.line);
    }
  }

  /** A key can have any name, such as `account`, so the values of unknown fields are tracked too. */
  private observeKeyCandidates(hasKey: boolean): void {
    if (this.keys.active) {
      const candidates = hasKey ? [] : this.extras.filter(({ name }) => mayBeKeyField(name));
      this.keys.observe(new Map(candidates.map((extra) => [extra.name, this.valueOf(extra)])));
    }
    if (hasKey) return;
    for (const { name } of this.extras) if (this.extrasWithoutKey.size < MAX_NAMES) this.extrasWithoutKey.add(name);
  }

  /** True if `extra` could hold the information of the missing `field`. */
  private mayReplace(extra: ExtraField, field: FieldName, call: number): boolean {
    const isSimilar = this.resembles(extra.name, field);
    if (field === 'value') return isSimilar || !isMetadataField(extra.name);
    if (field !== 'return') return isSimilar;

    const text = this.valueOf(extra);
    if (isSimilar) return text !== 'null' && text !== 'false';
    // Under another name, a return is a number that is no less than the call.
    const mayBeTime = extra.name === 'ts' || extra.name === 'timestamp' || !isMetadataField(extra.name);
    return mayBeTime && Number(text.replaceAll('"', '')) >= call;
  }

  /**
   * Records that a successful read has no result, which may mean that its result field is misnamed.
   */
  observeEmptyRead(): void {
    if (this.misplacedResult !== undefined) return;
    const found = this.extras.find(
      (extra) => this.resembles(extra.name, 'value') && !EMPTY_OR_ACKNOWLEDGEMENT.test(this.valueOf(extra)),
    );
    if (found !== undefined) this.misplacedResult = { name: found.name, line: this.line };
  }

  /**
   * Returns the name and value of an unknown field in the current record that indicates a failed
   * operation, if any.
   */
  failureReport(): string | undefined {
    const found = this.extras.find(
      (extra) => this.resembles(extra.name, 'status') && fieldIndicatesFailure(extra.name, this.valueOf(extra)),
    );
    return found && `${this.quote(found.name)}:${clipInput(this.valueOf(found))}`;
  }

  /** Returns an error for the first unknown field so far that appears to be a misnamed `field`. */
  findMisnamed(field: FieldName): HistoryProblem | undefined {
    const usage = this.usage.get(field);
    if (usage === undefined) return undefined;
    const candidates = [...usage.substitutes].filter(([other]) => !usage.companions.has(other));
    const substitute = candidates.find(([other]) => this.resembles(other, field)) ?? candidates[0];
    if (substitute === undefined) return undefined;

    const [substituteName, line] = substitute;
    const [name, other] = [this.formatName(field), this.quote(substituteName)];
    const remedy = `rename ${other} to ${name}${this.alternative(field) || ', or remove it if it means something else'}`;
    return this.problem(`an operation has no ${name}, but it has the unknown field ${other}`, remedy, line);
  }

  /**
   * The first misnamed or missing field of the whole history. `hasResults` says whether any read
   * returned a value.
   */
  finish(notes: string[], hasResults: () => boolean): HistoryProblem | undefined {
    for (const [field, usage] of this.usage) {
      const problem = this.checkAbsence(field, usage, notes);
      if (problem !== undefined) return problem;
    }

    if (this.misplacedResult !== undefined && !hasResults()) {
      const [value, other] = [this.formatName('value'), this.quote(this.misplacedResult.name)];
      const what = `${value} is empty in every read, but this one has the unknown field ${other}`;
      return this.problem(
        what,
        `put the result in ${value}, or remove ${other} if it means something else`,
        this.misplacedResult.line,
      );
    }

    const key = this.formatName('key');
    const candidate = this.keys.find();
    if (candidate !== undefined) {
      const other = this.quote(candidate);
      const what = `no operation has a ${key}, but they differ in the unknown field ${other}`;
      const line = this.usage.get('key')?.absent?.line ?? 1;
      return this.problem(what, `rename ${other} to ${key}, or remove it if it means something else`, line);
    }

    const unfamiliar = [...this.extrasWithoutKey]
      .filter((name) => !isMetadataField(name))
      .slice(0, MAX_NAMES_IN_MESSAGE);
    if (unfamiliar.length > 0) {
      const ignored = unfamiliar.map((name) => this.quote(name)).join(', ');
      notes.push(`there is no ${key}, so all operations use one object (ignored: ${ignored})`);
    }
    return undefined;
  }

  /** Decides whether a field's absence from some record is an error, needs a note, or is normal. */
  private checkAbsence(field: FieldName, { present, absent }: Usage, notes: string[]): HistoryProblem | undefined {
    if (absent === undefined) return undefined;
    const misnamed = this.findMisnamed(field);
    if (misnamed !== undefined) return misnamed;

    const name = this.formatName(field);
    const missing = (what: string): HistoryProblem =>
      this.problem(what + absent.ignored, `add ${name}${this.alternative(field)}`, absent.line);

    if (field === 'process' && present) return missing(`an operation has no ${name}, but others do`);

    if (field === 'return' && !present) {
      if (this.resultWithoutReturn) return missing(`no operation has a ${name}`);
      notes.push(`no operation has a ${name}, so every outcome is unknown${absent.ignored}`);
    }

    if (field === 'value') {
      if (!present) return missing(`no result has a ${name}`);
      // Jepsen treats a missing entry as nil. A JSON encoder may also have omitted 0, false or an
      // empty string.
      if (!this.edn) return missing(`this result has no ${name}`);
      notes.push(`a result without ${name} is treated as no value (first on line ${absent.line})`);
    }
    return undefined;
  }

  private problem(what: string, remedy: string, line: number): HistoryProblem {
    return new HistoryProblem(what, remedy, { from: 0, to: 1, line, file: this.cursor.file }, '');
  }

  private valueOf({ from, to }: ExtraField): string {
    return decodeUtf8(this.cursor.data.subarray(from, Math.min(to, from + MAX_VALUE_BYTES)));
  }

  private resembles(name: string, field: FieldName): boolean {
    let known = this.resemblances.get(name);
    if (known === undefined) {
      known = {};
      if (this.resemblances.size < MAX_NAMES) this.resemblances.set(name, known);
    }
    known[field] ??= resemblesField(name, field);
    return known[field];
  }
}
