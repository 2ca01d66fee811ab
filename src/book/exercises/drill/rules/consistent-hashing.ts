import { joinWithAnd } from '../../../../core/text.ts';
import { formatList, setForm } from '../answer-forms.ts';
import type { Drill } from '../drill.ts';
import { nodeNames, range } from '../shared/nodes.ts';

const NODES = nodeNames(4);
const KEYS = ['v', 'w', 'x', 'y', 'z'];
const NEW_NODE = 'e';

/** Nodes and keys are at multiples of 5. The new node joins between those, so nothing ties. */
const POSITIONS = range(20).map((i) => 5 * i);
const JOIN_POSITIONS = POSITIONS.map((position) => position + 2);
/** How far a contrast moves the new node. */
const JOIN_SHIFT = 20;

interface Point {
  readonly name: string;
  readonly position: number;
}

interface RingCase {
  /** The nodes and keys, in order of position. */
  readonly ring: readonly Point[];
  readonly joinsAt: number;
  /** N: a key is stored on the first N nodes clockwise from it. */
  readonly replicas: number;
}

const isKey = ({ name }: Point): boolean => KEYS.includes(name);

/**
 * The keys that the new node stores, and the node after which its range starts. Walking anticlockwise from the new
 * node, these are the keys before the Nth node.
 */
function rangeOfNewNode({ ring, joinsAt, replicas }: RingCase): {
  readonly keys: readonly string[];
  readonly start: string;
} {
  const backwards = [
    ...ring.filter(({ position }) => position > joinsAt),
    ...ring.filter(({ position }) => position < joinsAt),
  ].reverse();
  const start = backwards.filter((point) => !isKey(point))[replicas - 1];
  if (start === undefined) throw new Error('invariant violated: the ring has more nodes than replicas');
  const passed = backwards.slice(0, backwards.indexOf(start)).map(({ name }) => name);
  return { keys: KEYS.filter((key) => passed.includes(key)), start: `${start.name} (${start.position})` };
}

function drawRing(ring: readonly Point[]): readonly string[] {
  const points = ring.map((point) => (isKey(point) ? ` ${point.name} ` : `[${point.name}]`)).join('──▶');
  const positions = ring.map(({ position }) => String(position).padStart(2).padEnd(3)).join('   ');
  return [`┌─▶${points}──┐`, `│  ${positions}  │`, `└${'─'.repeat(points.length + 4)}┘`];
}

export const consistentHashing: Drill<RingCase> = {
  name: 'consistent-hashing',
  title: 'Consistent hashing: a node joins the ring',
  generate(random) {
    const positions = random
      .shuffle(POSITIONS)
      .slice(0, NODES.length + KEYS.length)
      .toSorted((a, b) => a - b);
    const nodePositions = random.shuffle(positions).slice(0, NODES.length);
    // Nodes and keys are each named in alphabetical order around the ring.
    const [nodes, keys] = [[...NODES], [...KEYS]];
    const ring = positions.map((position) => ({
      name: (nodePositions.includes(position) ? nodes : keys).shift() ?? '',
      position,
    }));
    const drawn = { ring, joinsAt: 5 * random.int(0, POSITIONS.length - 1) + 2, replicas: random.int(1, 2) };

    // A case in which no key or every key moves is trivial.
    const moved = rangeOfNewNode(drawn).keys.length;
    return moved > 0 && moved < KEYS.length ? drawn : undefined;
  },
  vary: (original) => [
    [{ ...original, replicas: original.replicas + 1 }, `N is ${original.replicas + 1} instead of ${original.replicas}`],
    ...JOIN_POSITIONS.filter((joinsAt) => Math.abs(joinsAt - original.joinsAt) === JOIN_SHIFT).map(
      (joinsAt) =>
        [{ ...original, joinsAt }, `${NEW_NODE} joins at ${joinsAt} instead of ${original.joinsAt}`] as const,
    ),
  ],
  pose(drawn) {
    const { ring, joinsAt, replicas } = drawn;
    const { keys, start } = rangeOfNewNode(drawn);
    const owners = replicas === 1 ? 'the first node' : `one of the first ${replicas} nodes`;
    const distance = replicas === 1 ? 'one node' : `${replicas} nodes`;
    return {
      prompt:
        'This hash ring runs clockwise from 0 to 99. It shows nodes, in brackets, and keys, each above its position. ' +
        `The replication factor is N = ${replicas}. Node ${NEW_NODE} joins at position ${joinsAt}. Which keys must be copied to it?`,
      figure: { kind: 'verbatim', lines: drawRing(ring) },
      form: setForm(KEYS, 'the names of all such keys'),
      answer: formatList(keys),
      explanation:
        `Node ${NEW_NODE} stores a key if it is ${owners} clockwise from that key. Going back ${distance} from ${joinsAt} leads to ${start}, ` +
        `so ${NEW_NODE} stores the range from there clockwise to ${joinsAt}, which holds ${keys.length === 0 ? 'no key' : joinWithAnd(keys)}. ` +
        'The keys outside that range stay where they are.',
    };
  },
};
