import { useEffect, useState } from 'react';
import type { CommandCompleter } from '../../../reader/controller/completion.ts';
import { useBook } from '../book-context.ts';

/** The session behind the prompt. It is built only when needed, because that replays the scene. */
export function usePromptSession(isNeeded: boolean): CommandCompleter | undefined {
  const { state, jobs } = useBook();
  const [session, setSession] = useState<CommandCompleter>();
  useEffect(() => {
    let isCurrent = true;
    if (isNeeded) void jobs.promptCompleter(state).then((next) => isCurrent && setSession(next));
    return () => {
      isCurrent = false;
    };
  }, [isNeeded, jobs, state]);
  return isNeeded ? session : undefined;
}
