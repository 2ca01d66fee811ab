import { defineSeedTests } from './seed-suite.ts';

defineSeedTests(1);
