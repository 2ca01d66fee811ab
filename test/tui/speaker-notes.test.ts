import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { EXERCISE_KINDS } from '../../src/book/exercises/registry.ts';
import type { Chapter } from '../../src/book/types.ts';
import { printAnswerAt } from '../../src/frontends/present/exercise-answer.ts';
import { formatSpeakerNotes, type SpeakerNotes } from '../../src/frontends/present/speaker-notes.ts';
import { HeadlessPresentation } from '../../src/frontends/tui/headless-presentation.ts';
import { playerStep } from '../../src/reader/playback/player.ts';
import { speakerView } from '../../src/reader/presentation/selectors.ts';
import { buildPresentationScenes } from '../../src/reader/presentation/steps.ts';
import { buildChapter, codeFence } from '../book/chapter-fixtures.ts';
import { parse } from '../export/helpers.ts';
import { readProjectFile } from '../harness/transcripts.ts';
import { book } from './headless-reader.ts';

const notesOf = ({ state }: HeadlessPresentation): SpeakerNotes => formatSpeakerNotes(speakerView(state));

it.each(['etcd', 'failover', 'skew', 'siblings', 'eviction'])('the notes follow the replay of %s', (slug) => {
  const workshop = parse(readProjectFile('chapters/workshops/cap-60.md'), 'cap-60.md');
  const show = new HeadlessPresentation(workshop, { position: { scene: 0, slug, step: 0 } });
  let notes = notesOf(show);
  let shown = 0;
  while (shown === 0 || show.state.player !== undefined) {
    const before = notes;
    show.press('pagedown');
    notes = notesOf(show);
    const { player } = show.state;
    if (player === undefined) {
      if (shown > 0) expect(before.command).toBe('the end of the replay');
      else expect(notes.note).not.toContain('In the replay');
      continue;
    }
    expect(before).toMatchObject({ command: `step ${++shown} of the replay`, answer: playerStep(player).caption });
    expect(notes.heading).toContain(`, replay ${shown}/${player.play.steps.length}`);
    expect(notes.note).toMatch(/^In the replay/);
  }
});

describe('the answer in the notes', () => {
  const design = (run: string, vary = ''): Chapter =>
    buildChapter(
      codeFence(
        'exercise',
        `kind: design\nslug: s\ntitle: T\nquestion: Q?\n${vary}\nchoose: { v: [p, q] }\nincidents: [{ text: T, run: "${run}", goal: expect x@a = q }]`,
      ),
    );

  /** What the notes give at the last step at which the first exercise of a kind is open. */
  function answerTo(
    kind: string,
    chapters: readonly Chapter[] = [...book, design('set $key 1; set x $v', 'vary: { key: [y, z] }')],
  ): string {
    for (const chapter of chapters)
      for (const [scene, { parts, steps }] of buildPresentationScenes(chapter).entries()) {
        const index = parts.findIndex((part) =>
          part.kind === 'run'
            ? kind === (part.showsHistory ? 'judge' : part.prediction && 'predict')
            : part.exercise?.kind === kind,
        );
        const position = { scene, step: steps.findLastIndex(({ pending }) => pending?.part === index) };
        if (position.step < 0) continue;
        const notes = notesOf(new HeadlessPresentation(chapter, { position }));
        expect(notes.command).not.toBe('');
        return notes.isAnswerDeferred ? printAnswerAt(chapter, position) : notes.answer;
      }
    throw new Error(`the book has no ${kind} exercise; use it in a chapter, and add its answer to ANSWERS`);
  }

  const ANSWERS: Readonly<Record<string, RegExp>> = {
    predict: /Answer to the question: the seat is Ana's$/,
    judge: /^neither, because c returned the latest write$/,
    do: /^One solution:\n> partition c\n/,
    design: /^One solution:\n- \S.*: \S/,
    'design-question': /^One solution:\n- v: q$/,
    order: /^1\. mara writes seat: free\n2\. ben reads seat: free\n/,
    explain: /^Model answer: .*\nA good answer covers:\n- /,
    drill: /^2, 1, 4, 3, 5\nIn the order/,
    timeline: /^- .*: after .*, on disk at a\./,
    diagnose: /^the disk of b is slow\n/,
  };

  it.each([...EXERCISE_KINDS.map(({ id }) => id), 'judge'])('is given for %s', (kind) => {
    expect(answerTo(kind)).toMatch(ANSWERS[kind]);
  });

  it('is abandoned if its simulation takes too long', () => {
    let nowMs = 0;
    const clock = vi.spyOn(performance, 'now').mockImplementation(() => (nowMs += 60_000));
    onTestFinished(() => clock.mockRestore());
    expect(answerTo('design', [design('use kubernetes; wait 1h; set x $v')])).toContain('takes too long');
  });
});
