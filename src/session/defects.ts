import type { SessionState } from './state.ts';
import type { CommandReply } from './types.ts';

// Errors in a learner's code, which can stop any node during any command.

const NO_DEFECTS: readonly string[] = [];

/** One sentence for each stopped node. */
export function listDefects(state: SessionState): readonly string[] {
  const { system, world } = state;
  if (system.defectOf === undefined) return NO_DEFECTS;
  return world.machines.flatMap((machine) => {
    const defect = system.defectOf?.(machine);
    return defect === undefined ? [] : [`${state.name(machine.self)} stopped: ${defect}`];
  });
}

/** Adds the defects that a command has brought to light to its reply. */
export function withNewDefects(reply: CommandReply, state: SessionState, known: readonly string[]): CommandReply {
  const defects = listDefects(state).filter((defect) => !known.includes(defect));
  if (defects.length === 0) return reply;
  return {
    ...reply,
    defects,
    blocks: [
      ...reply.blocks,
      { kind: 'text', lines: defects.map((text) => [{ text, style: 'error' }]), hangingIndent: 2 },
    ],
  };
}
