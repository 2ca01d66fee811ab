import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, describe, expect, it } from 'vitest';
import { CliWorkspace } from '../harness/cli-workspace.ts';
import { lessonWith, TEMPLATE, templateWith, withOnly } from '../practice/scenario-fixtures.ts';

const workspace = new CliWorkspace();
afterAll(() => workspace.remove());

const write = (name: string, yaml: string): string =>
  workspace.writeFile(name, `${lessonWith(yaml)}\n\`\`\`cap\nset x 1\n\`\`\`\n`);

describe("a host's template", () => {
  // The first combination fails `only`.
  const lesson = write('lesson.md', templateWith(withOnly('expect x@$at = old'), [/ {2}- \{ value: new.*\n/, '']));

  it.each([[['author', 'check']], [['verify']]])('passes %j', (command) => {
    expect(workspace.run([...command, lesson])).toMatchObject({ code: 0, stderr: '' });
  });

  it.each(['md', 'html', 'svg', 'cast'])('is exported as a usable variant in a .%s file', (extension) => {
    const output = `out.${extension}`;
    expect(workspace.run(['export', lesson, '-o', output])).toMatchObject({ code: 0, stderr: '' });
    const text = readFileSync(join(workspace.path, output), 'utf8');
    expect(text).toContain('read x@c level=');
    expect(text).not.toContain('$level');
    if (extension === 'md' || extension === 'html')
      expect(text).toMatch(/Node c missed the write|R = 2 is too many for c/);
  });

  it('gives practice new questions, whose scripts pass', () => {
    const { stdout } = workspace.run([
      '--book',
      write('all.md', TEMPLATE),
      'practice',
      '--json',
      '--seed',
      '1',
      '--count',
      '3',
    ]);
    const rows = stdout
      .trimEnd()
      .split('\n')
      .map((line) => JSON.parse(line));
    expect(new Set(rows.map(({ question }) => question)).size).toBe(3);
    for (const { script } of rows) expect(workspace.run(['run', '-'], script).code).toBe(0);
  });
});

describe('a template with no usable variant', () => {
  const broken = write('broken.md', templateWith(withOnly('expect fail')));

  it.each([
    [['author', 'check', broken], 1],
    [['--book', broken, 'practice', '--json'], 2],
    [['present', broken], 2],
    [['export', broken, '-o', 'broken.html'], 2],
    [['verify', broken], 0],
  ])('is reported by %j', (args, expectedCode) => {
    const { code, stdout, stderr } = workspace.run(args);
    expect(stdout + stderr).toMatch(/broken\.md:14:.*only: holds for no variant[\s\S]*loosen it/);
    expect(code).toBe(expectedCode);
  });
});
