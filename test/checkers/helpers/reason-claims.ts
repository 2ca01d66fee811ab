import {
  ACQUIRE,
  ADD,
  APPEND,
  CAS,
  DEQUEUE,
  ENQUEUE,
  OK,
  RELEASE,
  REMOVE,
  UNKNOWN,
  WRITE,
} from '../../../src/history/columns.ts';
import type { History, Op, OpValue } from '../../oracle/history.ts';

/** What a claim is checked against. */
interface Evidence {
  /** The operations that the claim names, in order. */
  readonly named: readonly Op[];
  /** The groups that its pattern captured. */
  readonly values: readonly string[];
  /** The operations on the first named operation's key that may have taken effect. */
  readonly ops: readonly Op[];
}

const print = (value: OpValue): string => (value === null || value === '' ? 'nil' : String(value));
const observedBy = (op: Op): OpValue => (op.effect === CAS ? op.expected : op.value);
const withEffect = ({ ops }: Evidence, ...effects: number[]): readonly Op[] =>
  ops.filter(({ effect }) => effects.includes(effect));
/** The operations with this effect that began before the last named operation returned. */
const timely = (evidence: Evidence, effect: number): readonly Op[] =>
  withEffect(evidence, effect).filter(({ call }) => evidence.named.some(({ ret }) => call < ret));
const total = (ops: readonly Op[]): number => ops.reduce((sum, { value }) => sum + Number(value), 0);

/** The other operations that wrote the first captured value. */
const sources = (evidence: Evidence): readonly Op[] =>
  withEffect(evidence, WRITE, CAS, ADD, APPEND, ENQUEUE).filter(
    (op) => op !== evidence.named[0] && print(op.value) === evidence.values[0],
  );
const timelySources = (evidence: Evidence): readonly Op[] =>
  sources(evidence).filter(({ call }) => call < evidence.named[0].ret);

/** The smallest (`sign` -1) or greatest (`sign` 1) value that a counter can have had during a read. */
function counterBound(evidence: Evidence, sign: number): number {
  const [read] = evidence.named;
  return total(
    withEffect(evidence, ADD).filter(
      (op) => op.ret < read.call || (op.call < read.ret && Math.sign(Number(op.value)) === sign),
    ),
  );
}

/** True if some copy of the captured item was enqueued before the named dequeue, and cannot have left. */
function staysQueued(evidence: Evidence): boolean {
  const takers = withEffect(evidence, DEQUEUE).filter(
    (op) => op.status === OK && print(op.value) === evidence.values[0],
  );
  return takers.filter(({ call }) => call < evidence.named[0].ret).length < timelySources(evidence).length;
}

const CLAIMS: readonly (readonly [RegExp, (evidence: Evidence) => boolean])[] = [
  [
    /#\d+ (?:read|compared with|dequeued) (\w+)(?:,| although| before| after| from)/,
    ({ named, values }) => [observedBy(named[0])].flat().map(print).includes(values[0]),
  ],
  [/#\d+ had (?:written|added|appended) (?!before)(\w+)/, ({ named, values }) => print(named[0].value) === values[0]],
  [/#\d+ had (?:written|deleted)/, ({ named }) => named[0].status === OK],
  [/#\d+ [a-z ]+ (\w+), which was never/, (evidence) => sources(evidence).length === 0],
  [/#\d+ [a-z ]+ (\w+), which had not been/, (evidence) => timelySources(evidence).length === 0],
  [/#\d+ read \W.*, which was never written/, () => false],
  [
    /#\d+ [a-z ]+ (\w+) although the \w+ of that value \(#\d+\) failed/,
    (evidence) => timelySources(evidence).length === 0,
  ],
  [
    /^#\d+ \w+ (\w+) before #\d+ began to/,
    (evidence) => timelySources(evidence).length === 0 && sources(evidence).includes(evidence.named[1]),
  ],
  [
    /^#\d+ [a-z ]+ (\w+)(?: before|, which) its own process wrote/,
    (evidence) =>
      sources(evidence).every(
        ({ process, call }) => process === evidence.named[0].process && call > evidence.named[0].call,
      ),
  ],
  [/#\d+ had [^#]* before #\d+ began/, ({ named }) => named[0].ret < named[1].call],
  [
    /^#\d+ read (\w+) although #\d+ had [\w ]+ before #\d+ began/,
    (evidence) => timelySources(evidence).every(({ ret }) => ret < evidence.named[0].call),
  ],
  [/^#\d+ read [\w ]+ after #\d+ had read/, ({ named }) => named[1].ret < named[0].call],
  [/^#\d+ read (\w+) from #\d+/, (evidence) => sources(evidence).includes(evidence.named[1])],
  [
    /#\d+ read (\w+) twice$/,
    (evidence) => Array.from(evidence.named[0].value ?? []).filter((item) => item === evidence.values[0]).length === 2,
  ],
  [
    /#\d+ read a set without (\w+) .* removed/,
    (evidence) => timely(evidence, REMOVE).every(({ value }) => value !== evidence.values[0]),
  ],
  [
    /#\d+ read (\w+) and not (\w+), #\d+ .* removed/,
    (evidence) => timely(evidence, REMOVE).every(({ value }) => !evidence.values.includes(print(value))),
  ],
  [
    /#\d+ .* no operation had decremented/,
    (evidence) => timely(evidence, ADD).every(({ value }) => Number(value) >= 0),
  ],
  [
    /#\d+ .* no operation had incremented/,
    (evidence) => timely(evidence, ADD).every(({ value }) => Number(value) <= 0),
  ],
  [/#\d+ .* total at least (\S+)/, (evidence) => counterBound(evidence, -1) >= Number(evidence.values[0])],
  [/#\d+ .* total at most (\S+)/, (evidence) => counterBound(evidence, 1) <= Number(evidence.values[0])],
  [
    /#\d+.* #\d+ \w+ dequeued (\w+), which had been enqueued/,
    (evidence) =>
      timely(evidence, ENQUEUE).filter(({ value }) => value === evidence.values[0]).length < evidence.named.length,
  ],
  [/#\d+ .* although (\w+), .* was (?:in it throughout|still there)/, staysQueued],
  [
    /#\d+ released a lock that its process did not hold/,
    (evidence) => {
      const [release] = evidence.named;
      const previous = evidence.ops.findLast(({ process, call }) => process === release.process && call < release.call);
      return release.status === OK && previous?.effect !== ACQUIRE;
    },
  ],
  [
    /#\d+ acquired the lock while #\d+ held it/,
    (evidence) => {
      const [second, first] = evidence.named;
      return (
        first.status === OK &&
        !withEffect(evidence, RELEASE).some(
          ({ process, call }) => process === first.process && call > first.call && call < second.ret,
        )
      );
    },
  ],
  [
    /#\d+ and #\d+ .* tokens (\w+) and (\w+), but fencing/,
    ({ named, values }) => Number(values[1]) <= Number(values[0]) && named[0].call < named[1].ret,
  ],
];

/** Returns the pattern of a claim in a counterexample's sentence that the history contradicts. */
export function findFalseClaim(reason: string, history: History): RegExp | undefined {
  const text = reason
    .replaceAll('""', 'nil')
    .replaceAll('"', '')
    .replaceAll(/no value|(?<=read )nothing/g, 'nil');
  return CLAIMS.find(([pattern, holds]) => {
    const [claim, ...values] = pattern.exec(text) ?? [];
    if (claim === undefined) return false;
    const named = [...claim.matchAll(/#(\d+)/g)].flatMap(([, id]) => history.ops.filter((op) => op.id === Number(id)));
    const ops = history.ops.filter(({ key, status }) => key === named[0].key && (status === OK || status === UNKNOWN));
    return !holds({ named, values, ops });
  })?.[0];
}
