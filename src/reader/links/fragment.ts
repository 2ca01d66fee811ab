import { Problem } from '../../core/problem.ts';
import type { SessionApi } from '../../session/types.ts';

const PREFIX = '#run=';
const PLAYER_VIEW = '#view=player';
const PLAYER_PREFIX = `${PLAYER_VIEW}&run=`;
const MAX_LINK_LENGTH = 16_000;
export const MAX_LINK_COMMANDS = 200;
export const SHARE_A_FILE = 'share a script instead: save tour.cap writes one, and cap-tutor run tour.cap runs it';

/** True for a link that shows only a replay, even if its commands are missing. */
export const isPlayerLink = (fragment: string): boolean => fragment.split('&')[0] === PLAYER_VIEW;

export const isRunLink = (fragment: string): boolean => fragment.startsWith(PREFIX) || isPlayerLink(fragment);

/** Returns the commands of a `#run=` fragment, in which `+` stands for a space. */
export function decodeRunLink(fragment: string): string | Problem {
  if (fragment.length > MAX_LINK_LENGTH)
    return new Problem(`the link is longer than ${MAX_LINK_LENGTH} characters`, SHARE_A_FILE);
  const prefix = isPlayerLink(fragment) ? PLAYER_PREFIX : PREFIX;
  if (!fragment.startsWith(prefix))
    return new Problem(`the link does not start with ${prefix}`, `for example: ${prefix}use+etcd;set+x+1`);
  try {
    return decodeURIComponent(fragment.slice(prefix.length).replaceAll('+', ' '));
  } catch {
    return new Problem(
      'the link has an invalid % escape',
      'check that it was copied in full, and write a percent sign as %25',
    );
  }
}

/** Also escapes the punctuation at which chat programs and Markdown would end a link. */
export function encodeRunLink(commands: readonly string[]): string {
  // Commands are joined with `;` to keep the link readable. A command with a comment, quote or `&`
  // could swallow that `;`, so it is followed by a newline instead.
  const script = commands.map((command) => command + (/[#&'"\P{ASCII}]/u.test(command) ? '\n' : ';')).join('');
  const encoded = encodeURIComponent(script.slice(0, -1))
    // A fragment may contain ; @ = : , and / as they are.
    .replace(/%(?:3B|40|3D|3A|2C|2F)/g, decodeURIComponent)
    // Of the punctuation that is still unescaped, . , : and _ do harm only at the end.
    .replace(/[!'()*~]|[.,:_]$/g, (character) => `%${character.charCodeAt(0).toString(16).toUpperCase()}`);
  return PREFIX + encoded.replaceAll('%20', '+');
}

/**
 * Returns a fragment that reproduces the current cluster. If its views do not fit, it holds only
 * the commands that changed the cluster.
 */
export function createRunLink(session: SessionApi): string | Problem {
  for (const script of [session.recording('current cluster'), session.script()]) {
    const commands = script.split('\n').filter((line) => line !== '' && !line.startsWith('#'));
    const fragment = encodeRunLink(commands);
    if (commands.length <= MAX_LINK_COMMANDS && fragment.length <= MAX_LINK_LENGTH) return fragment;
  }
  return new Problem(
    `a link holds at most ${MAX_LINK_COMMANDS} commands and ${MAX_LINK_LENGTH} characters`,
    SHARE_A_FILE,
  );
}
