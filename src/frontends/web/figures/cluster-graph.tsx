import { type AriaAttributes, type ReactElement, useMemo, useState } from 'react';
import {
  boxOf,
  type GraphContent,
  graphHeights,
  MAX_LINKED_NODES,
  placeName,
} from '../../../view/cluster/graph-layout.ts';
import { type GraphLink, layOutLinks, MAX_SPARSE_LINKS } from '../../../view/cluster/graph-links.ts';
import { planFlights } from '../../../view/cluster/graph-messages.ts';
import {
  describeLink,
  describeNode,
  linkCommand,
  nodeActions,
  type Requests,
  slowLinkLabel,
} from '../../../view/cluster/stage-actions.ts';
import { type LinkEnd, type LinkState, linkBetween, type StageModel } from '../../../view/cluster/stage-model.ts';
import { fillsSlots, fitSteadily, fitToText } from '../../../view/cluster/steady-layout.ts';
import { assignTints, type WrittenValues } from '../../../view/cluster/value-tints.ts';
import { WIDE_WINDOW } from '../parts/viewport.ts';
import { useMediaQuery } from '../state/use-media-query.ts';
import { ClusterLegend } from './cluster-legend.tsx';
import type { ClusterPicture } from './cluster-picture.ts';
import { ClusterRegions } from './cluster-regions.tsx';
import { boxStyle, pathData } from './graph-drawing.ts';
import { LinkHandle, LinkLatency, latencyBox } from './link-handle.tsx';
import { MessageLayer } from './message-layer.tsx';
import { NodeCard, valuesOnCard } from './node-card.tsx';
import { NodeMenu } from './node-menu.tsx';
import { measureText } from './text-fit.ts';
import { useGraphControls } from './use-graph-controls.ts';
import { useSize } from './use-size.ts';

// The diagram is drawn in three steps: `shapeOf` reduces the picture to what affects positions, src/view/cluster lays
// that out for the measured size, and each node and link becomes a control. A click on a node opens its menu, and a
// click on a link cuts or heals it. A control looks as it does in the picture, but takes its commands from `target`.

interface ClusterGraphProps {
  readonly picture: ClusterPicture;
  /** The cluster on which commands would run. The player may be showing an earlier state of it. */
  readonly target: StageModel | undefined;
  /** True if there is no `target` because a question must be answered first. */
  readonly isLocked: boolean;
  /** The reads and writes that a node's menu offers. */
  readonly requests: Requests | undefined;
  /** True in a task, an exercise or a level. */
  readonly hasGoal: boolean;
  /** The values written to each key, whose order decides their tints. */
  readonly written: WrittenValues;
  readonly onCommand: (line: string) => void;
}

/** With more nodes, a link that works is drawn only when it is pointed at. */
const MAX_NODES_WITH_IDLE_LINKS = 5;
const MAX_LABEL_WIDTH = 300;
const LABEL_MARGINS = 15;
/** The width of a message's label in pixels, in the font that the style sheet gives it. */
const messageWidth = (label: string): number =>
  Math.min(MAX_LABEL_WIDTH, measureText(label, 10.5, 500, 'mono') + LABEL_MARGINS);

/** Nodes, links and messages, laid out for the room that the diagram has. */
export function ClusterGraph({
  picture,
  target,
  isLocked,
  requests,
  hasGoal,
  written,
  onCommand,
}: ClusterGraphProps): ReactElement {
  const { model, before, clients, messages, progress } = picture;
  const [frame, size] = useSize();
  const isPlaying = before !== undefined;
  // `fitSteadily` gives each card a slot with room to grow, so that nodes stay in place when their text changes.
  // A narrow window has no such room to spare, nor has a replay whose tall cards leave little for its messages.
  const isCrowded = isPlaying && fillsSlots(picture.cardHeights);
  const layOut = useMediaQuery(WIDE_WINDOW) && !isCrowded ? fitSteadily : fitToText;
  // The geometry is costly and rarely changes, but a replay makes a new picture for each frame. So it is keyed by
  // value.
  const shape = JSON.stringify(shapeOf(picture));
  const heights = useMemo(() => size && graphHeights(JSON.parse(shape), size.width), [shape, size]);
  const { layout, links, linkLabels } = useMemo(() => {
    const content: Shape = JSON.parse(shape);
    const fitted = size && size.height > 0 ? layOut(content, size.width, size.height) : undefined;
    const routed = fitted === undefined ? [] : layOutLinks(fitted, content.pairs);
    return {
      layout: fitted,
      links: routed,
      linkLabels: routed.flatMap((link, i) => latencyBox(link, content.latencies[i] ?? '')),
    };
  }, [shape, size, layOut]);
  // A flight is a message with its path, its timing and the place of its label.
  const flights = useMemo(
    () => (layout === undefined ? [] : planFlights(layout, links, messages, messageWidth, linkLabels)),
    [layout, links, linkLabels, messages],
  );
  const tintOf = assignTints(written, [
    ...model.nodes.flatMap((node) => valuesOnCard(model, node)),
    ...messages.flatMap(({ values = [] }) => values),
  ]);

  const [menu, setMenu] = useState<{ readonly name: string; readonly anchor: Element }>();
  const nodeControls = model.nodes.map((node) => {
    const current = target?.nodes.find(({ name }) => name === node.name);
    const actions = target && current ? nodeActions(target, current, requests, hasGoal) : [];
    const activate = actions.length === 0 ? undefined : (anchor: Element): void => setMenu({ name: node.name, anchor });
    return { node, actions, id: node.name, label: node.name, description: describeNode(model, node), activate };
  });
  const linkControls = links.map((link) => {
    const [a, b] = endsIn(model, link);
    // A step of a replay may show a node that the target does not have.
    const isKnown = link.ends.every(
      (name) => target?.sides.flat().includes(name) || clients.some((client) => client.name === name),
    );
    const id = link.ends.join(' ');
    const command = target !== undefined && isKnown ? linkCommand(target, ...endsIn(target, link)) : undefined;
    return {
      link,
      state: linkBetween(model, a, b),
      crosses: a.side !== b.side,
      id,
      label: command ?? id,
      activate: command === undefined ? undefined : (): void => onCommand(command),
      description: describeLink(model, a, b),
    };
  });
  const { active, pointerProps, buttonProps } = useGraphControls([...nodeControls, ...linkControls]);
  const menuProps = (name: string): AriaAttributes => ({
    'aria-haspopup': 'menu',
    'aria-expanded': menu?.name === name,
  });
  const dense = links.length > MAX_SPARSE_LINKS;
  const hidesIdleLinks = model.nodes.length > MAX_NODES_WITH_IDLE_LINKS;
  /** The attributes by which cluster.css styles a link. `active` is the control under the pointer or with the focus. */
  const linkData = ({ id, link, state, crosses }: (typeof linkControls)[number]): object => ({
    'data-state': linkStateName(state, crosses),
    'data-idle': hidesIdleLinks && state.forward && state.backward && slowLinkLabel(state) === '',
    'data-active': id === active?.id,
    'data-near': link.ends.some((name) => name === active?.id),
  });

  const usage = target && `Select a node for its menu${links.length > 0 ? ', or a link to cut it' : ''}.`;
  const instruction = isLocked ? 'Answer first to use the diagram.' : usage;
  return (
    <>
      <div
        ref={frame}
        className="cluster-graph"
        data-crowded={isCrowded}
        style={
          heights && {
            height: `var(--graph-height, ${heights.preferred}px)`,
            minHeight: `min(${heights.least}px, var(--graph-floor, ${heights.least}px))`,
          }
        }
      >
        {layout !== undefined && (
          <div
            className="cluster-stage"
            role="toolbar"
            aria-label="Nodes and links"
            data-dense={dense}
            data-playing={isPlaying}
            style={{ width: layout.width, height: layout.height, scale: layout.scale }}
          >
            <ClusterRegions layout={layout} model={model} />
            {nodeControls.map((control, i) => (
              <div
                key={control.id}
                className="cluster-node"
                data-active={control === active}
                style={boxStyle(boxOf(layout, control.id))}
              >
                <NodeCard
                  model={model}
                  node={control.node}
                  before={before?.nodes[i]}
                  tintOf={tintOf}
                  scale={layout.textScale}
                />
                <div
                  className="node-button"
                  title={control.description}
                  {...buttonProps(control)}
                  {...menuProps(control.id)}
                />
              </div>
            ))}
            {/* The handles come after all the lines, so that no line covers one. */}
            <svg role="presentation">
              {linkControls.map((control) => (
                <g key={control.id} className="cluster-link" {...linkData(control)} {...pointerProps(control)}>
                  <path className="link-hit-area" d={pathData(control.link.path)} />
                  <path className="link-line" d={pathData(control.link.path)} />
                </g>
              ))}
              {linkControls.map((control) => (
                <g key={control.id} className="cluster-link" {...linkData(control)} {...buttonProps(control)}>
                  <LinkHandle link={control.link} state={control.state} />
                </g>
              ))}
              {!dense && linkControls.map(({ id, link, state }) => <LinkLatency key={id} link={link} state={state} />)}
            </svg>
            {clients.map((client) => (
              <div
                key={placeName(client)}
                className="cluster-client"
                style={boxStyle(boxOf(layout, placeName(client)))}
              >
                <b>{client.name}</b> <span>{client.note}</span>
              </div>
            ))}
            <MessageLayer flights={flights} progress={progress} tintOf={tintOf} />
          </div>
        )}
      </div>
      {menu !== undefined && (
        <NodeMenu
          key={menu.name}
          {...menu}
          actions={nodeControls.find(({ id }) => id === menu.name)?.actions ?? []}
          onCommand={onCommand}
          onClose={() => setMenu(undefined)}
        />
      )}
      <ClusterLegend>
        {active === undefined || isLocked ? (
          !isPlaying && instruction
        ) : (
          <>
            <code>{active.label}</code> {active.description}
          </>
        )}
      </ClusterLegend>
    </>
  );
}

interface Shape extends GraphContent {
  /** The ends of each link that is drawn. */
  readonly pairs: readonly GraphLink['ends'][];
  /** By index in `pairs`, the round-trip time of a slow link. It is empty or missing for a link without a label. */
  readonly latencies: readonly string[];
}

/** Everything that the geometry depends on. */
function shapeOf({ model, clients, cardHeights, textWidths }: ClusterPicture): Shape {
  const { nodes, sides, cutLinks } = model;
  // Workers and auxiliary machines, such as controllers, form a second tier below the members.
  // A single auxiliary machine fits in the ring of the members.
  const hasTiers =
    nodes.some(({ group }) => group === 'worker') || nodes.filter(({ group }) => group === 'auxiliary').length > 1;
  // Every two of these nodes have a link. In a large cluster, there would be too many.
  const linked =
    nodes.length > MAX_LINKED_NODES
      ? []
      : nodes.flatMap(({ name, condition }) => (condition === 'removed' ? [] : [name]));
  const pairs = linked.flatMap((a, i) => linked.slice(i + 1).map((b) => [a, b] as const));
  // Other links are drawn only if they are cut.
  const cuts = cutLinks
    .map(({ from, to }) => [from, to] as const)
    .filter((ends) => !ends.every((name) => linked.includes(name)));
  return {
    ...textWidths,
    nodes: nodes.map(({ name, side, group }) => ({
      name,
      side: sides.length > 1 ? side : 0,
      isLower: hasTiers && group !== 'member',
      height: cardHeights.get(name) ?? 0,
    })),
    clients: clients.map(({ note: _, ...place }) => place),
    pairs: [...pairs, ...cuts.slice(0, MAX_SPARSE_LINKS)],
    latencies:
      pairs.length > MAX_SPARSE_LINKS
        ? []
        : pairs.map((ends) => slowLinkLabel(linkBetween(model, ...endsIn(model, { ends })))),
  };
}

/** The index of the side of the partition that holds `name`, or -1 if none does. */
const sideOf = ({ sides }: StageModel, name: string): number => sides.findIndex((side) => side.includes(name));

function endsIn(model: StageModel, { ends: [a, b] }: Pick<GraphLink, 'ends'>): readonly [LinkEnd, LinkEnd] {
  return [
    { name: a, side: sideOf(model, a) },
    { name: b, side: sideOf(model, b) },
  ];
}

/** `crosses` is true for a link between two sides of a partition. */
function linkStateName({ forward, backward }: LinkState, crosses: boolean): 'up' | 'partitioned' | 'cut' {
  if (forward && backward) return 'up';
  return crosses && !forward && !backward ? 'partitioned' : 'cut';
}
