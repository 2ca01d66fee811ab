import { Problem } from '../../core/problem.ts';
import { roleOfTarget, STATE_VIEW_NOTE } from '../helpers.ts';
import type { Tool, ToolForm, ToolTarget } from '../system.ts';

// The commands of etcd's tools that are accepted; `Tool` in system.ts describes the fields. Each *form* has a pattern,
// `typed`, and our command, `runs`: `etcdctl put x 1` becomes `set x 1 driver=etcdctl`. A form without `runs` is
// refused, with a suggestion. Just before a form runs, its `check` may refuse it, and its `variant` may add a note.
// Both receive the `values` of the placeholders and flags: `--peer-urls` gives `peerUrls`.

/** Captures the host of a peer URL with the default port. */
const PEER_URL = /^https?:\/\/([^:]+):2380$/;

/** Says what the real etcdctl would require of a command that runs here all the same. */
function listSpellingNotes(
  command: string,
  { name, peerUrls, consistency = 'l', format, value = '' }: ToolTarget['values'],
): readonly string[] {
  const addsMember = command.startsWith('member add');
  const notes: string[] = [];
  if (addsMember && !/^https?:\/\//.test(peerUrls ?? ''))
    notes.push('The real etcdctl needs --peer-urls=http://HOST:2380.');
  else if (addsMember && PEER_URL.exec(peerUrls ?? '')?.[1] !== name)
    notes.push('The peer URL is assumed to be right. With a wrong one, a real member counts but cannot start.');
  if (!addsMember && peerUrls !== undefined) notes.push('The real etcdctl has no --peer-urls for this command.');
  if (!/^[ls]$/.test(consistency)) notes.push('The real etcdctl accepts only l or s for --consistency.');
  if (format === 'table' && !/^(?:member list|endpoint)/.test(command))
    notes.push('The real etcdctl has no table format for this command.');
  if (/^-\d/.test(value)) notes.push('The real etcdctl reads a negative number as a flag, unless it follows --.');
  return notes;
}

function withSpellingNotes(form: ToolForm): ToolForm {
  if (form.runs === undefined) return form;
  const variant = ({ values }: ToolTarget): Pick<ToolForm, 'note'> | undefined => {
    const notes = listSpellingNotes(form.typed, values);
    return notes.length === 0 ? undefined : { note: [form.note ?? '', ...notes].join(' ').trim() };
  };
  return { ...form, variant };
}

function checkPeerUrl({ values: { name, node, peerUrls = '' }, servers, inspect }: ToolTarget): Problem | undefined {
  const [, host = ''] = PEER_URL.exec(peerUrls) ?? [];
  // If the endpoint is down, another one may answer.
  const members = [node, ...servers].map((server) => inspect(server)?.members).find((known) => known !== undefined);
  if (host === name || !members?.includes(servers.indexOf(host))) return undefined;
  return new Problem(
    `that peer URL belongs to ${host}, and real etcd refuses a URL that a member has`,
    `use --peer-urls=http://${name}:2380, or remove ${host} first if ${name} replaces it`,
  );
}

function checkStopped(target: ToolTarget): Problem | undefined {
  const { node } = target.values;
  if (roleOfTarget(target) === 'down') return undefined;
  return new Problem(
    `a second etcd on ${node} is not simulated`,
    `stop the first with crash ${node}; nearest equivalent: restart ${node} force-new-cluster=true`,
  );
}

export const tools: readonly Tool[] = [
  {
    programs: ['etcdctl'],
    syntax: 'shell',
    ports: [2379],
    clusterFlag: '--cluster',
    flags: {
      '--endpoints ETCDCTL_ENDPOINTS': 'host',
      '--consistency': 'consistency',
      '--command-timeout': 'timeout=<value>',
      '--peer-urls': 'peerUrls',
      '--cacert --cert --key --user --password ETCDCTL_CACERT ETCDCTL_CERT ETCDCTL_KEY': 'ignored',
      '-w --write-out': 'format',
      'ETCDCTL_API --lease --rev --limit --dial-timeout': 'unsupported',
    },
    harmless: 'ETCDCTL_API=3 --print-value-only --insecure-skip-tls-verify',
    flagLimits: {
      '--consistency': { command: /^(?:get |member list)/i },
      // A timeout of zero expires at once, whereas ours would never expire.
      '--command-timeout': { value: /^(?=.*[1-9])[\d.]+(?:[uµm]?s|m|h)$/ },
      '-w': { value: /^(?:simple|table)$/ },
      '--write-out': { value: /^(?:simple|table)$/ },
    },
    defaults: { level: 'linearizable', timeout: '5s' },
    // Without --endpoints, etcdctl knows only the local member, so it must not fail over if that is unusable.
    staysLocal: (_settings, isNodeUsable) => !isNodeUsable,
    flagRemedies: { '--lease': 'nearest equivalent: set KEY VALUE ttl=10s' },
    otherwise: 'set, read, delete, cas, member, show',
    forms: [
      { typed: 'put <key> <value>', runs: 'set <key> <value> @<host> driver=etcdctl' },
      { typed: 'get <key>', runs: 'read <key> @<host> driver=etcdctl level=<consistency>' },
      { typed: 'del <key>', runs: 'delete <key> @<host> driver=etcdctl' },
      {
        typed: 'endpoint health',
        runs: 'read health @<host> driver=etcdctl',
        note: 'The health check is a linearizable read of the key health.',
      },
      { typed: 'endpoint status', runs: 'state <node>', note: `${STATE_VIEW_NOTE} Add --cluster to see every node.` },
      { typed: 'endpoint status|health --cluster', runs: 'show', note: STATE_VIEW_NOTE },
      { typed: 'member list', runs: 'show', note: STATE_VIEW_NOTE },
      {
        typed: 'member add <name>',
        runs: 'member add <name> @<host> driver=etcdctl',
        successNote: 'This also starts the new member.',
        check: checkPeerUrl,
      },
      {
        typed: 'member remove <name>',
        runs: 'member remove <name> @<host> driver=etcdctl',
        note: "The name stands for the member's hexadecimal ID.",
      },
      {
        typed: 'member ...',
        nearest: 'member add NODE, or member remove NODE',
        note: 'members are voters, identified by name',
      },
      { typed: 'get|watch <key> ...', nearest: 'read <key> @<host>', note: 'ranges and watches are not simulated' },
      { typed: 'del <key> ...', nearest: 'delete <key> @<host>', note: 'ranges are not simulated' },
      { typed: 'txn ...', nearest: 'cas KEY OLD NEW' },
      {
        typed: 'lease grant <n>',
        remedy: 'add ttl=<n>s to the set or cas that writes the key',
        note: 'a simulated lease is granted together with its key',
      },
      {
        typed: 'lease ...',
        remedy: 'help etcd describes the simulated leases',
        note: 'a simulated lease belongs to one key and has no ID',
      },
      {
        typed: 'lock|elect ...',
        remedy: 'cas KEY none OWNER ttl=10s takes a free lock, but does not wait for it or keep it alive',
      },
      { typed: 'move-leader ...', nearest: 'crash the leader, or start with use etcd leader=NODE' },
      { typed: 'snapshot ...', nearest: 'fork backup, and later switch backup' },
      { typed: 'compact|compaction|defrag|alarm ...', nearest: 'log <node>' },
    ].map(withSpellingNotes),
  },
  {
    programs: ['etcd'],
    syntax: 'shell',
    strictArguments: true,
    flags: { '--name': 'host', '--data-dir': 'directory' },
    flagRemedies: { '--initial-cluster-state': 'nearest equivalent: restart NODE initial-cluster-state=existing' },
    otherwise: 'restart a, use etcd',
    forms: [{ typed: '--force-new-cluster', runs: 'restart <node> force-new-cluster=true', check: checkStopped }],
  },
  {
    programs: ['etcdutl'],
    syntax: 'shell',
    otherwise: 'state, log',
    forms: [{ typed: 'snapshot ...', nearest: 'fork backup, and later switch backup' }],
  },
];
