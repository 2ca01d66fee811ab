import { STATE_VIEW_NOTE } from '../helpers.ts';
import type { Tool } from '../system.ts';

const legacyShell: Tool = {
  programs: ['mongo'],
  syntax: 'query',
  interactive: true,
  ports: [27017],
  // Both shells connect directly to one member, by default localhost.
  staysLocal: () => true,
  positionals: ['database'],
  flags: { '--host': 'host', '--port': 'hostPort', '--eval': 'query', '-u --username -p --password --authenticationDatabase': 'ignored' },
  harmless: '--quiet --tls',
  otherwise: 'set, read, delete, cas, stepdown, config, state',
  forms: [
    { typed: 'rs.stepDown([60])', runs: 'stepdown @<host>' },
    { typed: 'db.adminCommand({replSetStepDown: 60 [, force: <force>]})', runs: 'stepdown @<host> force=<force>' },
    { typed: 'rs.status|db.hello|db.isMaster()', runs: 'state <node>', note: STATE_VIEW_NOTE },
    { typed: 'db.getMongo().setReadPref(<mode>)', runs: 'config session readPreference=<mode>' },
    { typed: 'db.kv.findOne({_id: <key>})', runs: 'read <key> @<host>' },
    {
      typed: 'db.kv.find({_id: <key>}) [.readConcern(<level>)] [.readPref(<mode>)]',
      runs: 'read <key> @<host> readConcern=<level> readPreference=<mode>',
    },
    {
      typed: 'db.kv.insertOne({_id: <key>, v: <value>} [, {writeConcern: {w: <w> [, j: <j>] [, wtimeout: <n>]}}])',
      runs: 'cas <key> none <value> @<host> w=<w> j=<j> wtimeout=<n>',
    },
    {
      typed: 'db.kv.updateOne({_id: <key>}, {$set: {v: <value>}}, {upsert: true [, writeConcern: {w: <w> [, j: <j>] [, wtimeout: <n>]}]})',
      runs: 'set <key> <value> @<host> w=<w> j=<j> wtimeout=<n>',
    },
    {
      typed: 'db.kv.deleteOne({_id: <key>} [, {writeConcern: {w: <w> [, j: <j>] [, wtimeout: <n>]}}])',
      runs: 'delete <key> @<host> w=<w> j=<j> wtimeout=<n>',
    },
    { typed: 'rs.stepDown|rs.freeze ...', nearest: 'stepdown <host>', note: 'only the default step-down period of 60 s is simulated' },
    {
      typed: 'rs.initiate|rs.add|rs.addArb|rs.remove|rs.reconfig ...',
      nearest: 'use mongodb nodes=5 arbiter=e',
      note: 'the replica set has fixed members',
    },
    { typed: 'rs.secondaryOk|rs.slaveOk ...', nearest: 'config session readPreference=primaryPreferred' },
    { typed: 'db.shutdownServer ...', nearest: 'crash <node>' },
    { typed: 'db.adminCommand({setDefaultRWConcern ...', nearest: 'config w=majority readConcern=majority' },
    { typed: 'rs.* ...', nearest: 'state <node>' },
    { typed: 'db.* ...', nearest: 'read KEY, set KEY VALUE or delete KEY', note: 'only fixed calls on the collection kv are simulated' },
  ],
};

// On a direct connection, mongosh's driver lets a secondary serve reads. The legacy shell does not.
export const tools: readonly Tool[] = [
  { ...legacyShell, programs: ['mongosh'], defaults: { readPreference: 'primaryPreferred' } },
  legacyShell,
];
