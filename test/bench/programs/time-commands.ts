import { join } from 'node:path';
import { pathToFileURL } from 'node:url';

// Usage: time-commands CHECKOUT ROUNDS SETUP COMMAND...
// Runs the commands with a checkout's library, and prints each one's milliseconds in each round.

const [checkout = '', rounds = '1', setup = '', ...commands] = process.argv.slice(2);
const { cluster } = await import(pathToFileURL(join(checkout, 'dist/library.js')).href);
const times: { wall: number; cpu: number }[][] = [];
for (let round = 0; round < Number(rounds); round++) {
  const session = await cluster();
  session.run(setup);
  times.push(
    commands.map((command) => {
      const [start, usage] = [performance.now(), process.cpuUsage()];
      session.run(command);
      const { user, system } = process.cpuUsage(usage);
      return { wall: performance.now() - start, cpu: (user + system) / 1000 };
    }),
  );
}
console.log(JSON.stringify(times));
