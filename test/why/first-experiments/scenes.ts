import type { Session } from '../../../src/session/session.ts';
import { supportsVerb } from '../../harness/session-scripts.ts';
import { runScript } from '../claims/random-sessions.ts';

// A scene is a settled write, one fault and a story. In a story, F is a node that is down or in the
// minority, H is a healthy one, and REPAIR is `heal` or `restart`.

const OPENING = 'set x old; settle';

const FAULTS = ['partition FIRST', 'partition FIRST SECOND', 'crash FIRST', 'crash LAST', 'crash FIRST SECOND'];

const STORIES = [
  'set x apple',
  'set x@F apple',
  'set x@H apple',
  'read x',
  'read x@F',
  'read x@H',
  'set x apple; read x',
  'set x@F apple; read x@H',
  'set x@H apple; read x@F',
  'set x@F apple; set x@H banana',
  'set x apple; REPAIR; read x@F',
  'set x@F apple; REPAIR; read x@F',
  'set x apple; REPAIR; settle; read x@F',
  'set x@F apple; set x@H banana; REPAIR; settle',
  'set x@F apple; set x@H banana; REPAIR; settle; read x@F',

  'cas x old apple',
  'set x@H apple; cas x@F old banana',

  'delete x',
  'delete x@H; REPAIR; read x@F',

  'read y',
  'set y apple; read x@F',

  'wait 15s; set x apple',
  'set x@H apple; wait 15s; read x@F',
];

/** Scenes that need options: a write that waits or times out, and a failover that lacks nodes. */
const CONFIGURED_SCENES: Readonly<Record<string, readonly string[]>> = {
  postgresql: [
    'synchronous_standby_names="*"; set n 0; settle; crash b c; add n 5',
    'synchronous_standby_names="*"; set n 0; settle; partition a; add n 5',
    'synchronous_standby_names="*"; set n 0; settle; crash b c; add n 5 timeout=1s',
    'synchronous_standby_names="*"; set n 0; settle; crash b c; ana: add n 2; ben: add n 5',
    'nodes=3; set x old; settle; partition a; set x apple; crash a; set y banana',
  ],
  mongodb: [
    'arbiter=c; set n 0; settle; crash b; add n 5 w=majority',
    'nodes=3; set n 0; settle; crash b; add n 5 w=3 wtimeout=1s',
  ],
  mysql: ['rpl_semi_sync_source_enabled=true rpl_semi_sync_source_timeout=1h; set n 0; settle; crash b c; add n 5'],
  redis: [
    'nodes=3; set n 0; settle; crash b c; add n 5 wait=1',
    'nodes=4 sentinel=true quorum=2; set x old; settle; crash a d; wait 3m; set y apple',
    'sentinel=true; set x old; settle; crash a b; set y apple',
    'nodes=2 sentinel=true; set x old; settle; crash a; wait 40s; set y apple',
  ],
  kafka: ['min.insync.replicas=2; append t old; settle; crash b c; append t apple'],
  cassandra: ['nodes=3; add n 1; settle; crash b c; add n 5 level=quorum'],
};

/** In these stories a is down or cut off, and b has been promoted. ATTACH makes c its replica. */
const FAILOVER_STORIES = [
  'set x@a apple',
  'set x@c apple',
  'ATTACH; set x@a apple',
  'ATTACH; set x@b apple',
  'ATTACH; set x@c apple',
  'set x@b apple',
  'set x@b apple; read x@c',
  'set x@b apple; REPAIR; read x@a',
  'ATTACH; REPAIR; set x@c apple',
  'add y@a 5 timeout=2s',
  'add y@b 5',
];

/** These add a second fault or promotion, or promote b while it lags. PROMOTE promotes b, AGAIN promotes c, and DEMOTE attaches a. */
const TROUBLED_FAILOVERS = [
  'partition b; set x apple; crash a; heal; PROMOTE; set y@b banana',
  'partition b; set x apple; crash a; heal; PROMOTE; set y@b banana; read y@c',
  'partition b; set x apple; WIPE; heal; PROMOTE; set y@b banana',
  'partition b; set x apple; WIPE; heal; PROMOTE; set y@b banana; read y@c',
  'partition a; PROMOTE; ATTACH; crash b; set y@c apple',
  'partition a; PROMOTE; ATTACH; heal; set y@a apple',
  'crash a; PROMOTE; ATTACH; crash b; restart a; set y@c apple',
  'crash a; PROMOTE; ATTACH; set x@b apple; crash b; restart a; read x@a',
  'partition a; PROMOTE; AGAIN; heal; DEMOTE; settle; set x@b apple; set y@a banana',
  'partition a; PROMOTE; AGAIN; heal; DEMOTE; crash c; set y@a apple',
];

/** The command that promotes b, the one that attaches c, and options under which a write needs a replica. */
const MANUAL_FAILOVERS: Readonly<Record<string, readonly [string, string, ...string[]]>> = {
  postgresql: ['promote b', 'follow c b', 'synchronous_standby_names=b', 'synchronous_standby_names="*"'],
  mysql: ['promote b', 'follow c b', 'super_read_only=ON rpl_semi_sync_source_enabled=ON'],
  redis: ['replicaof b no one', 'replicaof c b', 'min-replicas-to-write=1'],
};

function listFailoverScenes(system: string): readonly string[] {
  if (!(system in MANUAL_FAILOVERS)) return [];
  const [promotion, ATTACH, ...options] = MANUAL_FAILOVERS[system];
  const steps = {
    PROMOTE: promotion,
    AGAIN: promotion.replace(' b', ' c'),
    ATTACH,
    DEMOTE: ATTACH.replace(' c', ' a'),
    WIPE: system === 'mysql' ? undefined : 'wipe a',
  };
  const troubled = ['nodes=3', options.at(-1)].flatMap((option) =>
    TROUBLED_FAILOVERS.flatMap((story) => fill(story, steps) ?? []).map((story) => `${option}; ${OPENING}; ${story}`),
  );
  const plain = ['nodes=3', ...options].flatMap((option) =>
    ['crash', 'partition'].flatMap((fault) =>
      FAILOVER_STORIES.map((story) => {
        const commands = fill(story, { ATTACH, REPAIR: repairOf(fault) });
        return `${option}; ${OPENING}; set y 0; settle; ${fault} a; ${promotion}; ${commands}`;
      }),
    ),
  );
  return [...plain, ...troubled];
}

/** The nodes to which a client can send a request. */
export function listServers(session: Session): readonly string[] {
  const { nodes } = session.overview();
  return nodes.filter(({ role, auxiliary }) => auxiliary !== true && role !== 'worker').map(({ name }) => name);
}

/** Returns undefined if a placeholder has no value. */
function fill(template: string, values: Readonly<Record<string, string | undefined>>): string | undefined {
  const filled = template.replace(/[A-Z]+/g, (placeholder) => values[placeholder] ?? placeholder);
  return /[A-Z]/.test(filled) ? undefined : filled;
}

function listFaults([first, ...others]: readonly string[]): readonly string[] {
  if (others.length === 0) return [`crash ${first}`];
  return FAULTS.flatMap((fault) => fill(fault, { FIRST: first, SECOND: others[0], LAST: others.at(-1) }) ?? []);
}

function spellScene(fault: string, story: string, servers: readonly string[]): string | undefined {
  const [verb, ...targets] = fault.split(' ');
  const rest = servers.filter((node) => !targets.includes(node));
  const isolatesRest = verb === 'partition' && rest.length < targets.length;
  const [faulty, healthy] = isolatesRest ? [rest, targets] : [targets, rest];
  return fill(`${OPENING}; ${fault}; ${story}`, { F: faulty[0], H: healthy[0], REPAIR: repairOf(verb) });
}

export function repairOf(faultVerb: string): string {
  return faultVerb === 'crash' ? 'restart' : 'heal';
}

const REPLICAS: Readonly<Record<string, number>> = { old: 2, apple: 3, banana: 4 };

/** On Kubernetes, a key is a Deployment and its value is the number of replicas. */
function toDeployments(commands: string): string {
  return commands
    .replace(/set (\S+) (\w+)/g, (_, key, value) => `apply ${key} replicas=${REPLICAS[value]}`)
    .replaceAll('read ', 'get deployment ')
    .replaceAll('delete ', 'delete deployment ');
}

/** The scripts of all the scenes for which a system has the verbs and the nodes. */
export function listScripts(system: string): readonly string[] {
  const session = runScript(`use ${system}`);
  const servers = listServers(session);
  const unsupported = ['cas', 'delete'].filter((verb) => !supportsVerb(session, verb));
  const stories = STORIES.filter((story) => !unsupported.some((verb) => story.includes(verb)));
  const configured = [...(CONFIGURED_SCENES[system] ?? []), ...listFailoverScenes(system)].map(
    (scene) => `use ${system} ${scene}`,
  );
  return listFaults(servers)
    .flatMap((fault) => stories.flatMap((story) => spellScene(fault, story, servers) ?? []))
    .map((commands) => `use ${system}; ${system === 'kubernetes' ? toDeployments(commands) : commands}`)
    .concat(configured);
}
