// Finds and installs the packages that the build needs. All are devDependencies, because the program is bundled.
import { spawnSync } from 'node:child_process';
import { existsSync } from 'node:fs';

const root = new URL('..', import.meta.url);

/** Looks only in the clone: an enclosing project may have its own esbuild without having the other packages. */
export function hasBuildTools() {
  return ['esbuild', 'typescript'].every((name) => existsSync(new URL(`node_modules/${name}/package.json`, root)));
}

/** Exits with the remedy if the tools are missing. Call it before importing one of them. */
export function requireBuildTools() {
  if (hasBuildTools()) return;
  console.error('cap-tutor cannot be built: the build tools are not installed. Run `npm ci --include=dev` first.');
  process.exit(1);
}

/** Installs the locked versions. Returns true on success. */
export function installBuildTools() {
  return runNpm('ci --include=dev --include=optional');
}

export function removeBuildTools() {
  runNpm('prune --omit=dev --no-save');
}

function runNpm(command) {
  // The calling package manager passes its settings on in the environment. Its registry and cache should apply, but not these.
  const overrides = '--prefix=. --no-global --location=project --no-dry-run --no-package-lock-only --package-lock';
  const line = `npm ${command} ${overrides} --ignore-scripts --no-audit --no-fund`;
  // --allow-scripts is valid only for the calling global install, and no scripts run here.
  const env = { ...process.env, npm_config_allow_scripts: undefined };
  return (
    spawnSync(line, { cwd: root, env, shell: true, stdio: ['ignore', process.stderr, process.stderr] }).status === 0
  );
}
