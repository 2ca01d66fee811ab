import { NO_OP } from '../../../../core/ids.ts';
import { joinWithAnd } from '../../../../core/text.ts';
import { addSetElement, DottedCrdt, hasElement, removeSetElement } from '../../../../protocols/crdt.ts';
import { formatList, setForm } from '../answer-forms.ts';
import type { Drill, Variation } from '../drill.ts';
import { nodeName } from '../shared/nodes.ts';
import { textTable } from '../shared/table.ts';
import { nextDot } from '../shared/vectors.ts';

// Asks for the items of an observed-remove set (OR-set) after two replicas are merged. Each addition has a unique tag,
// such as `tea#2`, and a removal cancels the tags that its replica has seen. The figure and the explanation use these
// tags, while the answer comes from the simulator's own `DottedCrdt`, so `add` and `remove` update both.

/** A replica as the simulator stores it, and as the tags that the book shows. */
interface Replica {
  readonly node: number;
  readonly state: DottedCrdt;
  readonly added: readonly string[];
  readonly removed: readonly string[];
}

type Pair = readonly [Replica, Replica];

const ITEMS = ['cake', 'soup', 'tea', 'wine'];
/** The most tags that a row has room for. */
const MAX_TAGS = 7;

const tagsOf = (item: string, tags: readonly string[]): readonly string[] =>
  tags.filter((tag) => tag.startsWith(`${item}#`));

function add(replica: Replica, item: string, tag: string): Replica {
  const { node, state, added } = replica;
  return {
    ...replica,
    state: state.applyUpdate(addSetElement(item, state.clock), nextDot(state.clock, node), NO_OP),
    added: [...added, tag],
  };
}

function remove(replica: Replica, item: string): Replica {
  const { node, state, added, removed } = replica;
  return {
    ...replica,
    state: state.applyUpdate(removeSetElement(item, state.clock), nextDot(state.clock, node), NO_OP),
    removed: [...new Set([...removed, ...tagsOf(item, added)])],
  };
}

const itemsIn = (state: DottedCrdt): readonly string[] => ITEMS.filter((item) => hasElement(state, item));

const fits = (pair: Pair): boolean => pair.every(({ added, removed }) => added.length + removed.length <= MAX_TAGS);

export const crdtSetMerge: Drill<Pair> = {
  name: 'crdt-set-merge',
  title: 'Merging CRDT sets (OR-sets)',
  generate(random, target) {
    const issued: string[] = [];
    const addWithNewTag = (replica: Replica, item: string): Replica => {
      const tag = `${item}#${tagsOf(item, issued).length + 1}`;
      issued.push(tag);
      return add(replica, item, tag);
    };
    const update = (replica: Replica, item: string): Replica =>
      hasElement(replica.state, item) && random.chance(0.6) ? remove(replica, item) : addWithNewTag(replica, item);

    // Both replicas start with all items but one, and then make three updates each.
    const empty: Replica = { node: 0, state: new DottedCrdt(), added: [], removed: [] };
    const common = random.shuffle(ITEMS).slice(1).reduce(addWithNewTag, empty);
    const diverge = (node: number): Replica =>
      [random.pick(ITEMS), random.pick(ITEMS), random.pick(ITEMS)].reduce(update, { ...common, node });
    const pair: Pair = [diverge(0), diverge(1)];
    const merged = itemsIn(pair[0].state.merge(pair[1].state));

    // Taking the union of the two carts must give a wrong answer.
    const isUnion = pair.every(({ state }) => itemsIn(state).every((item) => merged.includes(item)));
    // In three questions of four, so must "a removal wins": an item survives although one replica has removed it.
    // `target` is the same in every attempt.
    const addWins = merged.some((item) =>
      pair.some(({ state, added }) => tagsOf(item, added).length > 0 && !hasElement(state, item)),
    );
    const shouldAddWin = target % 4 !== 0;
    return fits(pair) && !isUnion && addWins === shouldAddWin ? pair : undefined;
  },
  vary: ([a, b]) =>
    [
      ...itemsIn(a.state).map(
        (item): Variation<Pair> => [[remove(a, item), b], `${nodeName(a.node)} has also removed ${item}`],
      ),
      ...itemsIn(b.state).map(
        (item): Variation<Pair> => [[a, remove(b, item)], `${nodeName(b.node)} has also removed ${item}`],
      ),
    ].filter(([pair]) => fits(pair)),
  pose([a, b]) {
    const added = [...new Set([...a.added, ...b.added])].sort();
    const removed = [...new Set([...a.removed, ...b.removed])].sort();
    const left = added.filter((tag) => !removed.includes(tag));
    return {
      prompt:
        'Two replicas of a cart use an OR-set, in which each addition has a unique tag. Which items are in the cart once they are merged?',
      figure: textTable(
        ['replica', 'added', '', 'removed'],
        [a, b].map((replica) => [
          nodeName(replica.node),
          replica.added.toSorted().join(' '),
          '',
          replica.removed.toSorted().join(' '),
        ]),
      ),
      form: {
        ...SET_FORM,
        // An item may be typed with its tag.
        read: (text) => SET_FORM.read(text.replace(/#\d+/g, '')),
      },
      answer: formatList(itemsIn(a.state.merge(b.state))),
      explanation:
        `A merge takes the union of the additions and the union of the removals. The removals cancel ${joinWithAnd(removed)}, ` +
        `which leaves ${joinWithAnd(left) || 'no tag'}. An item is present if it has a tag left.`,
    };
  },
};

const SET_FORM = setForm(ITEMS, 'the items, or "none"');
