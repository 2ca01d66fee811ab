/** Loads the outcomes recorded from real servers. README.md describes the format. */
import { readdirSync, readFileSync } from 'node:fs';

/** The fields that are compared with the simulator. */
export interface Observation {
  readonly outcome?: string | undefined;
  readonly pending?: boolean | undefined;
  readonly value?: unknown;
  readonly error?: string | undefined;
  readonly replicas?: number | undefined;
  readonly output?: string | undefined;
}

export interface Step extends Observation {
  readonly command: string;
  readonly ms?: number;
}

export interface Scene {
  readonly name: string;
  readonly date: string;
  readonly section: string;
  readonly changes?: string;
  /** Set if the requests are sent with this program instead of the usual client. */
  readonly client?: 'etcdctl';
  readonly steps: readonly Step[];
}

export interface Recording {
  readonly system: string;
  /** Set on an additional recording of a system, which may be of another version. */
  readonly topic?: string;
  readonly version: string;
  readonly setup: string;
  readonly scenes: readonly Scene[];
}

const DIRECTORY = new URL('recordings/', import.meta.url);

export const RECORDINGS: readonly Recording[] = readdirSync(DIRECTORY)
  .filter((file) => file.endsWith('.json') && !file.startsWith('.'))
  .map((file) => JSON.parse(readFileSync(new URL(file, DIRECTORY), 'utf8')));
