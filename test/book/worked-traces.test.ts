/** Chapter 8 draws Raft logs and Paxos acceptors by hand, and `expect` can test neither. */
import '../harness/systems.ts';
import { expect, it } from 'vitest';
import { openSeededSession, runToTranscript } from '../harness/session-scripts.ts';
import { readProjectFile } from '../harness/transcripts.ts';

const chapter = readProjectFile('chapters/08-consensus.md');
const SEEDS = [1, 2, 3];

type Inspect = (command: string) => string;

/**
 * Runs the passage under `heading`. Returns each of its pictures, with what `observe` saw after each
 * line of the block before it.
 */
function replay<T>(heading: string, seed: number, observe: (inspect: Inspect) => T) {
  const passage = chapter.split(`### ${heading}\n`)[1].split('\n#')[0];
  const session = openSeededSession('etcd', seed);
  const pictures: { rows: string[]; seen: T[] }[] = [];
  let seen: T[] = [];
  for (const [, kind, body] of passage.matchAll(/^```(cap|text).*\n([^`]*)\n```/gm)) {
    const rows = body.split('\n');
    if (kind === 'text') pictures.push({ rows: rows.slice(1), seen });
    else
      seen = rows.map((line) => {
        runToTranscript(session, [line]);
        return observe((command) => runToTranscript(session, [command]));
      });
  }
  return pictures;
}

it.each(SEEDS)('draws the Raft logs of the run, with seed %i', (seed) => {
  const names = { 'put seat ana': 'Ana', 'put seat ben': 'Ben', 'no-op': 'no-op' };
  /** The entries from index 4 on, which only show their term before index 6. */
  const logOf = (text: string, node: string): string[] =>
    text
      .split('\n')
      .filter((line) => line.replace('✗', '').startsWith(`${node} `))
      .flatMap((line) => [...line.matchAll(/ {2}≠?(\(?)(\d+) (\S+(?: \S+)*)/g)])
      .slice(3)
      .map(([, open, term, command], i) => {
        const entry = i < 2 ? term : `${term} ${names[command.replace(')', '')]}`;
        return open === '' ? entry : `(${entry})`;
      });
  const pictures = replay('Entries from an earlier term', seed, (inspect) =>
    [...'abc'].map((node) => logOf(inspect(`log ${node}`), node)),
  );
  expect(pictures).toHaveLength(8);
  for (const { rows, seen } of pictures)
    expect(rows.map((row) => row.split(/ {2,}/).filter((cell) => /^\(?\d/.test(cell)))).toEqual(seen.at(-1));
});

it.each(SEEDS)('draws the Paxos acceptors of the run, with seed %i', (seed) => {
  const ballots: string[] = [];
  /** Numbers the timestamps in the order of their appearance. */
  const numberOf = (ballot: string | undefined): string => {
    if (ballot === undefined) return '-';
    if (!ballots.includes(ballot)) ballots.push(ballot);
    return String(ballots.indexOf(ballot) + 1);
  };
  const pictures = replay('Two rival proposers', seed, (inspect) =>
    [/promised ballot (\d+)/, /accepted (\d+)/].map((field) =>
      [...'abc'].map((node) => numberOf(field.exec(inspect(`state ${node}`))?.[1])),
    ),
  );
  expect(pictures).toHaveLength(6);
  for (const { rows, seen } of pictures) expect(seen).toContainEqual(rows.map((row) => row.match(/\d|-/g)));
});
