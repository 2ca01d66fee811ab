import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, expect, it } from 'vitest';
import { CliWorkspace } from '../harness/cli-workspace.ts';

// A host's own text survives in every output.

const workspace = new CliWorkspace();
afterAll(() => workspace.remove());

function exportLesson(text, extension, ...flags) {
  workspace.writeFile('talk.md', text);
  const result = workspace.run(['export', 'talk.md', '--force', '-o', `out.${extension}`, ...flags]);
  return { ...result, text: result.code === 0 ? readFileSync(join(workspace.path, `out.${extension}`), 'utf8') : '' };
}

it('keeps a footnote of one word', () => {
  const { text } = exportLesson(
    '# Quorums\n\nMajorities overlap.[^1]\n\n[^1]: Pigeonhole.\n[^two]: https://example.org\n',
    'html',
  );
  expect(text).toMatch(/overlap\.\[\^1\].*\[\^1\]: Pigeonhole\..*\[\^two\]: /s);
});

it.each([
  ['1 Quoren', 'numbered.md', 'Quoren'],
  ['4. Quoren', 'numbered.md', 'Quoren'],
  ['5.1 Spanner', '05_1_Spanner.md', 'Spanner'],
  ['5 Stores', '5_0_Stores.md', 'Stores'],
  ['1 - Quoren', 'numbered.md', 'Quoren'],
  ['01 – Quoren', '01-quoren.md', 'Quoren'],
  ['1: Quoren', 'numbered.md', 'Quoren'],
  ['Chapter 1: Quorums', 'numbered.md', 'Quorums'],
  ['3 nodes', 'numbered.md', '3 nodes'],
  ['1 - 5 nodes', 'numbered.md', '1 - 5 nodes'],
  ['404: not found', 'numbered.md', '404: not found'],
  ['Chapter 1 in review', 'numbered.md', 'Chapter 1 in review'],
])('shows the title "%s" of %s with one number', (title, file, shown) => {
  workspace.writeFile(file, `# ${title}\n\nText.\n`);
  expect(workspace.run(['chapters', '--book', file]).stdout).toMatch(new RegExp(`^\\W*1 +${shown}`, 'm'));
});

it('keeps the number of a title in a handout that has no other', () => {
  expect(exportLesson('# 1 Quoren\n\nText.\n', 'md').text).toMatch(/^# 1 Quoren$/m);
});

it('gives the page the language of the lesson', () => {
  expect(exportLesson('---\nlang: pt-BR\n---\n# Quóruns\n\nTexto.\n', 'html')).toMatchObject({
    stderr: '',
    text: expect.stringContaining('<html lang="pt-BR">'),
  });
});

it.each([`'"><script>alert(1)</script>'`, 'German', '[de, en]', ''])('ignores lang: %s with a warning', (lang) => {
  const { code, stderr, text } = exportLesson(`---\nlang: ${lang}\n---\n# Quoren\n\nText.\n`, 'html');
  expect(code).toBe(0);
  expect(stderr).toMatch(/talk\.md:2.*warning: lang: is ignored.*such as de/s);
  expect(text).toContain('<html lang="en">');
  expect(text).not.toContain('alert(1)');
  expect(workspace.run(['author', 'check', 'talk.md'])).toMatchObject({ code: 0 });
});

it.each(['分区', 'Paxos', '分区 写入'])('finds %s in text without spaces', (query) => {
  workspace.writeFile(
    'zh.md',
    '# 复制\n\n## 多数派\n\n发生网络分区时，少数派节点不能接受写入。系统使用Paxos算法。\n\n## 其他\n\n没有。\n',
  );
  const [first, summary] = workspace
    .run(['find', '--json', '--book', 'zh.md', query])
    .stdout.trim()
    .split('\n')
    .map(JSON.parse);
  expect([first.section, summary.results]).toEqual(['1.1', 1]);
});

it('advises a relative path for a picture from the root of a repository', () => {
  expect(exportLesson('# Rings\n\n![Ring](/img/r.png)\n', 'html').stderr).toMatch(
    /starts with \/.*path from the lesson's folder/s,
  );
});

it('takes --answers only for Markdown', () => {
  expect(exportLesson('# Rings\n\nText.\n', 'md', '--answers', 'inline').code).toBe(0);
  expect(exportLesson('# Rings\n', 'html', '--answers', 'inline')).toMatchObject({
    code: 2,
    stderr: expect.stringContaining('.md file'),
  });
  expect(exportLesson('# Rings\n', 'md', '--answers', 'top')).toMatchObject({
    code: 2,
    stderr: expect.stringContaining('end, inline'),
  });
});

it.each([['find', 'partition'], ['chapters'], ['glossary', 'quorum']])(
  '%s takes a built-in workshop as --book',
  (...args) => {
    expect(workspace.run([...args, '--book', 'cap-60'])).toMatchObject({ code: 0, stderr: '' });
  },
);
