import { readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { ExerciseRun } from '../../src/book/exercises/do/exercise-run.ts';
import { parseChapter } from '../../src/book/parse/chapter.ts';
import { openSession } from '../../src/commands/index.ts';
import { isProblem } from '../../src/core/problem.ts';
import { runToCompletion } from '../../src/core/run-to-completion.ts';
import { startCluster } from '../../src/library/cluster.ts';
import { runStatement } from '../../src/session/run-statement.ts';
import type { SessionApi } from '../../src/session/types.ts';
import { TOOL_PROGRAMS } from '../../src/systems/catalog.ts';
import { loadSystems } from '../../src/systems/index.ts';

const systems = await loadSystems();
const read = (path: string): string => readFileSync(new URL(path, import.meta.url), 'utf8');

/** Runs a line and returns its last command as translated. Throws if a command is refused. */
function type(session: SessionApi, line: string): string {
  const statements = session.parse(line);
  if (isProblem(statements)) throw new Error(statements.toString());
  let text = '';
  for (const statement of statements) {
    const reply = runToCompletion(runStatement(session, statement));
    if (reply.problem !== undefined) throw new Error(reply.problem.toString());
    text = reply.statement.text;
  }
  return text;
}

// Each paragraph is a `use`, then lines of `typed => translation` or `typed !! part of refusal`.
for (const paragraph of read('operator-commands.txt').trim().split('\n\n')) {
  const [use = '', ...lines] = paragraph.split('\n');
  describe(use, () => {
    const start = openSession();
    type(start, use);
    it.each(lines)('%s', (line) => {
      const [typed = '', expected = ''] = line.split(/ => | !! /);
      const session = start.fork();
      if (line.includes(' => ')) {
        expect(type(session, typed)).toBe(expected);
        expect(session.recording()).toContain(`\n${expected}`);
      } else {
        expect(() => type(session, typed)).toThrow(expected);
        expect(session.script()).toBe(start.script());
      }
    });
  });
}

describe('a suggestion keeps the node and numbers, or is a pattern', () => {
  it.each([
    ['ap', 'read x@c quorum', 'read KEY @NODE level=quorum'],
    ['etcd', 'read x@b fast', 'read KEY @NODE level=serializable'],
    ['riak', 'add x 5 now', 'add KEY VALUE'],
    ['riak', 'add x@c five', 'add KEY 3'],
    ['kubernetes', 'kubectl create deployment web --image=nginx --replicas=3', 'apply web replicas=COUNT image=IMAGE'],
    ['kubernetes', 'scale web 5', 'scale NAME replicas=COUNT'],
    ['redis', 'redis-cli -h c EXISTS x', 'read x @c'],
    ['redis', 'WAIT 2 5000', 'add wait=2 timeout=DURATION'],
    ['zookeeper', 'zkCli.sh -server c create -e /x 1', 'create /x VALUE ephemeral=true @c'],
    ['postgresql', 'psql -h b -c "BEGIN READ ONLY"', 'begin @b'],
  ])('on %s, `%s` suggests `%s`', (system, typed, suggestion) => {
    expect(() => type(openSession(), `use ${system}; ${typed}`)).toThrow(suggestion);
  });

  it('after a misspelt verb', () => {
    expect(() => type(openSession(), 'raed x@c')).toThrow(/did you mean read\?(?! For example)/);
  });

  it('in every form that repeats a key', () => {
    const forms = systems.flatMap(({ tools = [] }) => tools.flatMap((tool) => tool.forms));
    const suggestions = forms.flatMap(({ nearest, remedy }) => remedy ?? nearest ?? []);
    expect(suggestions.filter((text) => text.includes('<key>') && !text.includes('@<host>'))).toEqual([]);
  });
});

describe('real tools', () => {
  it('are all in the catalogue', () => {
    for (const { name, tools = [] } of systems)
      expect(tools.flatMap(({ programs }) => programs).filter((program) => program !== 'k')).toEqual(
        TOOL_PROGRAMS[name] ?? [],
      );
  });

  it('applies ALTER SYSTEM at the next reload', async () => {
    const cluster = await startCluster('postgresql');
    expect(cluster.run("crash b; ALTER SYSTEM SET synchronous_standby_names = 'b'; set x 1").outcome).toBe('ok');
    expect(cluster.run('SELECT pg_reload_conf(); undo; pg_ctl reload; set x 2 timeout=1s').outcome).toBe('unknown');
  });

  it('applies CONSISTENCY to one client, until it sets another level', async () => {
    const cluster = await startCluster('cassandra');
    expect(cluster.run('crash c; wait 30s; CONSISTENCY ALL; read x').outcome).toBe('fail');
    expect(cluster.run('bob: read x').outcome).toBe('ok');
    expect(cluster.run('config level=ONE; read x').outcome).toBe('ok');
  });

  it('follows a Redis Cluster redirect only with -c', async () => {
    const cluster = await startCluster('redis cluster-enabled=yes nodes=6');
    expect(cluster.run('redis-cli -h a SET x 1').error).toContain('MOVED');
    expect(cluster.run('redis-cli -c -h a SET x 1').outcome).toBe('ok');
  });
});

describe("chapter 12 with an operator's commands", () => {
  const { chapter } = parseChapter(read('../../chapters/12-on-call.md'), '12-on-call.md');
  const exercises = chapter?.sections.flatMap(({ blocks }) =>
    blocks.flatMap((block) => (block.kind === 'exercise' ? [block.exercise] : [])),
  );

  it.each([
    ['stale-price', 'nodetool -h b repair --full; nodetool setmaxhintwindow 18000000'],
    [
      'ghost-order',
      "psql -h b; INSERT INTO kv VALUES ('dinner', 'ana'); ALTER SYSTEM SET synchronous_standby_names = 'c'; SELECT pg_reload_conf();",
    ],
    ['cart-again', "ALTER TABLE kv WITH gc_grace_seconds = 2592000; DELETE FROM kv WHERE k = 'parking';"],
    [
      'hanging-kubectl',
      'kubectl --server https://cp2:6443 scale deployment/shop --replicas=2; kubectl --server https://cp2:6443 uncordon n2',
    ],
    [
      'double-payout',
      'late: zkCli.sh create /paid late; late: set staff late @bank; early: zkCli.sh get /paid; early: zkCli.sh create /paid early',
    ],
  ])('solves %s', (slug, commands) => {
    const exercise = exercises?.find((candidate) => candidate.slug === slug);
    if (exercise === undefined || !('again' in exercise)) throw new Error(`${slug} is not a command exercise`);
    const run = new ExerciseRun(exercise, (options) =>
      openSession({ trackedWrites: chapter?.trackedWrites ?? [], ...options }),
    );
    runToCompletion(run.start());
    type(run.session, commands);
    expect(runToCompletion(run.grade()).solved).toBe(true);
  });

  it('tests the design for two halls', async () => {
    const cluster = await startCluster('etcd a b c net=wan');
    expect(
      cluster.run('etcdctl put seat ana; powerloss a; wait 20s; etcdctl --endpoints=b:2379 put box ben').outcome,
    ).toBe('ok');
    expect(
      cluster.run('etcdctl --endpoints=b:2379 get seat --consistency=s; expect ana; expect took < 10ms').held,
    ).toBe(true);
  });
});
