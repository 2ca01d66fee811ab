import type { MachineId } from '../../core/ids.ts';
import { parseNameGroups } from '../../core/name-groups.ts';
import { isProblem, Problem } from '../../core/problem.ts';
import { TokenRing } from '../../protocols/token-ring.ts';

type DataCentres = readonly (readonly MachineId[])[];

/**
 * Replica placement by NetworkTopologyStrategy: a range is stored on the next `localRf` nodes of
 * each data centre, clockwise from its owner. `rf` is the total over all data centres.
 */
export class NetworkTopology extends TokenRing {
  readonly dataCentres: DataCentres;
  readonly dataCentreCount: number;
  readonly localRf: number;
  private readonly dataCentreByNode: number[] = [];

  constructor(dataCentres: DataCentres, localRf: number) {
    super(dataCentres.flat().length, localRf * dataCentres.length);
    this.dataCentres = dataCentres;
    this.dataCentreCount = dataCentres.length;
    this.localRf = localRf;
    for (const [dc, nodes] of dataCentres.entries()) for (const node of nodes) this.dataCentreByNode[node] = dc;
  }

  dataCentreOf(node: MachineId): number {
    return this.dataCentreByNode[node] as number;
  }

  inDataCentre(dc: number, nodes: readonly MachineId[]): readonly MachineId[] {
    return this.dataCentreCount === 1 ? nodes : nodes.filter((node) => this.dataCentreByNode[node] === dc);
  }

  /** Keeps the first `count` nodes of each data centre, in their order. */
  firstOfEachDataCentre(count: number, nodes: readonly MachineId[]): readonly MachineId[] {
    const seen: number[] = [];
    return nodes.filter((node) => {
      const dc = this.dataCentreOf(node);
      seen[dc] = (seen[dc] ?? 0) + 1;
      return seen[dc] <= count;
    });
  }

  override replicasOfRange(range: number): readonly MachineId[] {
    if (this.dataCentreCount === 1) return super.replicasOfRange(range);
    const clockwise = Array.from({ length: this.size }, (_, i) => (range + i) % this.size);
    return this.firstOfEachDataCentre(this.localRf, clockwise);
  }
}

export function dataCentreName(dc: number): string {
  return `dc${dc + 1}`;
}

/** Parses `dc="a b c | d e f"`. Without the option, all nodes are in one data centre. */
export function parseDataCentres(text: string | undefined, names: readonly string[]): DataCentres | Problem {
  if (text === undefined) return [names.map((_, node) => node)];
  const remedy = 'list each node once, as in: use cassandra nodes=6 dc="a b c | d e f"';
  const groups = parseNameGroups(text, {
    empty: (dc) => new Problem(`data centre ${dataCentreName(dc)} has no nodes`, remedy),
    repeated(name, first, dc) {
      const here = dataCentreName(dc);
      if (first === dc) return new Problem(`node ${name} is listed twice in ${here}`, remedy);
      return new Problem(`node ${name} is in two data centres, ${dataCentreName(first)} and ${here}`, remedy);
    },
  });
  if (isProblem(groups)) return groups;

  const listed = groups.flat();
  const unknown = listed.find((name) => !names.includes(name));
  if (unknown !== undefined) return new Problem(`dc lists "${unknown}", which is not a node of this cluster`, remedy);
  const missing = names.find((name) => !listed.includes(name));
  if (missing !== undefined) return new Problem(`node ${missing} is in no data centre`, remedy);
  return groups.map((group) => group.map((name) => names.indexOf(name)));
}
