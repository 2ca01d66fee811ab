import { formatValue } from '../../lang/format.ts';
import { sitesOf } from '../../session/cluster-overview.ts';
import { formatNetwork } from '../../session/script.ts';
import { type ClusterSetup, listSites, machineNamesOf, type SessionState } from '../../session/state.ts';

// Gives a compared cluster the distances of the baseline, as far as it has the same nodes. With `net="a b c | d e"`,
// four nodes get `a b c | d`, and three nodes are all in one site.

type Setup = Omit<ClusterSetup, 'seed'>;

/**
 * The value of `net=` for the cluster `own`. As in a script, a name that it lacks stands for the node at that position.
 */
export function translateNetwork(baseline: Setup, own: Setup): string {
  const ownNames = machineNamesOf(own);
  const translateNode = (name: string): string | undefined => {
    if (ownNames.includes(name)) return name;
    const counterpart = own.nodes[baseline.nodes.indexOf(name)];
    return baseline.nodes.some((node) => node === counterpart) ? undefined : counterpart;
  };

  const far = baseline.far.flatMap(({ between, roundTripUs }): Setup['far'] => {
    const [a = -1, b = -1] = between.map((node) => own.nodes.indexOf(translateNode(baseline.nodes[node] ?? '') ?? ''));
    return a < 0 || b < 0 ? [] : [{ between: [a, b], roundTripUs }];
  });

  // The cluster's own data centres replace those of the baseline.
  const hasDataCentres = listSites({ ...own, net: 'wan' }).length > 0;
  const original = hasDataCentres ? baseline.sites : listSites(baseline);
  if (original.length === 0) return formatNetwork({ ...own, net: baseline.net, far }) || 'lan';

  const named = original.map((site) => site.flatMap((name) => translateNode(name) ?? []));
  const rest = own.nodes.filter((name) => !named.some((site) => site.includes(name)));
  // A list needs two sites, so the nodes that the baseline leaves unnamed may have to be named.
  const sites = [...named, rest].filter((site) => site.length > 0);
  const listed = sites.length > 2 && rest.length > 0 ? sites.slice(0, -1) : sites;
  return formatNetwork({ ...own, net: 'lan', sites: listed.length > 1 ? listed : [], far }) || 'lan';
}

/** The distances between a cluster's servers, as an option of `use`. */
export function describeNetwork(state: SessionState): string {
  const { servers, setup } = state;
  const sites = sitesOf(state)
    .map(({ nodes }) => nodes.filter((name) => servers.includes(name)))
    .filter((site) => site.length > 0);
  return `net=${formatValue(formatNetwork({ ...setup, sites }) || 'lan')}`;
}
