/**
 * Every variable that the program or a bundled package reads, with its value in tests. `undefined` removes one.
 * A test that needs another value sets it. `TemporaryHome` has those that locate saved files.
 */
export const TEST_ENV: Readonly<Record<string, string | undefined>> = {
  // Locale and time zone
  LANG: 'C.UTF-8',
  LC_ALL: undefined,
  LC_CTYPE: undefined,
  TZ: 'UTC',

  // The terminal
  TERM: 'xterm-256color',
  COLUMNS: '80',
  LINES: undefined,
  KITTY_WINDOW_ID: undefined,
  MSYSTEM: undefined,
  TERM_PROGRAM: undefined,
  TERM_PROGRAM_VERSION: undefined,
  TMUX: undefined,
  WT_SESSION: undefined,
  XTERM_VERSION: undefined,

  // Colour
  COLORTERM: 'truecolor',
  FORCE_COLOR: '0',
  CLICOLOR_FORCE: undefined,
  NO_COLOR: undefined,

  // On a CI service, Ink renders only the final frame, and chalk chooses other colours.
  CI: undefined,
  CI_NAME: undefined,
  CONTINUOUS_INTEGRATION: undefined,
  TEAMCITY_VERSION: undefined,
  TF_BUILD: undefined,

  // Debugging and accessibility
  INK_SCREEN_READER: undefined,
  TINYGLOBBY_DEBUG: undefined,

  // Node.js. No test uses the network, and loading extra certificates would triple the start-up time of every process.
  NODE_EXTRA_CA_CERTS: undefined,
  NODE_OPTIONS: undefined,
};
