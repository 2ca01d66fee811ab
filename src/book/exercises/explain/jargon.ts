/** Technical terms that the non-technical recipient of a written answer would not know. */
const JARGON = [
  'cap',
  'quorum',
  'partition',
  'linearizable',
  'linearizability',
  'consistency',
  'availability',
  'replica',
  'node',
  'cluster',
  'raft',
  'consensus',
  'latency',
  'etcd',
  'cassandra',
];

/** Returns a follow-up such as `What is a quorum?` if the answer uses jargon although the question forbids it. */
export function askAboutJargon(question: string, answer: string): string | undefined {
  if (!/\bjargon\b/i.test(question)) return undefined;

  const words = answer.toLowerCase().split(/[^a-z]+/);
  const word = JARGON.find((term) => words.includes(term));
  if (word === undefined) return undefined;
  const name = word === 'cap' ? 'CAP' : word;
  return `What is ${/^(linearizable|linearizability|consistency|availability|consensus|latency|etcd|cassandra|cap|raft)$/.test(word) ? name : `a ${name}`}?`;
}
