import '../harness/setup-environment.ts';
import { afterAll } from 'vitest';
import { provideEmbeddedData } from '../harness/embedded-data.ts';
import { closeBrowser } from './harness.ts';

provideEmbeddedData();
afterAll(closeBrowser);
