import type { Story } from '../../book/landing.ts';
import { parseGeneratedCommand } from '../../book/parse/fields.ts';
import { playBlockCommand } from '../../book/run/play.ts';
import { runLines } from '../../book/run/statements.ts';
import type { Task } from '../../book/types.ts';
import { isProblem } from '../../core/problem.ts';
import type { SessionApi } from '../../session/types.ts';
import type { Play, PlayStep } from '../../view/view-model.ts';

/**
 * Simulates a story for the website's landing page. Each step has the story's words and, if its first command is a
 * client operation, that operation's messages.
 */
export function* playStory(session: SessionApi, story: Story): Task<Play> {
  const steps: PlayStep[] = [];
  for (const { say, commands } of story.steps) {
    const ran = yield* runLines(session, commands.map(parseGeneratedCommand));
    const replies = ran.map(({ reply }) => reply);
    const startsWithOperation = replies[0]?.rows.at(-1)?.client !== undefined;
    const play = startsWithOperation ? yield* playBlockCommand(session, replies, 0) : undefined;
    const messages = play === undefined || isProblem(play) ? [] : play.steps.flatMap((step) => step.messages);
    const cluster = session.overview();
    // Protocol state would need more explanation than the story gives.
    const nodes = cluster.nodes.map(({ protocolLines: _, ...node }) => node);
    steps.push({ atUs: session.nowUs, caption: say, messages, cluster: { ...cluster, nodes } });
  }
  // A story is no single command, so it has no command number.
  return { n: 0, command: story.title, before: steps[0]?.cluster ?? session.overview(), steps };
}
