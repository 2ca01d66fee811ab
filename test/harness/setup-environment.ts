// Each setup file imports this first, because some modules read the environment when they load.
import { TEST_ENV } from './environment.ts';

for (const [name, value] of Object.entries(TEST_ENV)) {
  if (value === undefined) delete process.env[name];
  else process.env[name] = value;
}
