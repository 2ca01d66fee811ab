/** A lesson whose scenes all continue one cluster, with three commands each. */
export function continuingLesson(scenes: number): string {
  const scene = (title: string, commands: string): string => `## ${title}\n\nText.\n\n\`\`\`cap\n${commands}\n\`\`\`\n`;
  const rest = Array.from({ length: scenes }, (_, i) => scene(`Scene ${i}`, `set x v${i}\nread x\nread x@b`));
  return ['# Talk\n', scene('Start', 'use etcd'), ...rest].join('\n');
}

/** A script that writes each of its keys once, on five nodes. */
export const scriptWithKeys = (keys: number): string =>
  `use etcd nodes=5\n${Array.from({ length: keys }, (_, i) => `set k${i} v${i}\n`).join('')}`;
