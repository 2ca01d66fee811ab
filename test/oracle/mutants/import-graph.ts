import { posix } from 'node:path';
import { importsOf } from '../../harness/architecture/layer-rules.ts';
import { identifierName, type SourceFile } from '../../harness/architecture/source-files.ts';

type ImportGraph = ReadonlyMap<string, readonly string[]>;

const buildImportGraph = (files: readonly SourceFile[]): ImportGraph =>
  new Map(
    files.map((file) => [
      file.path,
      importsOf(file)
        .filter(({ to, typesOnly }) => to.startsWith('.') && !typesOnly)
        .map(({ to }) => posix.join(posix.dirname(file.path), to)),
    ]),
  );

/**
 * Maps each file to the models that import it, directly or transitively. `extraModels` adds models
 * declared elsewhere, keyed by their entry file.
 */
export function findAffectedModels(
  files: readonly SourceFile[],
  extraModels: ReadonlyMap<string, string>,
): ReadonlyMap<string, readonly string[]> {
  const imports = buildImportGraph(files);
  const modelsByFile = new Map<string, string[]>(files.map(({ path }) => [path, []]));
  for (const file of files) {
    const other = extraModels.get(file.path);
    const names = [...declaredModelNames(file), ...(other === undefined ? [] : [other])];
    if (names.length === 0) continue;
    const seen = new Set<string>();
    const stack = [file.path];
    for (let path = stack.pop(); path !== undefined; path = stack.pop()) {
      if (seen.has(path)) continue;
      seen.add(path);
      stack.push(...(imports.get(path) ?? []));
    }
    for (const path of seen) modelsByFile.get(path)?.push(...names);
  }
  return modelsByFile;
}

/**
 * Returns a function that lists the files to reload when one changes: that file, all stateful
 * modules, and their transitive importers.
 */
export function createDependentsLookup(files: readonly SourceFile[]): (path: string) => ReadonlySet<string> {
  const imports = buildImportGraph(files);
  const stateful = files.filter(hasModuleState).map(({ path }) => path);
  const cache = new Map<string, ReadonlySet<string>>();
  return (path) => {
    const cached = cache.get(path);
    if (cached !== undefined) return cached;
    const set = new Set([path, ...stateful]);
    for (const affected of set) for (const [file, imported] of imports) if (imported.includes(affected)) set.add(file);
    cache.set(path, set);
    return set;
  };
}

/** Whether a module has a top-level `let` or `var`. */
const hasModuleState = ({ nodes }: SourceFile): boolean =>
  nodes.some(
    ({ node, parent }) => node.type === 'VariableDeclaration' && node['kind'] !== 'const' && parent?.type === 'Program',
  );

/** Finds model declarations by their characteristic properties, and returns their names. */
function declaredModelNames({ nodes }: SourceFile): string[] {
  return nodes.flatMap(({ node }) => {
    if (node.type !== 'ObjectExpression') return [];
    const properties = node['properties'] as readonly {
      readonly key?: unknown;
      readonly value?: { readonly value?: unknown };
    }[];
    const names = properties.map(({ key }) => identifierName(key));
    if (!names.includes('says') || !names.includes('source')) return [];
    const name = properties[names.indexOf('name')]?.value?.value;
    return typeof name === 'string' ? [name] : [];
  });
}
