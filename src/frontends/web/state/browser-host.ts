import type { ReaderHost } from '../../../reader/controller/host.ts';
import { readDate } from '../../read-date.ts';
import { createDownloadAccess } from '../prompt/download-files.ts';

export function createBrowserHost(): ReaderHost {
  // A message channel yields to input like a timer does, but without the 4 ms minimum delay.
  const channel = new MessageChannel();
  const tasks: (() => void)[] = [];
  channel.port1.onmessage = () => tasks.shift()?.();
  return {
    schedule: (task) => {
      tasks.push(task);
      channel.port2.postMessage(undefined);
    },
    nowMs: () => performance.now(),
    readDate,
    createFileAccess: createDownloadAccess,
    hasClickableDiagram: true,
    // Browsers have no standard way to measure the heap from a local file.
    createMemoryGuard: () => ({ isFull: () => false }),
  };
}
