import type { ConsistencyModel } from '../model.ts';
import { checkSerializability } from './check.ts';
import { withConstraints } from './constraints.ts';
import { withNamedAnomalies } from './explain/named-anomalies.ts';

const source =
  "Kingsbury & Alvaro, Elle, PVLDB 14(3), 2020, sections 4 to 6; the cycles are from Adya, Liskov & O'Neil, " +
  'Generalized isolation level definitions, ICDE 2000';

/**
 * Transactions run one at a time, in an order that respects real time. A history is valid if such
 * an order was found and replayed, and invalid if an anomaly or an exhaustive search rules one out.
 * Lists with distinct elements are always decided, in linear time. For registers the problem is
 * NP-complete (Papadimitriou 1979), and "undecided" means that neither an anomaly (which is all
 * that Elle checks) nor an order was found.
 */
export const strictSerializable: ConsistencyModel = {
  name: 'strict-serializable',
  aliases: ['strict-serializability', 'strong-serializable', 'strict-1sr'],
  says: 'every transaction appears to take effect atomically at some point between its call and its return',
  source,
  implies: ['serializable', 'strong-session-serializable'],
  dataTypes: ['list-append', 'rw-register'],
  check: withNamedAnomalies(
    withConstraints((recorded, options) => checkSerializability(recorded, options, true)),
    true,
  ),
};

/** Like `strictSerializable`, but the order need not respect real time. */
export const serializable: ConsistencyModel = {
  name: 'serializable',
  aliases: ['serializability', '1sr', 'pl-3'],
  says: 'transactions appear to run one at a time in some order, which need not match real time',
  source,
  implies: ['snapshot-isolation'],
  dataTypes: ['list-append', 'rw-register'],
  check: withNamedAnomalies(
    withConstraints((recorded, options) => checkSerializability(recorded, options, false)),
    true,
  ),
};
