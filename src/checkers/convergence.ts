import { checkCollectionConvergence } from './convergence/collections.ts';
import { checkCounterConvergence } from './convergence/counters.ts';
import { type FinalKeyState, finalKeyStates } from './convergence/final-reads.ts';
import { checkRegisterConvergence } from './convergence/registers.ts';
import { type ConsistencyModel, combineKeyFindings, type Finding, type KeyFinding } from './model.ts';
import { withEmptyStringAsNil } from './shared/reads-from.ts';
import { keysWithStringAppends } from './shared/string-appends.ts';

/**
 * Eventual convergence, as far as a finite history can show it, checked per key.
 *
 * An update is any operation other than a read, a failed operation or a compare-and-set whose
 * comparison failed. D is the set of acknowledged updates of a key, and U the set with unknown
 * outcome. A process's final read is its last successful read of the key, provided it began after
 * every update in D had returned and, if the history names nodes, no later read went to its node.
 * A key without final reads is valid. Otherwise it is invalid in exactly these cases:
 * - Registers (with or without compare-and-set) and string maps. A value is settled if an update in
 *   D wrote it and no update in D began after that one returned; if D is empty, nil is settled.
 *   So is the read's agreed value, in a simulated run. A
 *   value is pending if an update in U wrote it. Invalid: a final read of a value that is neither,
 *   or two final reads of different values, neither of them pending. For a key with string appends:
 *   two final reads differ and U is empty.
 * - Counters. Invalid: two final reads differ and U is empty, or a final read is not the sum of D
 *   and a subset of U. With more than 4096 distinct sums, the result may be undecided.
 * - Sets and lists. Invalid: a final read contains an element that no update in D or U added; a
 *   final read lacks an element that D added and neither D nor U removes; or two final reads differ
 *   (as sets, or for lists as sequences) after ignoring the elements that U touches.
 *
 * One client may read from several nodes. If the history names them, a valid key is undecided if the final reads at
 * two nodes differ, because they may converge later.
 *
 * It does not check that removed elements stay removed, or anything before the final reads.
 */
export const convergence: ConsistencyModel = {
  name: 'convergence',
  aliases: ['convergent', 'eventual'],
  says: 'once writes stop, all replicas have the same value; in a file, the last reads must also reflect the writes',
  source:
    'Vogels, Eventually consistent, CACM 52(1), 2009; Shapiro, Preguica, Baquero & Zawirski, Conflict-free replicated data types, SSS 2011 (eventual delivery and convergence)',
  implies: [],
  eventual: true,
  dataTypes: ['register', 'cas-register', 'kv', 'counter', 'set', 'list'],
  *check({ columns: recorded, types }) {
    const columns = withEmptyStringAsNil(recorded, types);
    yield { done: 0, of: columns.count };
    const hasAppends = keysWithStringAppends(columns, types);
    const statesByNode = columns.node && finalKeyStates({ ...columns, process: columns.node });
    const findings: KeyFinding[] = [];
    for (const finalState of finalKeyStates(columns)) {
      const { key, operations } = finalState;
      findings.push({ key, operations, ...checkKey(finalState) });
      if ((key & 0xff) === 0) yield { done: key, of: columns.keys.length };
    }
    const verdict = combineKeyFindings(findings);
    if (verdict.valid !== true) return verdict;
    if (findings.some(({ reason }) => reason === undefined)) return verdict;
    return { ...verdict, reason: 'there is nothing to compare: no read began after all writes had ended' };

    function checkKey(finalState: FinalKeyState): Finding {
      if (finalState.reads.length === 0)
        return { valid: true, reason: 'there is nothing to compare: no read began after all writes had ended' };
      const finding = compareReads(finalState);
      const reads = statesByNode?.[finalState.key].reads ?? [];
      if (finding.valid !== true || new Set(reads.map(contentOf)).size < 2) return finding;
      const ids = reads.map((row) => `#${columns.id[row]}`).join(', ');
      return {
        valid: 'undecided',
        reason: `the last reads at different nodes (${ids}) disagree; read from each of them again`,
      };
    }

    /** Equal for two reads that returned the same. The order of a set's elements does not count. */
    function contentOf(read: number): string {
      const code = columns.value[read];
      if (types[columns.key[read]].name !== 'set') return String(code);
      return String(Array.from(columns.dictionary.elements(code) ?? []).sort());
    }

    function compareReads(finalState: FinalKeyState): Finding {
      const name = types[finalState.key]?.name;
      if (name === 'counter') return checkCounterConvergence(columns, finalState);
      if (name === 'set' || name === 'list') return checkCollectionConvergence(columns, finalState, name === 'list');
      return checkRegisterConvergence(columns, finalState, hasAppends[finalState.key] === 1);
    }
  },
};
