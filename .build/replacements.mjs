// Imports inside dependencies that the build redirects.
import { fileURLToPath } from 'node:url';

/**
 * Each removes code that the program never runs. A size is the growth of the minified CLI bundle
 * (2.4 MB without data) when it is built without that one entry.
 */
export const REPLACEMENTS = [
  // 50 kB, and an import of react-devtools-core, which is not installed. It can go when a bundler can drop it.
  { importer: 'ink', specifier: './devtools.js', file: 'ink-devtools.mjs' },
  // 4% of the CPU time of starting Node. It can go when Commander imports it only for executable subcommands.
  { importer: 'commander', specifier: 'node:child_process', file: 'child-process.cjs' },
  // 1,077 kB, for every grammar instead of five. It can go when the caller can supply the highlighter.
  { importer: 'marked-terminal', specifier: 'cli-highlight', file: 'cli-highlight.mjs' },
  // 33 kB, unused because we draw tables ourselves. It can go when the import is optional.
  { importer: 'marked-terminal', specifier: 'cli-table3', file: 'cli-table3.mjs' },
  // 216 kB, unused with `emoji: false`. It can go when the import is optional.
  { importer: 'marked-terminal', specifier: 'node-emoji', file: 'node-emoji.mjs' },
];

/**
 * An esbuild plugin that applies replacements. With `required`, the build fails if one matches no
 * import, so that upgrading a dependency cannot disable it unnoticed.
 */
export function replaceImports(replacements, { required = false } = {}) {
  return {
    name: 'replace-imports',
    setup(build) {
      const unmatched = new Set(required ? replacements : []);
      for (const replacement of replacements) {
        const filter = new RegExp(`^${replacement.specifier.replaceAll('.', '\\.')}$`);
        build.onResolve({ filter }, ({ importer }) => {
          if (packageOf(importer) !== replacement.importer) return undefined;
          unmatched.delete(replacement);
          return { path: fileURLToPath(new URL(`replacements/${replacement.file}`, import.meta.url)) };
        });
      }
      build.onEnd(({ errors }) => ({ errors: errors.length > 0 ? [] : [...unmatched].map(describeUnmatched) }));
    },
  };
}

function describeUnmatched({ importer, specifier }) {
  return { text: `${importer} no longer imports ${specifier}: update or remove its entry in .build/replacements.mjs` };
}

function packageOf(path) {
  return /.*\/node_modules\/((?:@[^/]+\/)?[^/]+)/.exec(path.replaceAll('\\', '/'))?.[1];
}
