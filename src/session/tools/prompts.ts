import { Problem } from '../../core/problem.ts';
import type { SourceLocation } from '../../lang/statement.ts';

// A line that is pasted from a terminal may begin with a prompt, as in `root@b:~# etcdctl get x` or `mysql> SELECT …`.
// The prompt is ignored, except that its host, here b, may tell at which node the command was typed.

const LOCALHOST = String.raw`(?:127\.0\.0\.1|localhost)`;

/** Anchors a prompt at the start of a line, with an optional prefix such as `(venv) `. A space or the end follows. */
const atLineStart = ({ source }: RegExp): RegExp => new RegExp(String.raw`^\s*(?:\([\w.-]+\) )?${source}(?=\s|$)`);

/** Default prompts. The first group, if any, is the host that the shell runs on. */
const PROMPTS: readonly RegExp[] = [
  // bash on Debian, SUSE, Red Hat and Arch, and without a profile
  /(?:[\w.-]+|I have no name!)@([\w.-]+): ?[~/][^\s$#]* ?[$#]/,
  /([\w.-]+):[~/][^\s$#]* ?[$#]/,
  /\[[\w.-]+@([\w.-]+) [^\]]+\][$#]/,
  /(?:ba)?sh-[\d.]+[$#]/,
  // zsh and bash on macOS, fish, BusyBox, PowerShell and cmd
  /[\w.-]+@([\w.-]+) \S+ %/,
  /([\w.-]+):~ [\w.-]+\$/,
  /[\w.-]+@([\w.-]+) [~/][^\s>]*>/,
  /[~/]\S* [$#]/,
  /(?:PS )?[A-Z]:\\[^>]*>/,
  /PS \/[^>]*>/,
  // psql, mysql, cqlsh, redis-cli, mongosh, mongo and zkCli
  /\w[\w-]*=[*!]?[#>]/,
  /[a-z]\w*>/,
  /(?:MariaDB|MySQL) \[[\w()]+\]>/,
  /(?:\w+@)?cqlsh(?::\w+)?>/,
  new RegExp(`${LOCALHOST}:6379>`),
  /(?:Enterprise |Atlas )?[\w-]+ \[(?:direct: )?(?:primary|secondary|other)\] [\w-]+>/,
  /[\w-]+:(?:PRIMARY|SECONDARY)>/,
  new RegExp(String.raw`\[zk: ${LOCALHOST}(?::2181)?\([A-Z]+\) \d+\]`),
].map(atLineStart);

/** The last character of any prompt. Most lines have none, and so need not be tried against each pattern. */
const PROMPT_END = /[$#%>\]](?:\s|$)/;

/** A prompt of redis-cli or zkCli that is connected to some other address. */
const ADDRESS_PROMPT = /^\s*(?:[\w.-]+:\d+(?:\[\d+\])?>|\[zk: \S+ \d+\])(?=\s)/;

interface PromptedLine {
  /** The line with spaces for its prompt, which keep the columns that errors point at. */
  readonly source: string;
  readonly host?: string | undefined;
}

/** Removes the prompt of a shell or database client from a pasted line. */
export function removePrompt(line: string, location: SourceLocation): PromptedLine | Problem {
  if (!PROMPT_END.test(line)) return { source: line };

  for (const pattern of PROMPTS) {
    const [prompt, host] = pattern.exec(line) ?? [];
    if (prompt !== undefined) return { source: ' '.repeat(prompt.length) + line.slice(prompt.length), host };
  }

  const address = ADDRESS_PROMPT.exec(line)?.[0];
  if (address === undefined) return { source: line };
  return new Problem('a prompt cannot choose the node', 'leave out the prompt and end the command with @node', {
    from: 0,
    to: address.length,
    ...location,
  });
}
