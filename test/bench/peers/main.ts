import { existsSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { formatMetrics, type Metric } from '../measure.ts';
import { compareWithAwdit } from './awdit.ts';
import { compareWithPorcupine } from './porcupine.ts';

/**
 * `npm run bench:peers -- --peer BIN --data DIR --awdit BIN` compares our checkers with external
 * ones ("peers") on the same files. Missing binaries and data are reported and skipped.
 *
 * A peer is started as `BIN RUNS FILE...`. It checks each file RUNS times and prints one line of
 * JSON per file:
 *
 * {"file":"c50-ok.txt","operations":1712,"verdict":"valid","parseMs":8.1,"ms":[151.2,149.8],"rssKb":83028}
 *
 * `verdict` is `valid`, `invalid` or `undecided`, `ms` is the duration of each check excluding
 * parsing, and `rssKb` is peak memory. Standard error is passed through. The driver in
 * test/bench/peers/porcupine implements this protocol for Jepsen's etcd logs, Porcupine's key-value
 * files and our generated histories.
 */
interface ExternalChecker {
  /** The command-line option that gives the path of the binary. */
  readonly option: string;
  readonly title: string;
  readonly installHint: string;
  measure(binary: string, data: string | undefined, folder: string): readonly Metric[];
}

const externalCheckers: readonly ExternalChecker[] = [
  {
    option: '--peer',
    title: 'Porcupine: its time / ours, best of eight runs',
    installHint:
      'in test/bench/peers/porcupine run `go get github.com/anishathalye/porcupine@latest && go build -o peer .`, and pass --peer PATH [--data PORCUPINE/test_data]',
    measure: compareWithPorcupine,
  },
  {
    option: '--awdit',
    title: 'AWDIT: its time / ours for causal convergence, best run of each',
    installHint: 'in test/bench/peers/awdit run `cargo build --release`, and pass --awdit target/release/peer',
    measure: (binary, _, folder) => compareWithAwdit(binary, folder),
  },
];

const args = process.argv.slice(2);
const optionOf = (name: string): string | undefined => {
  const at = args.indexOf(name);
  return at < 0 ? undefined : args[at + 1];
};
/** Generated histories are cached here between runs. */
const generatedDir = fileURLToPath(new URL('./made/', import.meta.url));
const dataOption = optionOf('--data');
const data = dataOption !== undefined && existsSync(dataOption) ? dataOption : undefined;
if (dataOption !== undefined && data === undefined)
  console.log(`${dataOption} does not exist: recorded histories are skipped`);
for (const { option, title, installHint, measure } of externalCheckers) {
  const binary = optionOf(option);
  if (binary === undefined) console.log(`${option} was not given, so the comparison is skipped: ${installHint}`);
  else if (!existsSync(binary)) console.log(`${binary} does not exist, so the comparison is skipped: ${installHint}`);
  else {
    console.log(`\n${title}`);
    console.log(formatMetrics(measure(binary, data, generatedDir)).text);
  }
}
