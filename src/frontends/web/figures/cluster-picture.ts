import { clusterBeforeStep, type PlayerState, playerStep } from '../../../reader/playback/player.ts';
import { cardHeightsFor, cardWidthFor } from '../../../view/cluster/graph-cards.ts';
import type { ClientPlace, GraphContent } from '../../../view/cluster/graph-layout.ts';
import { arrivalOf } from '../../../view/cluster/graph-messages.ts';
import { buildLogGrid, type LogGrid, logEndOf } from '../../../view/cluster/log-grid.ts';
import { findClientSides } from '../../../view/cluster/stage-clients.ts';
import { buildStageModel, type StageModel, type StageNode } from '../../../view/cluster/stage-model.ts';
import { matchCarriedValues } from '../../../view/cluster/value-tints.ts';
import { findRelevantKeys } from '../../../view/play/relevant-keys.ts';
import type { ClusterOverview, Play, PlayMessage } from '../../../view/view-model.ts';
import { measureText } from './text-fit.ts';

// A picture is either still, or one frame of a play: the steps of a command, each with its messages and the cluster
// after them. A play's sizes are the largest of all its steps, so that the layout holds still while it runs.

/** What the cluster diagram draws at one moment. */
export interface ClusterPicture {
  readonly model: StageModel;
  /** The cluster before the player's step. */
  readonly before?: StageModel;
  /** The clients that take part, each with its latest request if it has sent one. */
  readonly clients: readonly (ClientPlace & { readonly note: string })[];
  readonly cardHeights: ReadonlyMap<string, number>;
  readonly textWidths: TextWidths;
  /** The logs in all steps. */
  readonly logSteps: readonly LogGrid[];
  readonly nowUs: number;
  readonly messages: readonly PlayMessage[];
  /** How far the messages have travelled, from 0 to 1. */
  readonly progress: number;
}

type TextWidths = Pick<GraphContent, 'cardWidth' | 'clientWidth'>;

/** The pixels of a client's box that its name and note do not take. */
const CLIENT_MARGINS = 32;
/** In a shorter step, a timer changes with the rest of its node. */
const MIN_COUNTDOWN_US = 50_000;
const NO_MESSAGES: readonly PlayMessage[] = [];

/** The width of the widest client, in the fonts that the style sheet gives its name and note. */
const clientWidthFor = (notes: readonly (readonly [name: string, note: string])[]): number =>
  Math.max(
    0,
    ...notes.map(([name, note]) => measureText(name, 12, 700) + measureText(note, 11, 400, 'mono') + CLIENT_MARGINS),
  );

export const stillPicture = (model: StageModel, overview: ClusterOverview): ClusterPicture => ({
  model,
  clients: clientsOf(overview, model, [], 0),
  cardHeights: cardHeightsFor([model]),
  textWidths: {
    cardWidth: cardWidthFor([model], measureText),
    clientWidth: clientWidthFor(model.clients.map(({ name, state }) => [name, state])),
  },
  logSteps: model.logs === undefined ? [] : [model.logs],
  nowUs: overview.nowUs,
  messages: NO_MESSAGES,
  progress: 1,
});

/** The player's step. A node keeps its earlier state until its last message has arrived. */
export function playedPicture(
  player: PlayerState,
  progress: number,
  explainedTerms?: ReadonlySet<string>,
): ClusterPicture {
  const { modelOf, cardHeights, textWidths, logSteps, logEnd, stepMessages } = prepare(player.play, explainedTerms);
  const { cluster, atUs } = playerStep(player);
  const messages = stepMessages[player.step] ?? NO_MESSAGES;
  const earlier = clusterBeforeStep(player);
  const [before, after] = [modelOf(earlier), modelOf(cluster)];
  const awaitsMessage = ({ name }: { readonly name: string }): boolean => progress < arrivalOf(messages, name);
  const stepUs = atUs - earlier.nowUs;
  const elapsedUs = stepUs * progress;
  const isCountingDown = progress < 1 && stepUs > MIN_COUNTDOWN_US;
  const nodes = after.nodes.map((node, i) => {
    const old = before.nodes[i] ?? node;
    const shown = awaitsMessage(node) ? old : node;
    return { ...shown, ...(isCountingDown && countDown(old, elapsedUs)) };
  });
  // The table of logs is built from the same mix of earlier and later nodes.
  const overviews = cluster.nodes.map((node, i) => (awaitsMessage(node) ? (earlier.nodes[i] ?? node) : node));
  return {
    model: { ...after, nodes, logs: after.logs && buildLogGrid(overviews, { logEnd }) },
    logSteps,
    before,
    clients: clientsOf(cluster, after, stepMessages, player.step),
    cardHeights,
    textWidths,
    nowUs: earlier.nowUs + elapsedUs,
    messages,
    progress,
  };
}

/** While a step's time passes, a timer that was running before it runs down. */
function countDown(
  { election: { timer, votes } }: StageNode,
  elapsedUs: number,
): Pick<StageNode, 'election'> | undefined {
  return timer && { election: { votes, timer: { ...timer, leftUs: Math.max(0, timer.leftUs - elapsedUs) } } };
}

/** A client is drawn if it sends or receives a message, waits, is paused, has a lock, or is cut off from a node. */
function clientsOf(
  overview: ClusterOverview,
  { clients }: StageModel,
  stepMessages: readonly (readonly PlayMessage[])[],
  step: number,
): ClusterPicture['clients'] {
  const { nodes, sides, waits, cutLinks = [] } = overview;
  const [past, future] = [stepMessages.slice(0, step + 1), stepMessages.slice(step + 1)];
  // These lists hold both nodes and clients, so the nodes are then removed.
  const names = new Set([
    ...stepMessages.flat().flatMap(({ from, to }) => [from, to]),
    ...clients.map(({ name }) => name),
    ...waits.map(({ client }) => client),
    ...sides.flat(),
    ...cutLinks.flatMap(({ from, to }) => [from, to]),
  ]);
  for (const { name } of nodes) names.delete(name);
  const noteOn = (name: string): string =>
    past.flat().findLast(({ from }) => from === name)?.label ??
    clients.find((client) => client.name === name)?.state ??
    (waits.some(({ client }) => client === name) ? 'waiting' : 'client');

  // A client that the partition does not name is drawn with the nodes that it last talked to, or else will talk to
  // next. If they are on several sides, it is drawn on each, and `isFurther` on all but the first.
  const nearestFirst = [...past.toReversed(), ...future];
  return [...names].flatMap((name) =>
    findClientSides(name, overview, nearestFirst).map((side, i) => ({
      name,
      side,
      isFurther: i > 0,
      note: noteOn(name),
    })),
  );
}

interface PreparedPlay {
  readonly modelOf: (cluster: ClusterOverview) => StageModel;
  readonly cardHeights: ReadonlyMap<string, number>;
  readonly textWidths: TextWidths;
  readonly logSteps: readonly LogGrid[];
  /** The last log position in any step. If it is near, columns are kept free up to it, so that no entry moves. */
  readonly logEnd: number;
  /** Each step's messages, with their values as the nodes store them. */
  readonly stepMessages: readonly (readonly PlayMessage[])[];
  /** The number of explained terms, which limit the details shown. If it changes, the play is prepared again. */
  readonly termCount: number | undefined;
}

const preparedPlays = new WeakMap<Play, PreparedPlay>();

/** The nodes and clients that send or receive a message, other than one between two auxiliary nodes. */
function findInvolved(play: Play): ReadonlySet<string> {
  const exchanges = play.steps.flatMap(({ messages }) => messages.map(({ from, to }) => [from, to]));
  const auxiliaries = new Set(play.before.nodes.flatMap(({ name, auxiliary }) => (auxiliary ? [name] : [])));
  return new Set(exchanges.filter((ends) => !ends.every((name) => auxiliaries.has(name))).flat());
}

/** The messages that clients send. */
const clientRequestsOf = (play: Play): readonly PlayMessage[] =>
  play.steps.flatMap(({ messages, cluster }) =>
    messages.filter(({ from }) => cluster.nodes.every(({ name }) => name !== from)),
  );

/**
 * Finds what all steps have in common, once for all frames. On a card, the keys that the command names come first,
 * then those that are lost or change.
 */
function prepare(play: Play, explainedTerms: ReadonlySet<string> | undefined): PreparedPlay {
  const cached = preparedPlays.get(play);
  if (cached !== undefined && cached.termCount === explainedTerms?.size) return cached;

  const clusters = [play.before, ...play.steps.map(({ cluster }) => cluster)];
  const content = {
    keys: findRelevantKeys(play),
    explainedTerms,
    logEnd: logEndOf(clusters.flatMap(({ nodes }) => nodes)),
  };
  // An auxiliary node that talks only to its own kind, such as a standby controller, shows no protocol state.
  const involved = findInvolved(play);
  const buildModel = (cluster: ClusterOverview): StageModel => {
    const nodes = cluster.nodes.map((node) =>
      node.auxiliary && !involved.has(node.name) ? { ...node, protocolLines: [] } : node,
    );
    return buildStageModel({ ...cluster, nodes }, content);
  };
  const models = new Map(clusters.map((cluster) => [cluster, buildModel(cluster)]));
  const requests = clientRequestsOf(play);
  const prepared: PreparedPlay = {
    modelOf: (cluster) => models.get(cluster) ?? buildModel(cluster),
    cardHeights: cardHeightsFor([...models.values()]),
    textWidths: {
      cardWidth: cardWidthFor([...models.values()], measureText),
      clientWidth: clientWidthFor(requests.map(({ from, label }) => [from, label])),
    },
    logSteps: [...models.values()].flatMap(({ logs }) => logs ?? []),
    logEnd: content.logEnd,
    stepMessages: play.steps.map(({ messages }) =>
      messages.map((message) => ({ ...message, values: matchCarriedValues(message, [...models.values()]) })),
    ),
    termCount: explainedTerms?.size,
  };
  preparedPlays.set(play, prepared);
  return prepared;
}
