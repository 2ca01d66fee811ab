import { captionOnly, defineRules } from '../../sim/explanation-rules.ts';

const NOT_ONLINE = '{server:node} could not serve the region, because {why}';

const BLOCKS_REGION = { topic: 'region', explains: ['unavailable'] } as const;
const STARTS_RECOVERY = { topic: 'owner' } as const;

/** Templates for the explanations that region servers and the master record. */
export const rules = defineRules({
  fromMemory: {
    effect: 'answered',
    template: '{server:node} has the region open and answered from its memstore',
    summary: '{server:node} answered from memory, without contacting another node',
    caption: '{server:node} had the region open, so it answered from memory without contacting another node',
  },
  servedWithoutMaster: {
    effect: 'elected',
    template: '{server:node} has no connection to the master and assumes that it still owns the region',
    summary: '{server:node} had lost contact with the master, so it could not learn of a reassignment',
    caption: '{server:node} had lost contact with the master, and assumed that it still owned the region',
  },
  fromSecondary: {
    effect: 'answered',
    template: '{server:node} answered from a secondary replica of the region',
    summary:
      '{server:node} answered from a secondary replica, which may be stale, as consistency=timeline allows when the primary does not answer in time',
    staleSummary:
      '{server:node} answered from a secondary replica, as consistency=timeline allows when the primary does not answer in time. HBase sets no limit on its lag',
    caption: '{server:node} answered from its secondary replica of the region, which can lag behind the primary',
  },
  walAppendStarted: {
    effect: 'noted',
    template: '{server:node} appends the write to its write-ahead log in HDFS',
    unansweredSummary:
      '{server:node} must append each write to its write-ahead log in HDFS, and HDFS did not confirm this one in time',
    caption: '{server:node} queued the write for its write-ahead log (WAL) in HDFS',
  },
  walAppended: {
    effect: 'answered',
    template: 'the WAL entry is {where} on {nodes:nodes}, so {server:node} applied and acknowledged the write',
    summary: '{server:node} acknowledged the write once {nodes:nodes} had its log entry {where}',
    staleSummary:
      '{server:node} acknowledged the write without waiting for the secondary replicas (asynchronous replication)',
    caption: '{nodes:nodes} had the WAL entry {where}, so {server:node} could reply',
  },
  checkFailed: {
    effect: 'refused',
    template: '{server:node} checked {key} and found {value}',
    summary: 'the key {key} did not have the expected value: {server:node} found {value}',
    caption: '{server:node} changed nothing, because {key} did not have the expected value',
  },
  notNumber: {
    effect: 'refused',
    template: '{server:node} cannot increment {key}: it holds {value}',
    summary: 'only a number can be incremented, and {key} is {value}',
    caption: '{server:node} could not increment {key}, which held {value}',
  },
  notOnline: {
    effect: 'refused',
    template: 'the region is not online on {server:node}',
    summary: NOT_ONLINE,
    unansweredSummary: NOT_ONLINE,
    caption: '{server:node} could not serve the region, because {why}',
  },
  rolled: {
    effect: 'noted',
    template: '{server:node} lost its connection to {node:each} and rolls its WAL',
    summary: '{server:node} lost its connection to DataNode {node:node} and had to start a new write-ahead log file',
    caption: '{server:node} lost its connection to {node:each}, and had to start a new WAL file',
  },
  aborted: {
    effect: 'detected',
    template: '{server:node} aborted and was restarted: {why}',
    summary: '{server:node} aborted and was restarted, because {why}',
    caption: null,
  },
  sessionExpired: {
    effect: 'stepped-down',
    decides: STARTS_RECOVERY,
    template: 'the ZooKeeper session of {server:node} expired after {limit:time}: the master reassigns the region',
    summary: '{server:node} kept the region until its ZooKeeper session expired after {limit:time} of silence',
    caption:
      'ZooKeeper told the master that the session of {server:node} had expired after {limit:time} without a heartbeat',
  },
  znodeDeleted: {
    effect: 'stepped-down',
    decides: STARTS_RECOVERY,
    template: "the start script on {server:node} deleted the dead server's znode: the master reassigns the region",
    summary: "the start script on {server:node} deleted the dead server's znode, so recovery began at once",
    caption:
      "the start script on {server:node} had deleted the dead server's znode, so the master learnt of the failure at once",
  },
  znodeMissing: {
    effect: 'stepped-down',
    decides: STARTS_RECOVERY,
    template: 'the znode of {server:node} no longer exists: the master reassigns the region',
    summary: 'the master found that {server:node} no longer had a znode in ZooKeeper, so it began recovery',
    caption: 'the master found that {server:node} no longer had a znode in ZooKeeper',
  },
  serverReplaced: {
    effect: 'stepped-down',
    decides: STARTS_RECOVERY,
    template:
      'a new region server registered from {server:node}, so the old one is dead: the master reassigns the region',
    summary: 'the region server on {server:node} restarted, so the master reassigned its region',
    caption: 'a new region server registered from {server:node}, which told the master that the old one was dead',
  },
  masterUnreachable: {
    effect: 'detected',
    template: '{server:node} has lost contact with both the owner of the region and the master',
    summary:
      'only the master can reassign the region, and the master did not answer the region server on {server:node}',
    decides: BLOCKS_REGION,
    caption: 'only the master could reassign the region, and {server:node} could not reach it',
  },
  zooKeeperUnreachable: {
    effect: 'detected',
    template: '{server:node} has lost contact with both the owner of the region and ZooKeeper',
    summary: 'the master needs ZooKeeper to detect a failed server, and ZooKeeper was unreachable',
    decides: BLOCKS_REGION,
    caption: 'the master needed ZooKeeper to detect a failed server, and ZooKeeper was unreachable',
  },
  recoveryBlocked: {
    effect: 'detected',
    template: '{server:node} could not reach HDFS to recover the WAL',
    summary: '{server:node} could not reach HDFS to recover the write-ahead log',
    decides: BLOCKS_REGION,
  },
  walSyncTimedOut: {
    effect: 'detected',
    template: 'a WAL sync on {server:node} timed out after {limit:time}',
    summary: '{server:node} had to log the write first, but {problem}, and aborted after {limit:time}',
    decisionSummary: '{server:node} had given up the region, because it {problem} to log a write',
    decides: BLOCKS_REGION,
    caption: null,
  },
  editLost: {
    playTopic: 'lost data',
    effect: 'dropped',
    template: 'the write was missing from the WAL that {server:node} recovered',
    summary: 'the write was missing from the write-ahead log that {server:node} recovered',
  },
  opened: {
    decides: { topic: 'region' },
    effect: 'elected',
    template: '{server:node} recovered the WAL, replayed it (edits: {edits}) and opened the region',
    summary: '{server:node} replayed the write-ahead log and took over',
    caption: '{server:node} replayed the old WAL, opened the region and began to serve it',
  },
  edited: captionOnly('{node:each} appended {change} to the WAL file'),
  copied: captionOnly('{node:each} copied {change} from the primary, for timeline reads'),
  assigned: captionOnly('the master assigned the region to {server:node}', 'elected'),
  unassigned: captionOnly('the master knew of no other region server to take over the region', 'detected'),
  recovering: captionOnly(
    '{server:node} could not open the region until it had recovered the old WAL from HDFS',
    'detected',
  ),
  fenced: captionOnly(
    '{node:each} closed the old WAL file, so that the previous owner could no longer write to it (fencing)',
    'detected',
  ),
  restarted: {
    ...captionOnly(
      '{server:each} aborted, dropped the region and {server?was|were} restarted, because {why}',
      'dropped',
    ),
    playTopic: 'failure detection',
  },
  regionUpdated: captionOnly('{server:node} applied {change} to the region'),
});
