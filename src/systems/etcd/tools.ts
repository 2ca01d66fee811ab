import { STATE_VIEW_NOTE } from '../helpers.ts';
import type { Tool } from '../system.ts';

export const tools: readonly Tool[] = [
  {
    programs: ['etcdctl'],
    syntax: 'shell',
    ports: [2379],
    clusterFlag: '--cluster',
    flags: {
      '--endpoints ETCDCTL_ENDPOINTS': 'host',
      '--consistency': 'level=<value>',
      '--command-timeout': 'timeout=<value>',
      '--cacert --cert --key --user --password --peer-urls ETCDCTL_CACERT ETCDCTL_CERT ETCDCTL_KEY': 'ignored',
      '-w --write-out ETCDCTL_API --lease --rev --limit --dial-timeout': 'unsupported',
    },
    harmless: 'ETCDCTL_API=3 --print-value-only --insecure-skip-tls-verify -w=table -w=simple --write-out=table --write-out=simple',
    flagRemedies: { '--lease': 'nearest equivalent: set x v ttl=10s' },
    otherwise: 'set, read, delete, cas, member, show',
    forms: [
      { typed: 'put <key> <value>', runs: 'set <key> <value> @<host> driver=etcdctl' },
      { typed: 'get <key>', runs: 'read <key> @<host> driver=etcdctl' },
      { typed: 'del <key>', runs: 'delete <key> @<host> driver=etcdctl' },
      {
        typed: 'endpoint health',
        runs: 'read health @<host> driver=etcdctl',
        note: 'The health check is a linearizable read of the key health.',
      },
      { typed: 'endpoint status', runs: 'state <running>', note: STATE_VIEW_NOTE },
      { typed: 'endpoint status|health --cluster', runs: 'show', note: STATE_VIEW_NOTE },
      { typed: 'member list', runs: 'show', note: STATE_VIEW_NOTE },
      { typed: 'member add <name>', runs: 'member add <name> @<host>' },
      { typed: 'member remove <name>', runs: 'member remove <name> @<host>' },
      { typed: 'member ...', nearest: 'member add d, or member remove c', note: 'members are voters, identified by name' },
      { typed: 'get|watch <key> ...', nearest: 'read <key> @<host>', note: 'ranges and watches are not simulated' },
      { typed: 'del <key> ...', nearest: 'delete <key> @<host>', note: 'ranges are not simulated' },
      { typed: 'txn ...', nearest: 'cas x old new' },
      { typed: 'lease grant <n>', nearest: 'set x v ttl=<n>s', note: 'a simulated lease is granted together with its key' },
      { typed: 'lease ...', nearest: 'set x v ttl=10s', note: 'a simulated lease belongs to one key and is never renewed' },
      { typed: 'lock|elect ...', nearest: 'cas lock none me' },
      { typed: 'move-leader ...', nearest: 'crash the leader, or start with use etcd leader=b' },
      { typed: 'snapshot ...', nearest: 'fork backup, and later switch backup' },
      { typed: 'compact|compaction|defrag|alarm ...', nearest: 'log <node>' },
    ],
  },
  {
    programs: ['etcd'],
    syntax: 'shell',
    flags: { '--name': 'host', '--data-dir': 'directory' },
    otherwise: 'restart a, use etcd',
    forms: [{ typed: '--force-new-cluster', runs: 'restart <node> force-new-cluster=true' }],
  },
  {
    programs: ['etcdutl'],
    syntax: 'shell',
    otherwise: 'state, log',
    forms: [{ typed: 'snapshot ...', nearest: 'fork backup, and later switch backup' }],
  },
];
