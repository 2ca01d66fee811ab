import { isBuiltin } from 'node:module';

/**
 * An esbuild plugin that turns a CommonJS package's `require` of a Node module into an import. The
 * usual `createRequire` banner would tie every chunk to Node, including those of the library.
 */
export const importNodeBuiltins = {
  name: 'import-node-builtins',
  setup(build) {
    build.onResolve({ filter: /^[a-z]/ }, ({ path, kind }) =>
      kind === 'require-call' && isBuiltin(path)
        ? { path: path.replace(/^node:/, ''), namespace: 'builtin' }
        : undefined,
    );
    build.onLoad({ filter: /./, namespace: 'builtin' }, ({ path }) => ({
      // Importing node:process evaluates all its getters, which opens standard input.
      contents:
        path === 'process'
          ? 'module.exports = process;'
          : `import builtin from 'node:${path}'; module.exports = builtin;`,
    }));
  },
};
