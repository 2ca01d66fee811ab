import type { Tool } from '../system.ts';
import { workloadNamedBy } from './kubectl/arguments.ts';

// How a line that begins with `kubectl` is read. Its subcommands are this system's own verbs, so `forms` lists only
// those that are not simulated. The simulator accepts more than the real tool, and the notes below say so.

const GO_DURATION = /^(?:0|(?:[\d.]+(?:[nuµμm]?s|m|h))+)$/;
/** The program `kubectl` or its alias `k`, which may follow a path or a client's label. */
const KUBECTL_PROGRAM = /(?:^|[\s:/])(?:kubectl|k)\s/;
/** Captures a long flag's name and its value, if any: `--replicas=2` or `--replicas 2`. */
const LONG_FLAG = /\s--([\w-]+)(?:[=\s]+["']?(?!--)([^\s"'@]+))?/g;
/** The simulator's options, which it also accepts as flags. */
const SIMULATOR_OPTION = /^(?:resourceVersion|rv|level|wait-timeout|max-time|o|n)$/i;
/** Captures the verb and the file of a command such as `apply -f web.yaml`. */
const MANIFEST_ARGUMENT = /(?:^|\s)(apply|replace|scale)\s(?:.*\s)?(?:-f|--filename)\s+["']?([\w.-]+)/;

/** Names the first flag that runs here, although the real kubectl refuses it. */
function noteRefusedFlag(command: string): string | undefined {
  if (!KUBECTL_PROGRAM.test(command)) return undefined;
  const manifestVerb = /\s(apply|replace)\s/.exec(command)?.[1];
  for (const [, flag = '', value = ''] of command.matchAll(LONG_FLAG)) {
    if (manifestVerb !== undefined && ['replicas', 'image', 'kind'].includes(flag))
      return `The real kubectl ${manifestVerb} has no --${flag}: it reads that field from the manifest.`;
    if (SIMULATOR_OPTION.test(flag)) return `The real kubectl has no --${flag}.`;
    if (manifestVerb === 'replace' && flag === 'grace-period' && Number(value) >= 0)
      return 'The real kubectl replace takes --grace-period only with --force.';
    if (flag.endsWith('timeout') && !GO_DURATION.test(value) && !/^\d+$/.test(value))
      return `The real kubectl refuses --${flag}=${value}: its units are ns, us, ms, s, m and h.`;
    if (['force', 'wait'].includes(flag) && /^(?:yes|no|on|off)$/i.test(value) && command.includes(`--${flag}=`))
      return `The real kubectl refuses --${flag}=${value}: write true or false.`;
  }
  return undefined;
}

/** Also applies without `kubectl`, where `-f` means the same. */
function noteUnreadManifest(command: string): string | undefined {
  const [, verb, file] = MANIFEST_ARGUMENT.exec(command) ?? [];
  if (file === undefined) return undefined;
  const fields = verb === 'scale' ? '' : ', with only the fields given here. A new one has 1 replica by default';
  return `The file ${file} was not read. It is assumed to describe the workload ${workloadNamedBy(file)}${fields}.`;
}

function noteDifferences(command: string): string | undefined {
  const notes = [noteUnreadManifest(command), noteRefusedFlag(command)].filter((note) => note !== undefined);
  return notes.length === 0 ? undefined : notes.join('\n');
}

export const tools: readonly Tool[] = [
  {
    programs: ['kubectl', 'k'],
    syntax: 'shell',
    ownVerbs: true,
    noteOn: noteDifferences,
    ports: [6443],
    // These lines are translated, not passed on as typed: those with connection or wait flags, and the commands that
    // wait by default, `drain` and `delete pod`.
    precedes:
      /\b(?:kubectl|k) (?:.* )?(?:-s|--server|--insecure-skip-tls-verify|--token|--context|--kubeconfig|--timeout|--wait|drain|delete (?:.* )?po(?:ds?)?)\b/i,
    defaults: { wait: 'true' },
    flags: {
      '-s --server': 'host',
      '-n --namespace': 'namespace=<value>',
      '--request-timeout': 'request-timeout=<value>',
      '--wait': 'wait=<value>',
      '--timeout': 'wait-timeout=<value>',
      '--token --certificate-authority --client-certificate --client-key': 'ignored',
      '--context --kubeconfig KUBECONFIG -l --selector --field-selector --current-replicas --cascade --dry-run':
        'unsupported',
    },
    harmless:
      '--insecure-skip-tls-verify --insecure-skip-tls-verify=true --timeout=0 --timeout=0s --wait --cascade=background ' +
      '--dry-run=none --ignore-daemonsets=true --delete-emptydir-data=true',
    flagLimits: {
      '--wait': { command: /^delete/ },
      '--timeout': { command: /^(?:delete|drain)/ },
      '--timeout=0': {},
      '--timeout=0s': {},
    },
    flagRemedies: {
      '--timeout': 'only delete and drain wait here; to limit the request, use --request-timeout',
      '--dry-run': 'run the command without it, then undo',
    },
    otherwise: 'apply, get, scale, delete, cordon, drain, state',
    forms: [
      { typed: 'create deployment|deploy <name> ...', nearest: 'apply <name> replicas=COUNT image=IMAGE @<host>' },
      { typed: 'create|run|expose ...', nearest: 'apply NAME replicas=COUNT image=IMAGE @<host>' },
      {
        typed: 'edit|patch ...',
        remedy: 'change a Deployment or StatefulSet with apply, and a node with cordon or uncordon',
      },
      { typed: 'set image ...', nearest: 'apply NAME image=IMAGE @<host>' },
      { typed: 'describe <type> [<object>]', nearest: 'get <type> <object> -o wide @<host>' },
      { typed: 'rollout status|history ...', nearest: 'get deployments, or get statefulsets' },
      { typed: 'rollout ...', nearest: 'apply NAME image=IMAGE @<host>' },
      { typed: 'exec|port-forward ...', nearest: 'curl NAME@NODE' },
      { typed: 'wait ...', nearest: 'settle' },
      {
        typed: 'taint ...',
        remedy:
          'use cordon, uncordon or drain; for out-of-service, check that the node is off, then drain NODE --grace-period=0',
      },
      { typed: 'logs|top|events|cluster-info ...', nearest: 'state NODE, or why' },
      { typed: 'config use-context|set-cluster ...', nearest: 'as <client>@NODE' },
    ],
  },
];
