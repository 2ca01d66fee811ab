import { GENERATE, OK } from '../../history/columns.ts';
import type { ConsistencyModel } from '../model.ts';
import { PairInterner } from '../shared/pair-interner.ts';

/**
 * No two successful generate operations return the same id, across all keys. Operations that failed
 * or have an unknown outcome returned no id and are ignored. Ids may be issued in any order.
 */
export const uniqueIds: ConsistencyModel = {
  name: 'unique-ids',
  aliases: ['unique'],
  says: 'no id is issued twice',
  source: 'the workload unique-ids of Maelstrom; Jepsen, checker/unique-ids',
  implies: [],
  dataTypes: ['ids'],
  *check({ columns }) {
    const { count, effect, status, value, id, dictionary } = columns;
    const issued = new PairInterner();
    const firstOf = new Int32Array(count);
    let duplicated = 0;
    let witness: readonly number[] | undefined;
    for (let i = 0; i < count; i++) {
      if ((i & 0xffff) === 0xffff) yield { done: i, of: count };
      if (effect[i] !== GENERATE || status[i] !== OK) continue;
      const previousSize = issued.size;
      const index = issued.add(value[i], 0);
      if (index === previousSize) firstOf[index] = i;
      else {
        duplicated++;
        witness ??= [firstOf[index], i];
      }
    }
    const figures = [{ name: 'duplicated', value: duplicated }];
    if (witness === undefined) return { valid: true, figures };
    const [a, b] = witness as [number, number];
    const reason = `#${id[a]} and #${id[b]} were both given the id ${dictionary.text(value[a]) ?? 'nil'}`;
    return { valid: false, witness, reason, figures };
  },
};
