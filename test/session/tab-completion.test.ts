import { expect, it } from 'vitest';
import { openSession } from '../../src/commands/index.ts';

it.each([
  ['etcd', 'read x level=', ['linearizable', 'serializable']],
  ['couchdb', 'read x conflicts=', ['true', 'false']],
  ['etcd', 'read x timeout=', []],
  ['etcd', 'read x nonsense=', []],
])("completes an option's values on %s: %s", (system, line, candidates) => {
  expect(openSession({ system }).complete(line, line.length).candidates).toEqual(candidates);
});
