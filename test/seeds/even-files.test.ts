import { defineSeedTests } from './seed-suite.ts';

defineSeedTests(0);
