// Preloaded into the CLI to inject file-system errors. The file named by DISK_FAULT holds the
// current fault as JSON, so a test can start and end a fault while the program runs.
const fs = require('node:fs');
const { syncBuiltinESMExports } = require('node:module');

const { existsSync, readFileSync } = fs;
const faultFile = process.env.DISK_FAULT;
const currentFault = () => (existsSync(faultFile) ? JSON.parse(readFileSync(faultFile, 'utf8')) : {});
let failures = 0;

for (const name of ['writeFileSync', 'copyFileSync', 'appendFileSync', 'renameSync', 'mkdirSync', 'fstatSync']) {
  const original = fs[name];
  fs[name] = (target, ...rest) => {
    const { call, code, times = Infinity } = currentFault();
    const isAffected = call === name && (name !== 'fstatSync' || target === 1 || target === 2);
    if (isAffected && failures++ < times)
      throw Object.assign(new Error(code), { code, syscall: name.replace('Sync', '') });
    return original(target, ...rest);
  };
}

// Gives the files in the working directory IDs that differ, but not when rounded to a double.
const { statSync } = fs;
fs.statSync = (path, options) => {
  const stats = statSync(path, options);
  if (stats === undefined || currentFault().hasLargeIds !== true) return stats;
  const ino = 2n ** 63n + BigInt(fs.readdirSync('.').indexOf(require('node:path').basename(path)) + 1);
  return Object.assign(stats, { ino: options?.bigint ? ino : Number(ino) });
};

const { platform } = currentFault();
if (platform !== undefined) Object.defineProperty(process, 'platform', { value: platform });
syncBuiltinESMExports();
