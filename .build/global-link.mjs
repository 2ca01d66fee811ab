import { existsSync, lstatSync, mkdirSync, realpathSync, unlinkSync } from 'node:fs';
import { join } from 'node:path';

/**
 * Works around a fault in `npm install --global GIT-URL`, which otherwise reports success and
 * leaves no program. npm runs a second `npm install` in a temporary clone, which inherits --global
 * and so replaces the destination folder with a link to that clone. The package would be unpacked
 * through the link and deleted with the clone. This puts the empty folder back. It can go when
 * "installs globally from its git URL" in the install tests passes without it.
 */
export function undoTemporaryGlobalLink(clone) {
  // npm sets _PACOTE_NO_PREPARE_ only for that second install, so links made by `npm link` or `npm install -g .` stay.
  const {
    _PACOTE_NO_PREPARE_: preparingGitClone,
    npm_config_global_prefix: prefix,
    npm_package_name: name,
  } = process.env;
  if (!preparingGitClone || !prefix || !name) return;
  const destination = join(prefix, process.platform === 'win32' ? '' : 'lib', 'node_modules', name);
  if (!isLinkTo(destination, clone)) return;
  unlinkSync(destination);
  mkdirSync(destination);
}

function isLinkTo(path, target) {
  return existsSync(path) && lstatSync(path).isSymbolicLink() && realpathSync(path) === realpathSync(target);
}
