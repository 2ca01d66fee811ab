// Turns the Markdown of a lab into the `Lab` of src/book/labs.ts. chapters/labs/common.md adds to
// every task and starter.
import { readFileSync } from 'node:fs';
import { basename } from 'node:path';
import { load } from 'js-yaml';
import { Lexer } from 'marked';

const COMMON = 'chapters/labs/common.md';

export function readLabs(files) {
  const common = readSections(readFileSync(COMMON, 'utf8'));
  return files
    .filter((file) => file !== COMMON)
    .map((file) => readLab(file, common))
    .sort((a, b) => a.order - b.order);
}

/** A lab is YAML front matter, and then sections. `common` has the sections of common.md. */
function readLab(file, common) {
  const [, header, body] = /^---\n(.*?)\n---\n(.*)$/s.exec(readFileSync(file, 'utf8'));
  const sections = readSections(body);
  const section = (title) => {
    if (sections.has(title)) return sections.get(title);
    console.error(`${file}: the section "${title}" is missing`);
    return process.exit(1);
  };
  const unwrap = ({ text }) => text.replaceAll('\n', ' ');
  const code = (tokens) => tokens.map(({ text }) => `${text}\n`).join('\n');
  const fields = load(header, { filename: file });

  // The functions that a solution defines. `write` is the name of the lab's write operation. The blank file, which a
  // learner can choose instead of the starter, has their signatures.
  const handlers = [
    fields.write,
    ...(fields.alsoCas ? ['cas'] : []),
    'read',
    ...(fields.nodes.length > 1 ? ['onMessage'] : []),
  ];
  const signatures = common
    .get('Signatures')
    .filter(({ text }) => handlers.some((name) => text.includes(`function ${name}(`)));
  return {
    name: basename(file, '.md'),
    ...fields,
    task: [...section('Task'), ...common.get('Task')].map(unwrap),
    hints: section('Hints')[0].items.map(unwrap),
    starter: code([...common.get('Starter'), ...section('Starter')]),
    blank: code([...common.get('Starter'), ...signatures]),
    solution: code(section('Solution')),
    // Each code block is one script, as a list of commands.
    scripts: section('Scripts').flatMap(({ type, text }) => (type === 'code' ? [text.split(/\n|; /)] : [])),
    editorFiles: { 'lab.d.ts': code(common.get('Declarations')), 'jsconfig.json': code(common.get('Editor settings')) },
  };
}

/** The blocks under each heading. */
function readSections(markdown) {
  const sections = new Map();
  let blocks = [];
  for (const token of Lexer.lex(markdown)) {
    if (token.type === 'heading') {
      blocks = [];
      sections.set(token.text, blocks);
    } else if (token.type !== 'space') blocks.push(token);
  }
  return sections;
}
