import { type Line, styled, textBlock, visibleText } from '../../../view/block.ts';
import { statementsOf } from '../../command-lines.ts';
import { recordFirstAnswer } from '../../progress.ts';
import type { ExerciseUpdate, Interaction, Simulation } from '../interaction.ts';
import { escapeMarkdown } from '../substitution.ts';
import type { ExerciseInput, ExerciseView, InputDevice, ViewPart } from '../view.ts';
import { describeVerdict, HELP_ACTIONS, textParts } from '../view.ts';
import { FaultyCluster } from './cluster.ts';
import type { DiagnoseExercise, Fault } from './parse.ts';
import { type Evidence, findEvidence, observe, resultText } from './probes.ts';

// The reader probes a cluster that has a hidden fault, `actual`, and then picks it from `faults`, with one attempt.
// The probes are the author's commands for telling the faults apart. Typed commands, `hint` and `reset` go to the
// `FaultyCluster`; this state machine handles the answer.

export interface DiagnosisState {
  /** The text of the fault that the reader has named. */
  readonly chosen?: string;
  /** Set if the fault is shown without an answer. */
  readonly revealedBy?: 'reader' | 'presentation' | undefined;
  /** True if the reader has jumped past it without an answer, so that the fault stays untold. */
  readonly isBypassed?: boolean;
  readonly hints: number;
  readonly sawSolution: boolean;
  /** After a wrong answer, the probe that refutes it. */
  readonly evidence?: Evidence | undefined;
}

type Update = ExerciseUpdate<DiagnosisState>;

const INITIAL_STATE: DiagnosisState = { hints: 0, sawSolution: false };
/** Saved in place of an answer. No fault has an empty text. */
const PASSED = '';

const isFinished = ({ chosen, revealedBy, isBypassed }: DiagnosisState): boolean =>
  chosen !== undefined || revealedBy !== undefined || isBypassed === true;

export const diagnosisInteraction: Interaction<DiagnoseExercise, DiagnosisState> = {
  initial: INITIAL_STATE,
  instructions: ({ faults }) => ({
    keys: [
      styled('type a probe · hint · ', 'dim'),
      styled(`1-${faults.length}`, 'strong'),
      styled(' names the fault', 'dim'),
    ],
    reminder: (key) => `Type a probe or a number from 1 to ${faults.length}. ${key} again shows the answer.`,
    presenterKeys: [
      ['type', 'probes'],
      [`1-${faults.length}`, 'answer'],
      ['→', 'reveal'],
    ],
  }),
  takesText: () => false,
  cluster: {
    open: (exercise, open) => new FaultyCluster(exercise, open),
    demonstration: ({ actual, after, probes }) => ({
      title: 'The fault and the probes',
      lines: [...actual.commands, ...after, ...probes],
    }),
    usefulVerbs: ({ probes }) => statementsOf(probes).map(({ verb }) => verb),
    hiding: { isHidden: (state) => !isFinished(state) },
  },
  load: loadEvidence,
  update: updateDiagnosis,
  isFinished,
  view: viewDiagnosis,
  // The feedback replaces the choices and the suggested commands.
  reservedLines: () => 0,
  save: ({ chosen, revealedBy }) =>
    chosen === undefined && revealedBy === undefined ? {} : { picks: [chosen ?? PASSED] },
  restore(saved, isDone) {
    // Without `saved`, the reader is already past the exercise. Its fault is shown only if it has a result (`isDone`).
    if (saved === undefined)
      return isDone ? { ...INITIAL_STATE, revealedBy: 'reader' } : { ...INITIAL_STATE, isBypassed: true };

    const chosen = saved.picks?.[0];
    if (chosen === undefined) return INITIAL_STATE;
    return chosen === PASSED ? { ...INITIAL_STATE, revealedBy: 'reader' } : { ...INITIAL_STATE, chosen };
  },
  present: (state, showsAnswer) => ({ ...state, revealedBy: showsAnswer ? 'presentation' : undefined }),
};

/** Undefined if there is no answer, or if a saved one is no longer among the choices. */
const chosenFault = ({ faults }: DiagnoseExercise, { chosen }: DiagnosisState): Fault | undefined =>
  faults.find(({ text }) => text === chosen);

/** After a wrong answer, runs the probes under both the actual and the chosen fault, to find one that differs. */
function loadEvidence(exercise: DiagnoseExercise, state: DiagnosisState): Simulation<DiagnosisState> | undefined {
  const rival = chosenFault(exercise, state);
  if (rival === undefined || rival.text === exercise.actual.text || state.evidence !== undefined) return undefined;
  return function* (open) {
    const evidence = findEvidence(
      yield* observe(exercise, exercise.actual, open({})),
      yield* observe(exercise, rival, open({})),
    );
    return { applyTo: (current) => ({ state: { ...current, evidence } }) };
  };
}

function updateDiagnosis(exercise: DiagnoseExercise, state: DiagnosisState, input: ExerciseInput): Update | undefined {
  switch (input.type) {
    case 'choose':
      return isFinished(state) ? undefined : answer(exercise, state, input.index);
    case 'pass':
    case 'skip':
      return isFinished(state) ? {} : { state: { ...state, revealedBy: 'reader' } };
    case 'solution': {
      const lines = exercise.probes.map(({ source }) => source);
      const remark = 'Run in this order, these probes tell all the faults apart.';
      return {
        state: { ...state, sawSolution: true },
        output: { command: 'solution', blocks: [{ kind: 'verbatim', lines }], remark },
      };
    }
    default:
      return undefined;
  }
}

function answer(exercise: DiagnoseExercise, before: DiagnosisState, index: number): Update {
  const fault = exercise.faults[index];
  if (fault === undefined) return { notice: `Type a number from 1 to ${exercise.faults.length}.` };
  const state = { ...before, chosen: fault.text };
  const { hints, sawSolution } = state;
  return {
    state,
    record: { ...recordFirstAnswer(fault.text, fault.text === exercise.actual.text), hints, sawSolution },
    simulation: loadEvidence(exercise, state),
  };
}

function viewDiagnosis(exercise: DiagnoseExercise, state: DiagnosisState, device: InputDevice): ExerciseView {
  const { slug, title, question, faults, actual, lesson } = exercise;
  if (state.isBypassed === true)
    return {
      title,
      question: `Type \`learn ${slug}\` to try this diagnosis.`,
      parts: [],
      actions: [],
      announcement: [],
    };

  if (!isFinished(state)) {
    const options = faults.map(({ text }) => ({ text, enabled: true }));
    const parts: readonly ViewPart[] = [{ kind: 'choices', label: 'Possible faults', options }];
    return {
      title,
      question,
      parts,
      actions: [{ label: 'Start over', input: 'reset' }, ...HELP_ACTIONS],
      announcement: [],
    };
  }

  const chosen = chosenFault(exercise, state);
  const verdict = describeVerdict(chosen?.text, actual.text, chosen?.text === actual.text);
  const verdictLines = verdict.map(visibleText).map((line) => escapeMarkdown(line.trim()));
  const evidence = describeEvidence(state.evidence);
  const mark = chosen === undefined ? {} : { correct: chosen.text === actual.text };
  // The web page colours feedback by its mark, so there the actual fault's explanation must be outside it.
  const outcome: readonly ViewPart[] =
    device === 'pointer'
      ? [
          { kind: 'feedback', markdown: verdictLines.join('  \n'), ...mark },
          ...textParts(actual.explanation),
          ...(evidence.length > 0 ? [{ kind: 'figure', block: textBlock(...evidence) } as const] : []),
        ]
      : [
          { kind: 'figure', block: textBlock(...verdict, ...evidence) },
          { kind: 'feedback', markdown: actual.explanation, ...mark },
        ];
  const parts: readonly ViewPart[] = [
    ...outcome,
    // A presentation shows the lesson after its demonstration.
    ...textParts(state.revealedBy === 'presentation' ? undefined : lesson),
  ];
  return {
    title,
    question,
    parts,
    actions: [],
    announcement: [...verdictLines, actual.explanation],
  };
}

function describeEvidence(evidence: Evidence | undefined): readonly Line[] {
  if (evidence === undefined) return [];
  const { actual, rival } = evidence;
  // A probe may be one command of a longer line, which is then shown too.
  const isAlone = actual.line.statements.length === 1;
  const context: Line = isAlone ? [] : [' in ', styled(actual.line.source, 'command')];
  return [
    ['Tell them apart with ', styled(actual.command, 'command'), ...context],
    [styled('  here: ', 'dim'), resultText(actual.row)],
    [styled('  if you were right: ', 'dim'), resultText(rival.row)],
  ];
}
