import { isProblem, Problem } from '../../../core/problem.ts';
import { clipInput } from '../../../core/text.ts';
import { parseDuration } from '../../../core/units.ts';
import type { OperationCall, Options } from '../../system.ts';
import { resourceTypes } from './resource-types.ts';

/**
 * kubectl arguments, normalised from forms such as `deployment/web`, `deployment web`,
 * `-f web.yaml` and `pods -o wide`.
 */
interface ParsedArgs {
  readonly positionals: readonly string[];
  readonly options: Options;
}

interface Flag {
  readonly spellings: readonly string[];
  readonly option: string;
  /** The subcommands on which the flag is simulated. Absent if that is all of them. */
  readonly verbs?: readonly string[];
  /** The flag takes no value. */
  readonly isSwitch?: true;
}

const FLAGS: readonly Flag[] = [
  { spellings: ['-n', '--namespace'], option: 'namespace' },
  { spellings: ['--request-timeout'], option: 'request-timeout' },
  { spellings: ['-o', '--output'], option: 'output', verbs: ['get'] },
  { spellings: ['--raw'], option: 'raw', verbs: ['get'] },
  { spellings: ['-A', '--all-namespaces'], option: 'all-namespaces', verbs: ['get'], isSwitch: true },
  { spellings: ['-f', '--filename'], option: 'filename', verbs: ['apply', 'replace', 'scale'] },
  { spellings: ['--replicas'], option: 'replicas', verbs: ['apply', 'replace', 'scale'] },
  { spellings: ['--image'], option: 'image', verbs: ['apply', 'replace'] },
  { spellings: ['--grace-period'], option: 'grace-period', verbs: ['apply', 'replace', 'delete', 'drain'] },
  // `replace --force` is missing because it deletes the object and creates it again.
  { spellings: ['--force'], option: 'force', verbs: ['apply', 'delete', 'drain'], isSwitch: true },
  { spellings: ['--now'], option: 'now', verbs: ['delete'], isSwitch: true },
  // These concern only kinds of pods that are not simulated.
  {
    spellings: ['--ignore-daemonsets', '--delete-emptydir-data'],
    option: 'evict-any',
    verbs: ['drain'],
    isSwitch: true,
  },
];

/** A short flag with its value attached, such as `-owide`. */
const FLAG_WITH_VALUE = /^(-[on])(.+)$/;
/** A file name such as `web.yaml`, as opposed to a path, a URL or `-` for standard input. */
const PLAIN_FILE_NAME = /^\w[\w.-]*$/;

function findFlag(verb: string, spelling: string): Flag | undefined {
  return FLAGS.find(
    ({ spellings, verbs }) => spellings.includes(spelling) && (verbs === undefined || verbs.includes(verb)),
  );
}

/** Manifests are not read, so a file stands for the workload of its name. */
export const workloadNamedBy = (file: string): string => file.replace(/\.(ya?ml|json)$/, '');

/** Moves flags into the options: `get deployment/web -o wide` gives `deployment`, `web` and the option `output`. */
export function parseArgs({ verb, rest = [], options }: OperationCall): ParsedArgs | Problem {
  const positionals: string[] = [];
  const flags: Record<string, string> = { ...options };
  for (let i = 0; i < rest.length; i++) {
    const arg = rest[i] as string;
    if (!arg.startsWith('-')) {
      // The first argument may be `type/name`.
      positionals.push(...(positionals.length === 0 ? arg.split('/') : [arg]));
      continue;
    }

    const [, spelling = arg, attached] = FLAG_WITH_VALUE.exec(arg) ?? [];
    const flag = findFlag(verb, spelling);
    if (flag === undefined) return new Problem(`${verb} ${clipInput(arg)} is not simulated`, remedyFor(verb, arg));
    const value = flag.isSwitch === true ? 'true' : (attached ?? rest[++i]);
    if (value === undefined) return new Problem(`${arg} needs a value`, `put a value after the flag; see help ${verb}`);

    if (flag.option !== 'filename') flags[flag.option] = value;
    else if (PLAIN_FILE_NAME.test(value)) positionals.push(workloadNamedBy(value));
    else
      return new Problem(
        'reading manifests is not simulated',
        `name the workload and its fields: ${verb} web replicas=2`,
      );
  }

  const normalized = validateFlags(flags, positionals) ?? withRequestTimeout(flags);
  if (isProblem(normalized)) return normalized;
  const { raw } = normalized;
  // The tokenizer splits an unquoted path at `=`, so join it again.
  return raw === undefined
    ? { positionals, options: normalized }
    : parseRawPath([raw, ...positionals].join(''), normalized);
}

function remedyFor(verb: string, flag: string): string {
  if (flag === '-w' || flag.startsWith('--watch')) return 'nearest equivalent: wait 10s, then repeat the get';
  if (['--all', '-l', '--selector', '-f', '--filename'].includes(flag))
    return `name one object; help ${verb} has an example`;
  return `leave it out; help ${verb} lists the supported options`;
}

function validateFlags(flags: Options, positionals: readonly string[]): Problem | undefined {
  const { output = 'wide', namespace = 'default', 'grace-period': gracePeriod = '-1' } = flags;
  if (!['wide', 'name'].includes(output))
    return new Problem(`the output format "${clipInput(output)}" is not simulated`, 'use -o wide or -o name');
  if (namespace !== 'default')
    return new Problem(
      `namespace "${clipInput(namespace)}" is not simulated`,
      'all objects, including leases, are in the default namespace',
    );
  // Nodes (`no`, `node`, `nodes`) belong to no namespace.
  const namesNamespacedObject = positionals.length > 1 && !positionals[0]?.startsWith('no');
  if ('all-namespaces' in flags && namesNamespacedObject)
    return new Problem('an object cannot be named together with --all-namespaces', 'leave out the name or the flag');
  if (!/^-?\d+$/.test(gracePeriod))
    return new Problem(
      `--grace-period must be a whole number, not "${clipInput(gracePeriod)}"`,
      'give it in seconds: --grace-period=30',
    );
  return undefined;
}

/** The position between a unit and the next number. */
const AFTER_UNIT = /(?<=[a-z])(?=\d)/;

/** Parses a duration such as `1m30s` into microseconds. */
export function parseGoDuration(text: string): number | Problem {
  let totalUs = 0;
  for (const part of text.split(AFTER_UNIT)) {
    const us = parseDuration(part);
    if (isProblem(us)) return us;
    totalUs += us;
  }
  return totalUs;
}

/** Converts `--request-timeout`, in seconds or as a Go duration, to the option `timeout`. 0 means no timeout. */
function withRequestTimeout({ 'request-timeout': given, ...flags }: Options): Options | Problem {
  if (given === undefined) return flags;
  const totalUs = parseGoDuration(/^\d+$/.test(given) ? `${given}s` : given);
  if (isProblem(totalUs)) return totalUs;
  const { timeout: _, ...others } = flags;
  return totalUs === 0 ? others : { ...others, timeout: `${totalUs / 1000}ms` };
}

/**
 * Captures the API group, resource type, name and resourceVersion of a path such as
 * `/apis/apps/v1/namespaces/default/deployments/web?resourceVersion=0`. Only the type is required: `/api/v1/pods`.
 */
const API_PATH =
  /^\/(?:api|apis\/([\w.]+))\/v1(?:\/namespaces\/default)?\/(\w+)(?:\/([\w.-]+))?\/?(?:\?resourceVersion=(\d{1,9}))?$/;

/**
 * Parses the path of `get --raw`, the only way to read at a resourceVersion with the real kubectl.
 */
function parseRawPath(path: string, options: Options): ParsedArgs | Problem {
  const [, group, plural = '', name, resourceVersion] = API_PATH.exec(path) ?? [];
  const qualifiedName = group === undefined ? plural : `${plural}.${group}`;
  if (!resourceTypes.some(({ qualified }) => qualified === qualifiedName))
    return new Problem(
      `the path "${clipInput(path)}" is not simulated`,
      'for example: get --raw "/api/v1/pods?resourceVersion=0"',
    );
  return {
    positionals: name === undefined ? [plural] : [plural, name],
    options: resourceVersion === undefined ? options : { ...options, resourceVersion },
  };
}
