/** A help topic about a task: an introduction and a table of examples. */
export interface HelpGuide {
  readonly names: readonly string[];
  readonly introduction: string;
  readonly examples: readonly (readonly [example: string, description: string])[];
}

export const HELP_GUIDES: readonly HelpGuide[] = [
  {
    names: ['script', 'scripts', 'comment', 'comments', 'echo', 'record'],
    introduction:
      'A script is a text file of commands, usually named *.cap. The same script and seed always give the same results.',
    examples: [
      ['use etcd seed=7', 'start a new cluster'],
      ['# a comment', '# starts a comment, also after a command'],
      ['set x 1; read x', '; separates commands on one line'],
      ['set x 2 &', '& runs an operation in the background'],
      ['expect ok', 'check a result; a failure makes the script exit with 1'],
      ['why 3', 'refer to a command by number; the first is 1'],
      ['save tour.cap', 'write this session as a script'],
      ['load tour.cap', 'run a script in this session'],
      [
        'cap-tutor run FILE',
        'run a script from the shell; --echo, the default on a terminal, prints its comments and numbered commands',
      ],
    ],
  },
  {
    names: ['workshop', 'workshops', 'present', 'presentation'],
    introduction:
      'A workshop is a script (see help script) or a Markdown chapter, presented one line at a time. In a script, each use starts a scene, and comments are its text. ' +
      'PageDown runs the next line, and PageUp goes back. Type a command to take a detour on a copy of the cluster: save FILE keeps it, and Esc returns to the script.',
    examples: [
      ['cap-tutor present', 'list the bundled workshops'],
      ['cap-tutor present cap-60', 'present the one-hour CAP workshop'],
      ['cap-tutor author new FILE', 'start your own'],
      ['cap-tutor verify FILE', 'check that it runs'],
      ['cap-tutor present FILE', 'present it; --resume continues'],
      ['cap-tutor present FILE --notes', 'show speaker notes in a second terminal'],
    ],
  },
  {
    names: ['clock', 'clocks'],
    introduction: 'Each node has its own clock, which follows virtual time until you change it.',
    examples: [
      ['skew a +1s', "set a's clock one second ahead"],
      ['drift a 1.1x', "make a's clock run 10% fast"],
      ['wait 2s', 'advance virtual time'],
    ],
  },
];
