import { isProblem, Problem } from '../../core/problem.ts';
import { clipInput } from '../../core/text.ts';
import type { OperationCall, OperationSpec, Options, SystemRequest } from '../system.ts';
import { isWorkload, parseResourceType, resourceTypes } from './kubectl/resource-types.ts';
import type { KubectlRequest } from './kubectl/state.ts';
import { timeoutOf } from './options.ts';

/**
 * kubectl arguments, normalised from forms such as `deployment/web`, `deployment web`,
 * `-f web.yaml` and `pods -o wide`.
 */
interface ParsedArgs {
  readonly positionals: readonly string[];
  readonly options: Options;
}

const VALUE_FLAGS: Readonly<Record<string, string>> = {
  '-o': 'output',
  '--output': 'output',
  '-n': 'namespace',
  '--namespace': 'namespace',
  '--replicas': 'replicas',
  '--image': 'image',
  '--grace-period': 'grace-period',
  '--request-timeout': 'timeout',
  '--raw': 'raw',
};
/** Flags that are accepted but have no effect in the simulation. */
const IGNORED_FLAGS = new Set(['-a', '-A', '--all-namespaces', '--ignore-daemonsets', '--delete-emptydir-data', '--now']);

function parseArgs({ verb, rest = [], options }: OperationCall): ParsedArgs | Problem {
  const positionals: string[] = [];
  const flags: Record<string, string> = { ...options };
  for (let i = 0; i < rest.length; i++) {
    const arg = rest[i] as string;
    const flag = VALUE_FLAGS[arg];
    if (flag !== undefined) {
      const value = rest[++i];
      if (value === undefined) return new Problem(`error: flag needs an argument: ${arg}`, `put a value after the flag; see help ${verb}`);
      flags[flag] = value;
    } else if (arg === '--force') flags['force'] = 'true';
    else if (arg === '-f' || arg === '--filename') positionals.push((rest[++i] ?? '').replace(/\.(ya?ml|json)$/, ''));
    else if (arg === '-owide') flags['output'] = 'wide';
    else if (arg.startsWith('-') && !IGNORED_FLAGS.has(arg))
      return new Problem(`error: unknown flag: ${clipInput(arg)}`, `help ${verb} lists the supported options`);
    else if (!IGNORED_FLAGS.has(arg)) positionals.push(...(positionals.length === 0 ? arg.split('/') : [arg]));
  }
  if (flags['output'] !== undefined && !['wide', 'name'].includes(flags['output']))
    return new Problem(
      `error: unable to match a printer suitable for the output format "${clipInput(flags['output'])}"`,
      'use -o wide or -o name',
    );
  const { namespace = 'default', raw } = flags;
  if (namespace !== 'default')
    return new Problem(
      `namespace "${clipInput(namespace)}" is not simulated`,
      'all objects, including leases, are in the default namespace',
    );
  // The tokenizer splits an unquoted path at `=`, so join it again.
  return raw === undefined ? { positionals, options: flags } : parseRawPath([raw, ...positionals].join(''), flags);
}

const API_PATH = /^\/(?:api|apis\/[\w.]+)\/v1(?:\/namespaces\/default)?\/([\w./-]+)(?:\?resourceVersion=(\d{1,9}))?$/;

/**
 * Parses the path of `get --raw`, the only way to read at a resourceVersion with the real kubectl.
 */
function parseRawPath(path: string, options: Options): ParsedArgs | Problem {
  const [, resourcePath, resourceVersion] = API_PATH.exec(path) ?? [];
  if (resourcePath === undefined)
    return new Problem(
      'Error from server (NotFound): the server could not find the requested resource',
      'for example: get --raw "/api/v1/pods?resourceVersion=0"',
    );
  return { positionals: resourcePath.split('/'), options: resourceVersion === undefined ? options : { ...options, resourceVersion } };
}

function refineCall(call: OperationCall, kind: OperationCall['kind'], options: Options, key?: string): OperationCall {
  return { ...call, kind, options, ...(key === undefined ? {} : { key }) };
}

/**
 * Parses `get pods` or `get deployment web`. Getting a single workload is recorded in the history
 * as a register read.
 */
function parseGet(call: OperationCall): OperationCall | Problem {
  const parsed = parseArgs(call);
  if (isProblem(parsed)) return parsed;
  const [resourceType, name, ...extra] = parsed.positionals;
  if (resourceType === undefined)
    return new Problem(
      'You must specify the type of resource to get.',
      `available types: ${resourceTypes.map(({ plural }) => plural).join(', ')}`,
    );
  const resource = parseResourceType(resourceType);
  if (isProblem(resource)) return resource;
  if (extra.length > 0)
    return new Problem(`unexpected second name "${clipInput(extra[0] as string)}"`, 'name one object, or list them all: get pods');
  const options = { ...parsed.options, resource: resource.plural, ...(name === undefined ? {} : { name }) };
  return isWorkload(resource) && name !== undefined ? refineCall(call, 'read', options, name) : refineCall(call, 'admin', options);
}

/** Object names must be RFC 1123 subdomains. */
const VALID_NAME = /^[a-z0-9]([a-z0-9-]*[a-z0-9])?(\.[a-z0-9]([a-z0-9-]*[a-z0-9])?)*$/;

/** Parses commands such as `apply web`, `scale deployment/web` and `replace -f web.yaml`. */
function parseWorkloadCommand(call: OperationCall): OperationCall | Problem {
  const parsed = parseArgs(call);
  if (isProblem(parsed)) return parsed;
  const { positionals, options } = parsed;
  const named = positionals.length > 1 ? parseResourceType(positionals[0] as string) : undefined;
  if (isProblem(named)) return new Problem(named.what, `for example: ${call.verb} web replicas=2`);
  const name = positionals.at(-1);
  if (name === undefined || name === '')
    return new Problem('error: must specify one of -f and -k', `for example: ${call.verb} web replicas=2`);
  if (positionals.length > 2)
    return new Problem(`unexpected argument "${clipInput(name)}" for ${call.verb}`, `for example: ${call.verb} web replicas=2`);
  const kind =
    options['kind'] === undefined
      ? named
      : resourceTypes.find((resource) => resource.kind.toLowerCase() === options['kind']?.toLowerCase());
  if (options['kind'] !== undefined && kind === undefined)
    return new Problem(
      `error: resource mapping not found for name: "${clipInput(name)}": no matches for kind "${clipInput(options['kind'])}" in version "apps/v1"`,
      'use kind=Deployment or kind=StatefulSet',
    );
  if (kind !== undefined && !isWorkload(kind))
    return new Problem(
      `${call.verb} supports only Deployments and StatefulSets here, not ${kind.plural}`,
      `for example: ${call.verb} web replicas=2`,
    );
  const title = kind?.kind ?? 'Deployment';
  if (!VALID_NAME.test(name) || name.length > 253)
    return new Problem(
      `The ${title} "${clipInput(name)}" is invalid: metadata.name: Invalid value: "${clipInput(name)}": a lowercase RFC 1123 subdomain must consist of lower case alphanumeric characters, '-' or '.', and must start and end with an alphanumeric character`,
      `for example: ${call.verb} web`,
    );
  const problem = validateSpec(call.verb, title, name, options);
  return problem ?? refineCall(call, 'merge', { ...options, ...(kind === undefined ? {} : { resource: kind.plural }) }, name);
}

function validateSpec(verb: string, title: string, name: string, { replicas, image }: Options): Problem | undefined {
  const count = replicas === undefined || !/^-?\d{1,9}$/.test(replicas) ? Number.NaN : Number(replicas);
  if (verb === 'scale' && replicas === undefined)
    return new Problem('error: required flag(s) "replicas" not set', 'for example: scale web replicas=3');
  if (verb === 'scale' && !(count >= 0))
    return new Problem(
      'error: The --replicas=COUNT flag is required, and COUNT must be greater than or equal to 0',
      'for example: scale web replicas=3',
    );
  if (count < 0)
    return new Problem(
      `The ${title} "${name}" is invalid: spec.replicas: Invalid value: ${count}: must be greater than or equal to 0`,
      'use replicas=0 to stop all pods',
    );
  if (replicas !== undefined && Number.isNaN(count))
    return new Problem(
      `Error from server (BadRequest): ${title} in version "v1" cannot be handled as a ${title}: json: cannot unmarshal string into Go struct field ${title}Spec.spec.replicas of type int32`,
      'replicas must be an integer',
    );
  if (count > MAX_REPLICAS) return new Problem(`the simulator cannot run ${count} replicas`, `use at most ${MAX_REPLICAS}`);
  if (image?.trim() === '')
    return new Problem(
      `The ${title} "${name}" is invalid: spec.template.spec.containers[0].image: Required value`,
      'for example: image=v2',
    );
  return undefined;
}

const MAX_REPLICAS = 200;

/** Parses commands such as `delete pod web-1` and `delete deployment web`. */
function parseDelete(call: OperationCall): OperationCall | Problem {
  const parsed = parseArgs(call);
  if (isProblem(parsed)) return parsed;
  const [resourceType, name, ...extra] = parsed.positionals;
  const resource = resourceType === undefined ? undefined : parseResourceType(resourceType);
  if (isProblem(resource)) return resource;
  if (resource === undefined || name === undefined)
    return new Problem('error: resource(s) were provided, but no name was specified', 'for example: delete pod web-1');
  if (extra.length > 0) return new Problem(`unexpected second name "${clipInput(extra[0] as string)}"`, 'delete one object at a time');
  const options = { ...parsed.options, resource: resource.plural, name };
  return isWorkload(resource) ? refineCall(call, 'delete', options, name) : refineCall(call, 'admin', options);
}

/** Parses commands such as `drain n1` and `cordon node/n1`. */
function parseNodeCommand(call: OperationCall): OperationCall | Problem {
  const parsed = parseArgs(call);
  if (isProblem(parsed)) return parsed;
  const name = parsed.positionals.at(-1);
  return name === undefined
    ? new Problem(`error: USAGE: ${call.verb} NODE [flags]`, `for example: ${call.verb} n1`)
    : refineCall(call, 'admin', { ...parsed.options, resource: 'nodes', name });
}

/**
 * Parses `curl` and `nslookup`. Only the Service name is kept from a URL such as
 * `http://web/index.html`.
 */
function parseInPodCommand(call: OperationCall): OperationCall | Problem {
  const args = call.rest ?? [];
  const timeoutIndex = args.findIndex((_, i) => args[i - 1] === '-m' || args[i - 1] === '--max-time');
  const [url, ...extra] = args.filter((arg, i) => i !== timeoutIndex && !arg.startsWith('-'));
  const name = url
    ?.replace(/^https?:\/\//, '')
    .replace(/[:/].*$/, '')
    .replace(/\.default(\.svc(\.cluster\.local)?)?$/, '');
  if (name === undefined || name === '' || extra.length > 0)
    return new Problem(`${call.verb} takes the name of one Service`, `for example: ${call.verb} web@n1`);
  return refineCall(call, 'admin', { ...call.options, name, ...(timeoutIndex < 0 ? {} : { timeout: `${args[timeoutIndex]}s` }) });
}

function buildRequest({ verb, key, options }: OperationCall): SystemRequest | Problem {
  const timeoutUs = timeoutOf(options);
  if (isProblem(timeoutUs)) return timeoutUs;
  const {
    resource,
    name = key ?? '',
    replicas,
    image,
    output,
    force,
    level,
    resourceVersion = level === 'any' ? '0' : undefined,
  } = options;
  // On a write, resourceVersion=0 means no version check.
  const hasVersion = resourceVersion !== undefined && (verb === 'get' || resourceVersion !== '0');
  const request: KubectlRequest = {
    verb: verb as KubectlRequest['verb'],
    name,
    timeoutUs,
    output,
    force: force === 'true',
    ...(resource === undefined ? {} : { resource }),
    ...(hasVersion ? { rv: Number(resourceVersion) } : {}),
    fields: { ...(replicas === undefined ? {} : { replicas: Number(replicas) }), ...(image === undefined ? {} : { image }) },
  };
  return request;
}

const rest = ['rest'];

export const operations: readonly OperationSpec[] = [
  {
    verb: 'apply',
    kind: 'merge',
    params: rest,
    registerTemplate: 'apply {key} image={value}',
    resolveArguments: parseWorkloadCommand,
    help: 'create a workload and its Service, or update the given fields; retries on a conflict',
    example: 'apply web replicas=2',
    buildRequest,
  },
  {
    verb: 'get',
    kind: 'read',
    params: rest,
    registerTemplate: 'get deployment {key}',
    resolveArguments: parseGet,
    help: 'list objects, or show one',
    example: 'get pods',
    buildRequest,
  },
  {
    verb: 'scale',
    kind: 'merge',
    params: rest,
    resolveArguments: parseWorkloadCommand,
    help: 'set the desired number of pods',
    example: 'scale web replicas=3',
    buildRequest,
  },
  {
    verb: 'replace',
    kind: 'merge',
    params: rest,
    resolveArguments: parseWorkloadCommand,
    help: 'edit and write back the object that this client last read; fails with a conflict if it has changed since',
    example: 'replace web image=v2',
    buildRequest,
  },
  {
    verb: 'delete',
    kind: 'delete',
    params: rest,
    registerTemplate: 'delete deployment {key}',
    resolveArguments: parseDelete,
    help: 'delete an object; a scheduled pod stays Terminating until its kubelet confirms that it has stopped',
    example: 'delete pod web-1',
    buildRequest,
  },
  {
    verb: 'curl',
    readOnly: true,
    kind: 'admin',
    params: rest,
    resolveArguments: parseInPodCommand,
    help: 'send a request to a Service from a pod on the given worker',
    example: 'curl web@n1',
    buildRequest,
  },
  {
    verb: 'nslookup',
    readOnly: true,
    kind: 'admin',
    params: rest,
    resolveArguments: parseInPodCommand,
    help: 'resolve a Service name using CoreDNS on the given worker',
    example: 'nslookup web@n1',
    buildRequest,
  },
  {
    verb: 'cordon',
    kind: 'admin',
    params: rest,
    resolveArguments: parseNodeCommand,
    help: 'stop scheduling new pods on a worker',
    example: 'cordon n1',
    buildRequest,
  },
  {
    verb: 'uncordon',
    kind: 'admin',
    params: rest,
    resolveArguments: parseNodeCommand,
    help: 'allow new pods on a cordoned worker again',
    example: 'uncordon n1',
    buildRequest,
  },
  {
    verb: 'drain',
    kind: 'admin',
    params: rest,
    resolveArguments: parseNodeCommand,
    help: 'cordon a worker and evict its pods, so that they are replaced elsewhere',
    example: 'drain n1',
    buildRequest,
  },
];
