import { isProblem, Problem } from '../../core/problem.ts';
import { clipInput } from '../../core/text.ts';
import type { OperationCall, OperationSpec, Options, SystemRequest } from '../system.ts';
import { parseArgs, parseGoDuration } from './kubectl/arguments.ts';
import {
  isUnsimulatedType,
  isWorkload,
  parseResourceType,
  type ResourceType,
  resourceTypes,
} from './kubectl/resource-types.ts';
import type { KubectlRequest } from './kubectl/state.ts';
import { resourceVersionOf, timeoutOf } from './options.ts';

// A command is read in two stages. A `parse…` function validates the words after the verb, and turns them into options:
// `delete pod web-1` gets `resource=pods` and `name=web-1`. `buildRequest` then turns the options into a request for
// the client process. Errors that begin with `error:`, `Error from server` or `The Deployment` imitate the real
// kubectl.

/**
 * `kind` and `key` say how the history records the call. Only a command on one workload has a key; the rest are
 * `admin`.
 */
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
    return new Problem(
      `unexpected second name "${clipInput(extra[0] as string)}"`,
      'name one object, or list them all: get pods',
    );
  const options = { ...parsed.options, resource: resource.plural, ...(name === undefined ? {} : { name }) };
  return isWorkload(resource) && name !== undefined
    ? refineCall(call, 'read', options, name)
    : refineCall(call, 'admin', options);
}

/** Object names must be RFC 1123 subdomains. */
const VALID_NAME = /^[a-z0-9]([a-z0-9-]*[a-z0-9])?(\.[a-z0-9]([a-z0-9-]*[a-z0-9])?)*$/;
const MAX_NAME_LENGTH = 253;
const MAX_REPLICAS = 200;

/** Parses commands such as `apply web`, `scale deployment/web` and `replace -f web.yaml`. */
function parseWorkloadCommand(call: OperationCall): OperationCall | Problem {
  const parsed = parseArgs(call);
  if (isProblem(parsed)) return parsed;
  const { positionals, options } = parsed;
  const example = `for example: ${call.verb} NAME replicas=COUNT`;
  const positionalType = positionals.length > 1 ? parseResourceType(positionals[0] as string) : undefined;
  if (isProblem(positionalType)) return new Problem(positionalType.what, example);
  const name = positionals.at(-1);
  if (name === undefined || name === '') return new Problem('error: must specify one of -f and -k', example);
  if (positionals.length > 2) return new Problem(`unexpected argument "${clipInput(name)}" for ${call.verb}`, example);

  // Without a type, the client looks for a Deployment and then a StatefulSet of that name.
  const resource = options['kind'] === undefined ? positionalType : parseKindOption(options['kind'], name);
  if (isProblem(resource)) return resource;
  if (resource !== undefined && !isWorkload(resource))
    return new Problem(`${call.verb} supports only Deployments and StatefulSets here, not ${resource.plural}`, example);

  const kind = resource?.kind ?? 'Deployment';
  if (!VALID_NAME.test(name) || name.length > MAX_NAME_LENGTH)
    return new Problem(
      `The ${kind} "${clipInput(name)}" is invalid: metadata.name: Invalid value: "${clipInput(name)}": a lowercase RFC 1123 subdomain must consist of lower case alphanumeric characters, '-' or '.', and must start and end with an alphanumeric character`,
      `for example: ${call.verb} web`,
    );
  const scaleProblem = call.verb === 'scale' ? validateScaleCount(options['replicas']) : undefined;
  const problem = scaleProblem ?? validateSpec(kind, name, options);
  if (problem !== undefined) return problem;

  return refineCall(call, 'merge', resource === undefined ? options : { ...options, resource: resource.plural }, name);
}

function parseKindOption(kind: string, name: string): ResourceType | Problem {
  const remedy = 'use kind=Deployment or kind=StatefulSet';
  if (isUnsimulatedType(kind)) return new Problem(`kind "${clipInput(kind)}" is not simulated`, remedy);
  const resource = resourceTypes.find((candidate) => candidate.kind.toLowerCase() === kind.toLowerCase());
  if (resource !== undefined) return resource;
  return new Problem(
    `error: resource mapping not found for name: "${clipInput(name)}": no matches for kind "${clipInput(kind)}" in version "apps/v1"`,
    remedy,
  );
}

/** An integer that is sure to fit the API's int32. */
const INTEGER = /^-?\d{1,9}$/;

/** The checks that `kubectl scale` makes itself, before the API server makes those of `validateSpec`. */
function validateScaleCount(replicas: string | undefined): Problem | undefined {
  const example = 'for example: scale NAME replicas=COUNT';
  if (replicas === undefined) return new Problem('error: required flag(s) "replicas" not set', example);
  if (!INTEGER.test(replicas))
    return new Problem(`replicas must be a whole number, not "${clipInput(replicas)}"`, example);
  if (Number(replicas) < 0)
    return new Problem(
      'error: The --replicas=COUNT flag is required, and COUNT must be greater than or equal to 0',
      example,
    );
  return undefined;
}

/** A field that is not given is valid. */
function validateSpec(kind: string, name: string, { replicas = '0', image }: Options): Problem | undefined {
  if (!INTEGER.test(replicas))
    return new Problem(
      `Error from server (BadRequest): ${kind} in version "v1" cannot be handled as a ${kind}: json: cannot unmarshal string into Go struct field ${kind}Spec.spec.replicas of type int32`,
      'replicas must be an integer',
    );
  const count = Number(replicas);
  if (count < 0)
    return new Problem(
      `The ${kind} "${name}" is invalid: spec.replicas: Invalid value: ${count}: must be greater than or equal to 0`,
      'use replicas=0 to stop all pods',
    );
  if (count > MAX_REPLICAS)
    return new Problem(`the simulator cannot run ${count} replicas`, `use at most ${MAX_REPLICAS}`);
  if (image?.trim() === '')
    return new Problem(
      `The ${kind} "${name}" is invalid: spec.template.spec.containers[0].image: Required value`,
      'for example: image=v2',
    );
  return undefined;
}

/** Parses commands such as `delete pod web-1` and `delete deployment web`. */
function parseDelete(call: OperationCall): OperationCall | Problem {
  const parsed = parseArgs(call);
  if (isProblem(parsed)) return parsed;
  const [resourceType, name, ...extra] = parsed.positionals;
  const resource = resourceType === undefined ? undefined : parseResourceType(resourceType);
  if (isProblem(resource)) return resource;
  if (resource === undefined || name === undefined)
    return new Problem('error: resource(s) were provided, but no name was specified', 'for example: delete pod web-1');
  if (extra.length > 0)
    return new Problem(`unexpected second name "${clipInput(extra[0] as string)}"`, 'delete one object at a time');
  const conflict = validateGracePeriod(parsed.options);
  if (conflict !== undefined) return conflict;
  const options = { ...parsed.options, resource: resource.plural, name };
  return isWorkload(resource) ? refineCall(call, 'delete', options, name) : refineCall(call, 'admin', options);
}

/** The combinations that `kubectl delete` rejects. `--now` means a grace period of 1 s, and -1 the pod's default. */
function validateGracePeriod({ force, now, 'grace-period': seconds = '-1' }: Options): Problem | undefined {
  if (now !== undefined && Number(seconds) !== -1)
    return new Problem('error: --now and --grace-period cannot be specified together', 'keep one of them');
  if (force === 'true' && (now !== undefined || Number(seconds) > 0))
    return new Problem(
      'error: --force and --grace-period greater than 0 cannot be specified together',
      'leave out --force to let the pod stop first, or use --force alone',
    );
  return undefined;
}

/** Parses commands such as `drain n1` and `cordon node/n1`. */
function parseNodeCommand(call: OperationCall): OperationCall | Problem {
  const parsed = parseArgs(call);
  if (isProblem(parsed)) return parsed;
  const name = parsed.positionals.at(-1);
  const resourceType = parsed.positionals.slice(0, -1).join(' ');
  if (resourceType !== '' && !/^(?:nodes?|no)$/i.test(resourceType))
    return new Problem(`the simulated ${call.verb} takes one node`, `for example: ${call.verb} n1`);
  return name === undefined
    ? new Problem(`error: USAGE: ${call.verb} NODE [flags]`, `for example: ${call.verb} n1`)
    : refineCall(call, 'admin', { ...parsed.options, resource: 'nodes', name });
}

/** The flags of curl that cannot change whether a simulated request succeeds. */
const HARMLESS_CURL_FLAG =
  /^(?:-[sSviIfLk4gNq]+|-XGET|--(?:silent|show-error|verbose|include|head|fail|location|insecure|ipv4|globoff|no-buffer|compressed|no-progress-meter))$/;

const SERVICE_PORT = 80;
const HTTPS_PORT = 443;
const MAX_PORT = 65_535;

/**
 * Parses `curl` and `nslookup`. Only the Service name and the port are kept from a URL such as
 * `http://web/index.html`.
 */
function parseInPodCommand(call: OperationCall): OperationCall | Problem {
  const example = `for example: ${call.verb} NAME@NODE`;
  const { positionals, otherFlags, maxTime } = splitCurlArguments(call.rest ?? []);
  const flag = otherFlags.find((arg) => !HARMLESS_CURL_FLAG.test(arg));
  if (flag !== undefined) return new Problem(`${call.verb} ${clipInput(flag)} is not simulated`, example);

  // curl may try any other port, where its connection is refused.
  const [url = ''] = positionals;
  const { name, port, isHttps } = parseServiceUrl(url);
  const isSimulated = port === SERVICE_PORT ? !isHttps : call.verb === 'curl' && port >= 1 && port <= MAX_PORT;
  if (!isSimulated) return new Problem('only HTTP on port 80 is simulated', example);
  if (name === '' || positionals.length > 1) return new Problem(`${call.verb} takes the name of one Service`, example);

  const options: Record<string, string> = { ...call.options, name };
  if (maxTime !== undefined) options['timeout'] = `${maxTime}s`;
  if (port !== SERVICE_PORT) options['port'] = String(port);
  return refineCall(call, 'admin', options);
}

interface CurlArguments {
  readonly positionals: readonly string[];
  readonly otherFlags: readonly string[];
  /** The seconds that follow `-m` or `--max-time`, the only flag here that takes a value. */
  readonly maxTime: string | undefined;
}

function splitCurlArguments(args: readonly string[]): CurlArguments {
  const valueIndex = args.findIndex((_, i) => args[i - 1] === '-m' || args[i - 1] === '--max-time');
  const flagIndex = valueIndex - 1;
  return {
    positionals: args.filter((arg, i) => !arg.startsWith('-') && i !== valueIndex),
    otherFlags: args.filter((arg, i) => arg.startsWith('-') && i !== flagIndex),
    maxTime: valueIndex < 0 ? undefined : args[valueIndex],
  };
}

/** `http://web.default.svc:8080/index.html` gives the name `web` and port 8080. All but the name is optional. */
function parseServiceUrl(url: string): { readonly name: string; readonly port: number; readonly isHttps: boolean } {
  const isHttps = url.startsWith('https:');
  const givenPort = /^(?:https?:\/\/)?[\w.-]+:(\d+)/.exec(url)?.[1];
  const defaultPort = isHttps ? HTTPS_PORT : SERVICE_PORT;
  const host = url.replace(/^https?:\/\//, '').replace(/[:/].*$/, '');
  const name = host.replace(/\.default(\.svc(\.cluster\.local)?)?$/, '');
  return { name, port: Number(givenPort ?? defaultPort), isHttps };
}

function buildRequest({ verb, key, options }: OperationCall): SystemRequest | Problem {
  const timeoutUs = timeoutOf(options);
  if (isProblem(timeoutUs)) return timeoutUs;
  const waitUs = parseGoDuration(options['wait-timeout'] ?? '0s');
  if (isProblem(waitUs)) return waitUs;
  const { resource, name = key ?? '', replicas, image, output, force } = options;
  const resourceVersion = resourceVersionOf(options);
  // On a write, resourceVersion=0 means no version check.
  const hasVersion = resourceVersion !== undefined && (verb === 'get' || resourceVersion !== '0');
  const request: KubectlRequest = {
    verb: verb as KubectlRequest['verb'],
    name,
    timeoutUs,
    output,
    // `drain --force` concerns pods without a controller. Only a grace period of 0 skips the kubelet.
    force: verb === 'drain' ? Number(options['grace-period']) === 0 : force === 'true',
    ...(resource === undefined ? {} : { resource }),
    ...(options['wait'] === 'true' ? { waitUs } : {}),
    ...(options['port'] === undefined ? {} : { otherPort: Number(options['port']) }),
    ...(hasVersion ? { rv: Number(resourceVersion) } : {}),
    fields: {
      ...(replicas === undefined ? {} : { replicas: Number(replicas) }),
      ...(image === undefined ? {} : { image }),
    },
  };
  return request;
}

const mayBlock = ({ options }: OperationCall): boolean =>
  options['wait'] === 'true' && options['wait-timeout'] === undefined;

/** Each verb takes its arguments as plain words, and parses them itself. */
const rest = ['rest'];

export const operations: readonly OperationSpec[] = [
  {
    verb: 'apply',
    typeNames: resourceTypes.flatMap(({ names }) => names),
    kind: 'merge',
    params: rest,
    registerTemplate: 'apply {key} image={value}',
    resolveArguments: parseWorkloadCommand,
    help: 'create a workload and its Service, or update the given fields; retries on a conflict. Other fields are kept, whereas the real kubectl resets a field that is removed from the manifest',
    example: 'apply web replicas=2',
    pattern: 'apply NAME replicas=COUNT',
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
    pattern: 'get KIND',
    buildRequest,
  },
  {
    verb: 'scale',
    kind: 'merge',
    params: rest,
    resolveArguments: parseWorkloadCommand,
    help: 'set the desired number of pods',
    example: 'scale web replicas=3',
    pattern: 'scale NAME replicas=COUNT',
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
    pattern: 'delete KIND NAME',
    mayBlock,
    buildRequest,
  },
  {
    verb: 'curl',
    readOnly: true,
    retryCaveat: 'each request goes to the next pod in turn',
    kind: 'admin',
    params: rest,
    resolveArguments: parseInPodCommand,
    help: 'send a request to a Service from a pod on the given worker',
    example: 'curl web@n1',
    pattern: 'curl SERVICE @NODE',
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
    pattern: 'cordon NODE',
    buildRequest,
  },
  {
    verb: 'uncordon',
    kind: 'admin',
    params: rest,
    resolveArguments: parseNodeCommand,
    help: 'allow new pods on a cordoned worker again',
    example: 'uncordon n1',
    pattern: 'uncordon NODE',
    buildRequest,
  },
  {
    verb: 'drain',
    kind: 'admin',
    params: rest,
    resolveArguments: parseNodeCommand,
    help: 'cordon a worker and evict its pods, so that they are replaced elsewhere',
    example: 'drain n1',
    pattern: 'drain NODE',
    mayBlock,
    buildRequest,
  },
];
