import { Problem } from '../../core/problem.ts';
import { STATE_VIEW_NOTE } from '../helpers.ts';
import type { Tool, ToolForm, ToolTarget } from '../system.ts';
import { READ_PREFERENCES } from './options.ts';

// The commands of the shells `mongosh` and `mongo` that the prompt accepts. A form translates one into our language:
// `db.kv.deleteOne({_id: "x"})` runs `delete x`. A form without `runs` is refused, with a suggestion.

/** `db.KV.find(…)`, at the start of a statement. */
const MISCASED_COLLECTION = /(?:^|;)\s*db\.(?:KV|Kv|kV)\./;
/** `{w: "2"}` */
const QUOTED_NUMERIC_W = /[{,]\s*w\s*:\s*["']\d+["']/;
/** Captures `shop` in `mongodb://a/shop`. */
const DATABASE_IN_ADDRESS = /[^/]\/(\w+)$/;
/** `--eval` with its quoted query. */
const EVAL_ARGUMENT = /--eval[\s=]+(?:"(?:\\.|[^"\\])*"|'[^']*')/g;
/** Captures `setup.js` in `mongosh --quiet setup.js`. */
const SCRIPT_ARGUMENT = /(?:^|[\s:/])mongo(?:sh)?\s(?:.*\s)?["']?([\w.-]+\.(?:js|mongodb))["']?(?:\s|$)/i;
/** `mongosh --host b`, perhaps after a client's name or a path. */
const SHELL_WITHOUT_QUERY = /^(?:[^(]*[\s:/])?mongo(?:sh)?(?:\s[^(]*)?$/i;

/** Forms ignore case and quotes, but JavaScript does not. */
function checkQueries(queries: readonly string[]): Problem | undefined {
  const source = queries.join(';');
  if (MISCASED_COLLECTION.test(source))
    return new Problem('only the collection kv is simulated', 'write db.kv in lower case');
  if (!QUOTED_NUMERIC_W.test(source)) return undefined;
  return new Problem(
    'a quoted w names a custom write concern, which is not simulated',
    'write the number without quotes: {w: 2}',
  );
}

/** With an SRV address the shell finds the primary itself, instead of staying with the named host. */
function checkDirect({ values: { address = '' } }: ToolTarget): Problem | undefined {
  if (!/^mongodb\+srv:/i.test(address)) return undefined;
  return new Problem(
    'an SRV address is not simulated',
    'leave out the program and its address to let the driver find the primary',
  );
}

/** The one simulated database may have any name, except that of a system database. */
function checkCollection(target: ToolTarget): Problem | undefined {
  const { address = '', database: named } = target.values;
  const database = named ?? DATABASE_IN_ADDRESS.exec(address)?.[1] ?? '';
  if (!['admin', 'local', 'config'].includes(database)) return checkDirect(target);
  return new Problem(`the database ${database} has no simulated collection`, 'name another database, such as test');
}

const CASE_SENSITIVE_NAMES = [...READ_PREFERENCES, 'local', 'available', 'majority', 'snapshot', 'linearizable'];

/** Our options ignore case, but MongoDB's concerns and read preferences do not. */
function noteWrongCase({ values: { w, level, mode } }: ToolTarget): Pick<ToolForm, 'note'> | undefined {
  for (const typed of [w, level, mode]) {
    const name = CASE_SENSITIVE_NAMES.find(
      (candidate) => candidate !== typed && candidate.toLowerCase() === typed?.toLowerCase(),
    );
    if (name !== undefined)
      return {
        note: `A real MongoDB would return an error for "${typed}", because names are case-sensitive: write "${name}".`,
      };
  }
  return undefined;
}

/** The real shells run an argument with a script's extension, but here it takes the place of the database. */
function noteUnreadScript(command: string): string | undefined {
  const outsideQuery = command.replace(EVAL_ARGUMENT, '');
  const file = SCRIPT_ARGUMENT.exec(outsideQuery)?.[1];
  return file && `The file ${file} was not read or run. Its name is assumed to be that of the database.`;
}

/** A real shell keeps its direct connection, whereas our client has none to keep. */
function noteOpenShell(command: string): string | undefined {
  if (!SHELL_WITHOUT_QUERY.test(command)) return undefined;
  return 'Later commands still go through the driver, which looks for the primary. A real shell stays with this member: for that, end each command with @NODE.';
}

const WRITE_CONCERN = 'writeConcern: {w: <w> [, j: <j>] [, wtimeout: <n>]}';
const WRITE_OPTIONS = '@<host> w=<w> j=<j> wtimeout=<n>';
const READ = 'read <key> @<host> readConcern=<level> readPreference=<mode>';

const UPDATE_BY_ID = 'db.kv.updateOne|db.kv.updateMany|db.kv.update|db.kv.findOneAndUpdate({_id: <key>}';

const COLLECTION_FORMS: readonly ToolForm[] = [
  { typed: 'db.kv.findOne({_id: <key>})', runs: READ },
  { typed: 'db.kv.find({_id: <key>}) [.readConcern(<level>)] [.readPref(<mode>)]', runs: READ },
  { typed: 'db.kv.find({_id: <key>}).readPref(<mode>).readConcern(<level>)', runs: READ },
  {
    typed: `db.kv.insertOne({_id: <key>, v: <value>} [, {${WRITE_CONCERN}}])`,
    runs: `cas <key> none <value> ${WRITE_OPTIONS}`,
  },
  {
    typed: `db.kv.updateOne({_id: <key>}, {$set: {v: <value>}}, {upsert: true [, ${WRITE_CONCERN}]})`,
    runs: `set <key> <value> ${WRITE_OPTIONS}`,
  },
  { typed: `db.kv.deleteOne({_id: <key>} [, {${WRITE_CONCERN}}])`, runs: `delete <key> ${WRITE_OPTIONS}` },
];

const legacyShell: Tool = {
  programs: ['mongo'],
  syntax: 'query',
  interactive: true,
  ports: [27017],
  // Both shells connect directly to one member, by default localhost.
  staysLocal: () => true,
  positionals: ['database'],
  flags: {
    '--host': 'host',
    '--port': 'hostPort',
    '--eval': 'query',
    '-u --username -p --password --authenticationDatabase': 'ignored',
  },
  harmless: '--quiet --tls',
  // A host or a URL, but not a replica set with its members, as in `rs0/a,b`.
  flagLimits: { '--host': { value: /^[^/]*$|:\/\// } },
  checkQueries,
  noteOn: (command) => noteUnreadScript(command) ?? noteOpenShell(command),
  otherwise: 'set, read, delete, cas, add, stepdown, config, state',
  forms: [
    { typed: 'rs.stepDown([60 [, 10]])', runs: 'stepdown @<host>', check: checkDirect },
    {
      typed: 'db.adminCommand({replSetStepDown: 60 [, force: <force>]})',
      runs: 'stepdown @<host> force=<force>',
      check: checkDirect,
    },
    { typed: 'rs.status|db.hello|db.isMaster()', runs: 'state <node>', note: STATE_VIEW_NOTE },
    {
      typed: 'db.getMongo().setReadPref(<mode>)',
      runs: 'config session readPreference=<mode>',
      variant: noteWrongCase,
    },
    ...COLLECTION_FORMS.map((form) => ({ ...form, variant: noteWrongCase, check: checkCollection })),
    {
      typed: 'rs.freeze ...',
      remedy: 'leave it out; only stepdown freezes a member, for 60 s',
      note: 'a secondary cannot be kept from standing for election',
    },
    {
      typed: 'rs.stepDown ...',
      nearest: 'stepdown <host>',
      note: 'only the default step-down period of 60 s is simulated',
    },
    {
      typed: 'rs.initiate|rs.add|rs.addArb|rs.remove|rs.reconfig ...',
      nearest: 'use mongodb nodes=5 arbiter=e',
      note: 'the replica set has fixed members',
    },
    { typed: 'rs.secondaryOk|rs.slaveOk ...', nearest: 'config session readPreference=primaryPreferred' },
    { typed: 'db.shutdownServer ...', nearest: 'crash <node>' },
    { typed: 'db.adminCommand({setDefaultRWConcern ...', nearest: 'config w=majority readConcern=majority' },
    { typed: 'rs.* ...', nearest: 'state <node>' },
    {
      typed: `${UPDATE_BY_ID}, {$inc ...`,
      nearest: 'add <key> AMOUNT @<host>',
      note: 'only fixed calls on the collection kv are simulated',
    },
    {
      typed: 'db.* ...',
      nearest: 'read KEY, set KEY VALUE, add KEY AMOUNT, cas KEY OLD NEW or delete KEY',
      note: 'only fixed calls on the collection kv are simulated',
    },
  ],
};

// On a direct connection, mongosh's driver lets a secondary serve reads. The legacy shell does not.
export const tools: readonly Tool[] = [
  { ...legacyShell, programs: ['mongosh'], defaults: { readPreference: 'primaryPreferred' } },
  { ...legacyShell, defaults: { secondaryOk: 'false' } },
];
