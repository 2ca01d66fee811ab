import { shippedData } from '../core/shipped-data.ts';

/** The first screen of the built-in book's web page, from chapters/landing.yaml. */
export interface Landing {
  readonly headline: string;
  /** One sentence, which link previews also show. */
  readonly description: string;
  /** The commands that set up the live cluster. */
  readonly cluster: readonly string[];
  readonly scenarios: readonly Scenario[];
}

/** Commands that open in the playground. The last one is `play`. */
interface Scenario {
  readonly title: string;
  readonly summary: string;
  readonly commands: readonly string[];
}

export const builtInLanding: () => Landing = shippedData<Landing>('landing');
