// Uses the built program on the Node.js version that runs this file. `.ci/lts` starts it.
import assert from 'node:assert/strict';
import { CliWorkspace } from './cli-workspace.ts';
import { startCapTutor, TemporaryHome, TestTerminal } from './terminal.ts';

const workspace = new CliWorkspace();
const home = new TemporaryHome();

function run(args: string, expectedCode: number, env = {}): string {
  const { code, stdout, stderr } = workspace.run(args.split(' '), '', { ...home.env, ...env });
  assert.equal(code, expectedCode, `cap-tutor ${args} exited with ${code}\n${stdout.slice(-2000)}${stderr}`);
  return stdout + stderr;
}

try {
  const book = startCapTutor(['learn', '1.1'], home);
  await book.waitForText('1.1');
  book.send('quit\r');
  assert.equal((await book.waitForExit()).code, 0);

  workspace.writeFile('read.cap', 'use etcd\nset x apple\nread x\nexpect apple\n');
  run('run read.cap', 0);

  assert.match(run('lab durable', 1), /not linearizable/);
  workspace.writeFile('durable.js', run('lab durable --solution', 0));
  run('lab durable', 0);

  workspace.writeFile('huge.cap', 'read x\n'.repeat(300_000));
  assert.match(
    run('run huge.cap', 3, { NODE_OPTIONS: '--max-old-space-size=100' }),
    /the memory limit of 100 MB is nearly reached/,
  );
  console.log(`Node.js ${process.version}: the book, a script, a lab and the memory guard work`);
} finally {
  TestTerminal.killAll();
  workspace.remove();
  home.remove();
}
