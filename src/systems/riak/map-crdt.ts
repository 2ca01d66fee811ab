import { Problem } from '../../core/problem.ts';
import { commandReference } from '../../core/references.ts';
import {
  addSetElement,
  assignRegister,
  type CrdtUpdate,
  counterValue,
  DottedCrdt,
  fieldPrefix,
  incrementCounter,
  itemsOfKind,
  latestItem,
  membersWithPrefix,
  setElementsOf,
  splitItems,
} from '../../protocols/crdt.ts';
import { formatValueOrCart } from '../../protocols/quorum/shopping-cart.ts';
import type { VersionVector } from '../../protocols/version-vector.ts';

// A Riak map is one `DottedCrdt`, whose fields share its version vector. A field is a counter, set, register or flag
// whose items have the field's prefix before their usual paths. The element `milk` has the path `smilk` in a set of its
// own, and `mcart_set/smilk` in the field `cart_set`. A flag is stored as a register that holds `enable` or `disable`.

/**
 * A map field's name ends with its type, as in the HTTP API (riak_kv_crdt_json.erl):
 * `visits_counter`.
 */
export const fieldType = (field: string): string | undefined =>
  /^[\w.-]+_(counter|set|register|flag)$/.exec(field)?.[1];

/** Returns an error if the field name has no type or the value does not suit that type. */
export function validateFieldUpdate(field: string, value: string | undefined): Problem | undefined {
  const type = fieldType(field);
  if (type === undefined)
    return new Problem(
      `the field name "${field}" must end with its type`,
      'for example: name_register, vip_flag, visits_counter or seats_set',
    );
  if (value === undefined) return undefined;
  if (type === 'flag' && value !== 'enable' && value !== 'disable')
    return new Problem(`a flag cannot be "${value}"`, 'the values are enable and disable');
  return type === 'counter' ? validateIncrement(value, `update x ${field} 3`) : undefined;
}

export function validateIncrement(value: string, example: string): Problem | undefined {
  return /^[+-]?\d{1,15}$/.test(value)
    ? undefined
    : new Problem(`a counter increment must be an integer, not "${value}"`, `for example: ${example}`);
}

/** Removing a field (a null value) and disabling a flag both need the causal context of a fetch. */
export const needsCausalContext = (field: string, value: string | null): boolean =>
  value === null || (fieldType(field) === 'flag' && value === 'disable');

/** Extracts one field of a map as a standalone CRDT. */
function extractField(map: DottedCrdt, field: string): DottedCrdt {
  const prefix = fieldPrefix(field);
  const items = membersWithPrefix(map, prefix).map((item) => ({ ...item, path: item.path.slice(prefix.length) }));
  return new DottedCrdt(map.clock, ...splitItems(items));
}

/** The inverse of `fieldPrefix`: `mcart_set/smilk` gives `cart_set`. */
function fieldNameOf(path: string): string {
  return path.slice(1, path.indexOf('/'));
}

/**
 * The update that `server` applies to its `map`. A null value removes the field. The update replaces the items in
 * `seen`: those that the client fetched, if it `needsCausalContext`, or else all that the server has.
 */
export function buildFieldUpdate(
  map: DottedCrdt,
  server: number,
  field: string,
  value: string | null,
  seen: VersionVector = map.clock,
): CrdtUpdate {
  const prefix = fieldPrefix(field);
  if (value === null) return { removes: { prefixes: [prefix] }, seen };

  const { adds } = buildStandaloneUpdate(map, server, field, value, seen);
  // A field has one type, so an update can replace items only at the path that it writes.
  const path = prefix + adds.path;
  return { removes: path, adds: { ...adds, path }, seen };
}

/** The update as it would be if the field were a CRDT of its own. */
function buildStandaloneUpdate(
  map: DottedCrdt,
  server: number,
  field: string,
  value: string,
  seen: VersionVector,
): Required<CrdtUpdate> {
  const type = fieldType(field);
  if (type === 'counter') return incrementCounter(extractField(map, field), server, Number(value));
  return type === 'set' ? addSetElement(value, seen) : assignRegister(value, seen);
}

/** Returns each field's merged value, with the merge rule and the commands that produced it. */
export function resolveMapFields(
  map: DottedCrdt,
): readonly { readonly field: string; readonly value: string; readonly why: string }[] {
  if (map.members.isEmpty) return [];
  const names = new Set(itemsOfKind(map, 'field').map(({ path }) => fieldNameOf(path)));
  return [...names].map((field) => {
    const fieldState = extractField(map, field);
    const [value, rule] = resolveField(fieldType(field), fieldState);
    const from = fieldState.items.map(({ by }) => commandReference(by)).join(' and ');
    return { field, value, why: fieldState.items.length > 1 ? `${rule}: ${from}` : from };
  });
}

function resolveField(type: string | undefined, fieldState: DottedCrdt): readonly [value: string, rule: string] {
  if (type === 'counter') return [String(counterValue(fieldState)), 'increments are summed'];
  if (type === 'set') return [formatValueOrCart(setElementsOf(fieldState)), 'additions win'];
  if (type === 'flag') return [String(fieldState.items.some(({ value }) => value === 'enable')), 'enable wins'];
  return [String(latestItem(fieldState.items)?.value), 'the later timestamp wins'];
}
