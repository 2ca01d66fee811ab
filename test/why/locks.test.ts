import { describe, expect, it } from 'vitest';
import { followAdvice } from './follow-advice.ts';
import { expectFact, outputOf, why } from './why-text.ts';

const REMEDY = 'What would change it';
const CONTINUES = "continues when the lock's holder commits or rolls back, and `wait` then shows its result";
const FOREGROUND = 'with `&` after the statement, ana could have gone on';

describe('a prevention', () => {
  const failover = 'postgresql; set x 1; settle; partition a; set x 2; crash a; promote b';

  it('does not bring back a replaced primary to answer a read', () => {
    expect(why(`${failover}; read x`)).not.toContain('restart');
  });

  it('warns of a write that would go to a replaced primary', () => {
    const script = 'postgresql; set x 1; settle; crash a; promote b; set x 2 @a; set x 3 @b; why 6 #';
    expect(why(script)).toContain('restart (before command 6; may be lost: b also takes writes)');
  });
});

it('a pending read of a replaced primary still needs only time', () => {
  expect(why('postgresql; set x 0; settle; partition a; promote b; read x & wait 0ms; why 6 #')).toContain(
    'wait (command 6 needs only time to succeed)',
  );
});

describe.each(['postgresql', 'rdbms', 'mysql'])('a row lock on %s', (system) => {
  const held = `${system}; ana: begin; ana: cas k none ana`;

  it.each(['cas k none bo', 'set k bo', 'add k 1'])('gives `%s` no remedy', (statement) => {
    for (const question of ['why 4 #', 'why #']) {
      const text = why(`${held}; bo: ${statement} & wait 1s; ${question}`);
      expect(text).not.toContain(REMEDY);
      expect(text).toContain(CONTINUES);
    }
  });

  it('gives a locking read no remedy', () => {
    const text = why(`${system}; set k 1; ana: begin; ana: set k 2; bo: read k for=update & wait 1s; why 5 #`);
    expect(text).toContain(CONTINUES);
    expect(text).not.toContain(REMEDY);
  });

  it.each([
    ['commit', 'fail'],
    ['rollback', 'ok'],
  ])('lets the statement continue after %s', (ending, outcome) => {
    expectFact(`${held}; bo: cas k none bo & wait 1s; ana: ${ending}; wait; expect op 4 ${outcome}`);
  });

  it('is not ended for an increment that timed out', () => {
    expect(why(`${system}; ana: begin; ana: add n 1; bo: add n 1 timeout=1s`)).not.toMatch(/ana: (commit|rollback)/);
  });

  it('explains that a statement in the foreground held up the holder', () => {
    expect(why(`${held}; bo: set k bo timeout=1s`)).toContain(FOREGROUND);
    expect(why(`${held}; bo: set k bo timeout=1s & wait 2s`)).not.toContain('`&`');
  });

  it('shows what the holder was waiting for in a deadlock', () => {
    const cycle = 'ana: begin; ana: set x 1; bo: begin; bo: set y 1; ana: set y 2 & wait 1ms; bo: set x 2 & wait 2s';
    const text = outputOf(`${system}; ${cycle}; why more`);
    expect(text).toMatch(/`(ana: set y|bo: set x) 2` \(command \d\) was waiting for [xy], locked by/);
    expect(text).not.toMatch(/not ready|`&`/);
  });
});

it('a holder that a fault keeps from committing is repaired', () => {
  const text = why('postgresql synchronous_standby_names=b; partition b; ana: set x 1; bo: set x 2');
  expect(text).toContain('heal; wait (completes command 4');
  expect(text).not.toContain(CONTINUES);
});

it("MySQL's lock wait timeout mentions the background", () => {
  expect(why('mysql; ana: begin; ana: cas k none a; bo: cas k none b')).toContain(FOREGROUND);
});

it.each(['pause ana 5m', 'partition ana'])('a holder is not said to go on after %s', (fault) => {
  const held = `mysql; ana: begin; ana: set k 1; ${fault}`;
  expect(why(`${held}; bo: set k 2`)).not.toContain(FOREGROUND);
  expect(why(`${held}; bo: set k 2 & wait 1s`)).not.toContain(CONTINUES);
});

it('an insert waits for a gap, and an update for a row', () => {
  expect(why('mysql; begin; read k for=update; bo: set z 1 & wait 1s')).toContain('the gap in which z belongs');
  expect(why('mysql; set k 1; begin; read k for=update; bo: set k 2 & wait 1s')).toContain('for k, locked by you');
});

describe.each(['redis', 'etcd'])('a lock with a TTL on %s', (system) => {
  const taken = `${system}; ana: cas job none ana ttl=5s`;
  const unexpired =
    'the value ana, which another client had set with `ana: cas job none ana ttl=5s` (command 2), and which had not expired';

  it.each(['pause a 8s; ana: delete job @a timeout=1s', 'crash a; ana: delete job @a', 'crash a; ana: set job ana @a'])(
    'gets no retry after %s',
    (steps) => {
      expect(followAdvice(`${taken}; ${steps}`, 'read job').remedies).toEqual([]);
      expect(why(`${system}; ana: set job ana; ${steps}`)).toContain(REMEDY);
    },
  );

  it('is reported when another client removes it', () => {
    expect(why(`${taken}; bo: delete job`)).toContain(`deleted ${unexpired}`);
    expect(why(`${taken}; bo: set job bo`)).toContain(`replaced ${unexpired}`);
  });

  it.each([
    'ana: delete job',
    'wait 6s; bo: delete job',
    'pause a b c 9s; wait 8s; skew a +1m; wait 9s; bo: delete job',
  ])('is not reported after %s', (steps) => {
    expect(why(`${taken}; ${steps}`)).not.toContain('another client');
  });

  it('says that a holder without a TTL never expires', () => {
    const attempt = 'bo: cas job none bo ttl=30s';
    expect(why(`${system}; cas job none ana; wait 1h; ${attempt}`)).toContain(
      'set no TTL, so that value never expires',
    );
    expect(why(`${taken}; ana: set job ana; bo: cas job none bo`)).toContain('`ana: set job ana` set no TTL');
    expect(why(`${taken}; ${attempt}`)).not.toContain('never expires');
    expect(why(`${system}; cas seat none ana; bo: cas seat none bo`)).not.toContain('never expires');
  });
});

it('a Redis key that expires as the delete arrives is not called unexpired', () => {
  expect(why('redis; ana: cas job none ana ttl=5s; skew a +10s; bo: delete job')).not.toContain('had not expired');
});

it('the release of an ephemeral znode is not repeated', () => {
  expect(why('zookeeper; ana@a: create j ana ephemeral=true; crash a; ana@a: delete j')).not.toContain(REMEDY);
});

it("a ZooKeeper lock's delete is not repeated, but its unlock is", () => {
  expect(why('zookeeper; ana: lock j; partition ana; bo: lock j; ana: delete j')).not.toContain(REMEDY);
  expect(why('zookeeper; ana: lock j; partition ana; ana: unlock j')).toContain('heal; ana: unlock j');
});

it.each([
  ['crash a', 'lost it in `crash a`'],
  ['wipe a', '`wipe a` (command 3) erased the write from a'],
])('a lock that two clients hold after %s names that fault', (fault, reason) => {
  expect(why(`redis; cas job none ana ttl=30s wait=2; ${fault}; restart a; bo: cas job none bo ttl=30s`)).toContain(
    reason,
  );
});

describe('another node', () => {
  const listCommands = (system, steps) =>
    followAdvice(`${system}; set x 1; settle; ${steps}`, 'read x').remedies.map(({ command }) => command);

  it.each(['cops', 'zookeeper'])('is not offered to a client of %s', (system) => {
    for (const steps of ['delay a c 3s; set x 2 @a; read x@c', 'crash c; read x@c', 'crash c; set x 2 @c']) {
      const commands = listCommands(system, steps);
      expect(commands).not.toEqual([]);
      expect(commands.join()).not.toMatch(/@[ab]/);
    }
  });

  it('is offered on PostgreSQL', () => {
    expect(listCommands('postgresql', 'delay a c 3s; set x 2 @a; read x@c')).toContain('read x@a');
  });
});
