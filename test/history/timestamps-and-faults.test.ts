import { describe, expect, it } from 'vitest';
import { isProblem } from '../../src/core/problem.ts';
import { type HistoryColumns, NEVER } from '../../src/history/columns.ts';
import { formatProblem, readInChunks } from './helpers.ts';

function read(text: string): HistoryColumns {
  const columns = readInChunks(text, 1 << 20);
  if (isProblem(columns)) throw new Error(formatProblem(columns));
  return columns;
}

const faults = (text: string): string[] =>
  read(text).faults.map(({ text: description, from, to }) => `${description} ${from}-${to === NEVER ? '' : to}`);
const nemesis = (f: string, value = 'nil'): string => `{:process :nemesis, :type :info, :f ${f}, :value ${value}}`;
const op = (type: string, f = ':read'): string => `{:process 0, :type ${type}, :f ${f}, :value nil}`;

describe('timestamps', () => {
  const times = (text: string): unknown => {
    const { callUs, returnUs } = read(text);
    return callUs === undefined ? undefined : [[...callUs], [...(returnUs as Float64Array)]];
  };

  it('are nanoseconds in events', () => {
    expect(
      times(
        '{:process 0 :type :invoke :f :read :time 1500}{:process 0 :type :ok :f :read :value nil :time 7000}{:process 1 :type :invoke :f :read :time 8000}',
      ),
    ).toEqual([
      [1.5, 8],
      [7, Number.POSITIVE_INFINITY],
    ]);
    expect(
      times(
        '{"process":0,"type":"invoke","f":"read","time":1e3}\n{"process":0,"type":"info","f":"read","time":12345678901234567}',
      ),
    ).toEqual([[1], [Number.POSITIVE_INFINITY]]);
    expect(times('{:process 0 :type :ok :f :read :value nil :time 2000}')).toEqual([[2], [2]]);
  });

  it('are milliseconds in operation records', () => {
    expect(
      times(
        '{"p":0,"f":"r","v":1,"c":3,"r":4,"at":2.5,"took":0.25}\n{"p":0,"f":"w","v":1,"c":1,"r":2,"at":0.001,"took":1}',
      ),
    ).toEqual([
      [1, 2500],
      [1001, 2750],
    ]);
  });

  it('are discarded unless every event has one', () => {
    expect(
      times('{:process 0 :type :invoke :f :read :time 1}{:process 0 :type :ok :f :read :value nil}'),
    ).toBeUndefined();
    expect(
      times('{:process 0 :type :invoke :f :read}{:process 0 :type :ok :f :read :value nil :time 1}'),
    ).toBeUndefined();
    expect(times('{:process 0 :type :invoke :f :read :time nil}')).toBeUndefined();
    expect(times('{:process 0 :type :invoke :f :read :time "now"}')).toBeUndefined();
  });
});

describe('a nemesis fault', () => {
  it.each([
    [
      'lasts until its repair completes',
      [
        op(':invoke'),
        nemesis(':start'),
        nemesis(':start', '"Cut off n1"'),
        op(':ok'),
        nemesis(':stop'),
        op(':invoke'),
        nemesis(':stop', '"healed"'),
        op(':ok'),
        op(':invoke'),
      ],
      ['start "Cut off n1" 1-4'],
    ],
    [
      'ends with its own action unless it is persistent',
      [nemesis(':bump-x'), nemesis(':shift'), op(':invoke'), nemesis(':shift', '{n1 3}'), op(':ok')],
      ['bump-x 0-', "shift {'n1 3} 0-2"],
    ],
    [
      'is ended only by a matching repair',
      [
        nemesis(':start-partition'),
        nemesis(':start-partition', ':majority'),
        nemesis(':kill'),
        nemesis(':kill', '{n1 :killed}'),
        op(':invoke'),
        nemesis(':start'),
        nemesis(':start'),
        op(':ok'),
        nemesis(':stop-partition'),
        nemesis(':stop-partition'),
        op(':invoke'),
      ],
      ['start-partition :majority 0-3', "kill {'n1 :killed} 0-2"],
    ],
    [
      'that was never undone lasts to the end',
      [op(':invoke'), nemesis(':pause', '#{n2}'), op(':ok')],
      ["pause #{'n2} 1-"],
    ],
  ])('%s', (_, lines, description) => {
    expect(faults(lines.join('\n'))).toEqual(description);
  });

  it.each(['constructor', '__proto__', 'toString'])('may be named %s', (name) => {
    expect(faults([op(':invoke'), nemesis(`:${name}`), nemesis(`:${name}`), op(':ok')].join('\n'))).toEqual([
      `${name} 1-2`,
    ]);
  });

  it('is recognized from keyword processes, in logs and in JSON', () => {
    expect(
      faults(
        `${op(':invoke')}{:process :clock, :type :info, :f :reset-x}{:process :clock, :type :info, :value 7}${op(':ok')}`,
      ),
    ).toEqual(['clock 7 1-2']);
    expect(
      faults(
        'INFO  jepsen.util - :nemesis\t:info\t:start\tnil\nINFO  jepsen.util - 0\t:invoke\t:read\tnil\nINFO  jepsen.util - :nemesis\t:info\t:start\t"Cut off"\nINFO  jepsen.util - 0\t:ok\t:read\tnil',
      ),
    ).toEqual(['start "Cut off" 0-']);
    expect(
      faults('{"process":0,"type":"invoke","f":"read"}\n{"process":"nemesis","type":"info","f":"kill","value":["n1"]}'),
    ).toEqual(['kill [n1] 1-']);
  });
});

describe('a fault command', () => {
  const row = (n: number, call: number, ret: number): string =>
    `{"n":${n},"command":"set x ${n}","kind":"set","outcome":"ok","client":"c${n}","key":"x","value":"${n}","call":${call},"return":${ret}}`;
  const command = (n: number, text: string): string =>
    `{"n":${n},"command":"${text}","kind":"${text.split(' ')[0]}","outcome":"done"}`;

  it.each([
    [
      'is ordered between the surrounding operations',
      [row(1, 1, 2), command(2, 'partition a b'), row(3, 3, 4), command(4, 'heal'), row(5, 5, 6)],
      ['partition a b 2-5'],
    ],
    [
      'follows the calls of earlier commands',
      [command(2, 'crash a'), row(1, 1, 4), row(3, 2, 3), command(4, 'restart')],
      ['crash a 1-'],
    ],
    [
      'ends for each node and each link on its own',
      [
        command(1, 'crash a b'),
        command(2, 'cut b -> a'),
        row(3, 1, 2),
        command(4, 'restart b'),
        command(5, 'heal a b'),
        row(6, 3, 4),
        command(7, 'restart'),
        row(8, 5, 6),
      ],
      ['crash a 0-5', 'crash b 0-3', 'cut b -> a 0-3'],
    ],
    [
      'replaces an earlier partition',
      [command(1, 'partition a'), row(2, 1, 2), command(3, 'partition b'), row(4, 3, 4)],
      ['partition a 0-3', 'partition b 2-'],
    ],
    [
      'is removed by undo',
      [row(1, 1, 2), command(2, 'partition a'), command(3, 'wait 1s'), command(4, 'undo 2'), row(5, 3, 4)],
      [],
    ],
    [
      'is restored by redo',
      [row(1, 1, 2), command(2, 'pause a 8s'), command(3, 'undo'), command(4, 'redo'), row(5, 3, 4)],
      ['pause a 2-'],
    ],
  ])('%s', (_, lines, description) => {
    expect(faults(lines.join('\n'))).toEqual(description);
  });

  it('an undo past the start of the cluster is rejected', () => {
    const problem = readInChunks(
      [row(1, 1, 2), command(2, 'use etcd'), row(3, 1, 2), command(4, 'undo 2')].join('\n'),
      1 << 20,
    );
    expect(isProblem(problem) && formatProblem(problem)).toBe(
      '4:1: this undoes more commands than were run on the cluster, so these rows do not describe the resulting state',
    );
  });
});
