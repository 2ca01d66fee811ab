import { afterAll } from 'vitest';
import { provideEmbeddedData } from '../../src/frontends/embedded-data.ts';
import { closeBrowser } from './harness.ts';

provideEmbeddedData();
afterAll(closeBrowser);
