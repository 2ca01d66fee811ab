import { expect, it } from 'vitest';
import { book } from '../tui/headless-reader.ts';
import { parse, verifiedHandout } from './helpers.ts';

const lesson = parse(`# Talk
## Isolation
~~~guess
ask: What does c return?
choices: [{ value: apple }, { outcome: unknown, text: a timeout }]
~~~

~~~cap
use etcd; set x apple; partition c
read x@c
~~~

That is called linearizability.

~~~cap
heal; wait 10s; read x@c
~~~

## Afterwards
The next section.
`);

it('prints each answer, and the text that explains it, before the next section', async () => {
  const text = await verifiedHandout([lesson], undefined, 'inline');
  expect(text).toMatch(
    /What does c return\?.*\*\*Answer:\*\* a timeout.*called linearizability.*> heal.*x=apple.*The next section/s,
  );
  expect(text.match(/What does c return/g)).toHaveLength(1);
  expect(text).not.toMatch(/Hints and answers|Your answer/);
});

it('keeps a definition of the book in its section', async () => {
  const text = await verifiedHandout(book.slice(1, 2), undefined, 'inline');
  const section = text.split(/^## /m).find((part) => part.startsWith('Consistency and linearizability'));
  expect(section).toMatch(/\*\*linearizab\w+\*\*/i);
});
