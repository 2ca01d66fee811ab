import { Problem } from '../../core/problem.ts';
import { clipInput } from '../../core/text.ts';
import { STATE_VIEW_NOTE } from '../helpers.ts';
import type { Tool, ToolForm, ToolTarget } from '../system.ts';

// The commands of zkCli.sh and zkServer.sh, and the checks that refuse those that would mean something else here.
// `program` is set for `zkCli.sh get /x`, and undefined for a plain `get /x` at our prompt, which is checked less
// strictly.

/** A server address with a path, such as `a:2181/app`. */
const CHROOT = /\/./;
const FLAG = /^-[a-z]/i;
/** `/zookeeper` and its descendants. */
const RESERVED_PATH = /^\/zookeeper(?:\/|$)/;
/** The root, or a path without empty names: `/a/b`, but not `/a/` or `/a//b`. */
const VALID_PATH = /^(?:\/[^/]+)+$|^\/$/;
const LAST_PATH_SEGMENT = /\/[^/]*$/;

const absolutePathOf = ({ values: { key = '' } }: ToolTarget): string => (key.startsWith('/') ? key : `/${key}`);

function noteRelativePath({ values: { key = '', program } }: ToolTarget): Pick<ToolForm, 'note'> | undefined {
  return program === undefined || key.startsWith('/')
    ? undefined
    : { note: 'The real zkCli.sh needs a path that begins with /.' };
}

/** Our commands accept any name as a key, but zkCli needs a path. */
function checkPath(target: ToolTarget): Problem | undefined {
  const { key = '', value = '', address = '', program } = target.values;
  const path = absolutePathOf(target);
  if (CHROOT.test(address))
    return new Problem('a chroot in the server address is not simulated', 'write the whole path in the command');
  if (program === undefined) return undefined;

  if (FLAG.test(value))
    return new Problem(`the option ${clipInput(value)} is not simulated`, 'give a path and a value: set /x 1');
  if (RESERVED_PATH.test(path))
    return new Problem('the znodes under /zookeeper are not simulated', 'use another path, such as /x');
  if (!key.startsWith('-') && VALID_PATH.test(path)) return undefined;
  return new Problem(
    `"${clipInput(key)}" is not a znode path`,
    'begin the path with / and end it with a name, as in /x',
  );
}

function listPaths({ inspect, values }: ToolTarget): readonly string[] {
  return inspect(values['node'])?.entries.flatMap(({ key, hidden }) => (hidden === true ? [] : [`/${key}`])) ?? [];
}

/** Simulated znodes are flat, so a command that the hierarchy would make fail is refused. */
function checkParent(target: ToolTarget): Problem | undefined {
  const parent = absolutePathOf(target).replace(LAST_PATH_SEGMENT, '');
  if (parent === '' || listPaths(target).includes(parent)) return undefined;
  return new Problem(
    `creating a child of the missing znode ${clipInput(parent)} is not simulated`,
    'create the parent first',
  );
}

function checkChildren(target: ToolTarget): Problem | undefined {
  const child = listPaths(target).find((path) => path.startsWith(`${absolutePathOf(target)}/`));
  if (child === undefined) return undefined;
  return new Problem('deleting a znode that has children is not simulated', `delete ${clipInput(child)} first`);
}

function checkEphemeral({ values: { program, key, host } }: ToolTarget): Problem | undefined {
  if (program === undefined) return undefined;
  const at = host === undefined ? '' : ` @${host}`;
  return new Problem(
    'an ephemeral znode would end with the session of zkCli.sh, so this is not simulated',
    `leave out zkCli.sh; nearest equivalent: create ${clipInput(key ?? '')} VALUE ephemeral=true${at}`,
  );
}

/** `restart` would stop a running server first, which `zkServer.sh start` never does. */
function checkStopped({ values: { node }, inspect }: ToolTarget): Problem | undefined {
  return inspect(node)?.role === 'down'
    ? undefined
    : new Problem(`${node} is already running`, `to stop and start it: restart ${node}`);
}

export const tools: readonly Tool[] = [
  {
    programs: ['zkcli.sh', 'zkcli'],
    syntax: 'shell',
    interactive: true,
    flagsFirst: true,
    ports: [2181],
    flags: { '-server': 'host' },
    defaults: { create: 'false' },
    staysLocal: () => true,
    precedes: /(?:^|: )create -[esct] \//,
    otherwise: 'create, set, read, delete, sync, state',
    forms: [
      { typed: 'get <key>', runs: 'read <key> @<host>', variant: noteRelativePath, check: checkPath },
      { typed: 'set <key> <value>', runs: 'set <key> <value> @<host>', variant: noteRelativePath, check: checkPath },
      {
        typed: 'create -e <key> <value>',
        runs: 'create <key> <value> @<host> ephemeral=true',
        successNote: "The znode lasts as long as this client's session.",
        check: checkEphemeral,
      },
      { typed: 'create -s ...', nearest: 'lock KEY, which uses sequential znodes' },
      { typed: 'create -e ...', nearest: 'create KEY VALUE ephemeral=true' },
      { typed: 'create -c|-t ...', remedy: 'create KEY VALUE makes a znode that stays until you delete it' },
      {
        typed: 'create <key> <value>',
        runs: 'create <key> <value> @<host>',
        variant: noteRelativePath,
        check: (target) => checkPath(target) ?? checkParent(target),
      },
      {
        typed: 'delete <key>',
        runs: 'delete <key> @<host>',
        variant: noteRelativePath,
        check: (target) => checkPath(target) ?? checkChildren(target),
      },
      { typed: 'sync <key>', runs: 'sync <key> @<host>', variant: noteRelativePath, check: checkPath },
      { typed: 'set -v ...', nearest: 'cas KEY OLD NEW' },
      { typed: 'deleteall <key>', nearest: 'delete <key> @<host>' },
      { typed: 'get -s|-w <key>', nearest: 'read <key> @<host>' },
      { typed: 'ls|stat <key> ...', nearest: 'state <node>' },
    ],
  },
  {
    programs: ['zkserver.sh'],
    syntax: 'shell',
    otherwise: 'state, crash, restart',
    forms: [
      { typed: 'status', runs: 'state <node>', note: STATE_VIEW_NOTE },
      { typed: 'start', runs: 'restart <node>', check: checkStopped },
      {
        typed: 'restart',
        runs: 'restart <node>',
        note: 'The real script leaves the server down for about 4 s; this restart is immediate.',
      },
      { typed: 'stop', runs: 'crash <node>' },
    ],
  },
];
