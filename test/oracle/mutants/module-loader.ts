import { createRequire } from 'node:module';
import { posix } from 'node:path';
import { Script } from 'node:vm';
import { transform } from 'esbuild';
import type { CheckersUnderTest } from '../cross-check.ts';
import { createSearchOnlyModel } from '../search-only-model.ts';
import { INSTRUMENTATION_GLOBALS, type LoopBudget } from './instrument.ts';

type SearchExports = Parameters<typeof createSearchOnlyModel>[0];
type ModuleWrapper = (
  require: (name: string) => unknown,
  module: { exports: unknown },
  exports: unknown,
  seen: Uint8Array,
  work: LoopBudget,
) => void;

/** A project module compiled to CommonJS. */
export interface CompiledModule {
  readonly path: string;
  readonly code: string;
}

export async function compileModule(path: string, text: string): Promise<CompiledModule> {
  const { code } = await transform(text, { loader: 'ts', format: 'cjs', target: 'node20', sourcefile: path });
  return { path, code };
}

/**
 * Loads the checkers from precompiled modules. Modules affected by a mutation are reloaded for each
 * mutant, so that no state leaks between mutants.
 */
export class ModuleLoader {
  /** One flag per coverage site, set by the instrumented code. */
  readonly coverage: Uint8Array;
  readonly loopBudget: LoopBudget = {
    left: Number.POSITIVE_INFINITY,
    stop() {
      throw new Error('loop budget exceeded');
    },
  };
  private readonly scripts = new Map<string, Script>();
  private readonly codes: ReadonlyMap<string, string>;
  private readonly cache = new Map<string, unknown>();
  private readonly requirePackage: (name: string) => unknown;

  constructor(root: string, modules: readonly CompiledModule[], sites: number) {
    this.codes = new Map(modules.map(({ path, code }) => [path, code]));
    this.coverage = new Uint8Array(sites);
    this.requirePackage = createRequire(posix.join(root, 'package.json'));
    this.load('src/checkers/index.ts', this.cache);
  }

  /**
   * Loads the checkers with one module replaced. `reload` lists the files that bypass the cache,
   * and must include the replaced one.
   */
  loadCheckers(changed?: CompiledModule, reload: ReadonlySet<string> = new Set()): CheckersUnderTest {
    const loaded = new Map([...this.cache].filter(([path]) => !reload.has(path)));
    const replacement = changed === undefined ? undefined : { path: changed.path, script: scriptOf(changed) };
    const { models, impliedModels } = this.load('src/checkers/index.ts', loaded, replacement) as CheckersUnderTest;
    const { decideBySearch } = this.load('src/checkers/objects/decide.ts', loaded, replacement) as SearchExports;
    const { objectHistoryOf } = this.load(
      'src/checkers/objects/object-history.ts',
      loaded,
      replacement,
    ) as SearchExports;
    return { models: [...models, createSearchOnlyModel({ decideBySearch, objectHistoryOf })], impliedModels };
  }

  private load(
    path: string,
    loaded: Map<string, unknown>,
    changed?: { readonly path: string; readonly script: Script },
  ): unknown {
    const cached = loaded.get(path);
    if (cached !== undefined) return cached;
    const module = { exports: {} as unknown };
    loaded.set(path, module.exports);
    const script = changed?.path === path ? changed.script : this.script(path);
    const requireModule = (specifier: string): unknown =>
      specifier.startsWith('.')
        ? this.load(posix.join(posix.dirname(path), specifier), loaded, changed)
        : this.requirePackage(specifier);
    (script.runInThisContext() as ModuleWrapper)(requireModule, module, module.exports, this.coverage, this.loopBudget);
    loaded.set(path, module.exports);
    return module.exports;
  }

  private script(path: string): Script {
    const cached = this.scripts.get(path);
    if (cached !== undefined) return cached;
    const code = this.codes.get(path);
    if (code === undefined) throw new Error(`${path} is imported but was not compiled`);
    const script = scriptOf({ path, code });
    this.scripts.set(path, script);
    return script;
  }
}

const scriptOf = ({ path, code }: CompiledModule): Script =>
  new Script(`(function (require, module, exports, ${INSTRUMENTATION_GLOBALS.join(', ')}) {${code}\n})`, {
    filename: path,
  });
