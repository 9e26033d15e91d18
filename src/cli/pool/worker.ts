// The worker process of `mutate`, `docs` and `walk`. It doesn't send errors back: the command
// repeats a failed task in its own process.
import '../load/processes/guarded-child.ts';
import { isDeepStrictEqual } from 'node:util';
import { deserialize, serialize } from 'node:v8';
import { blockedAttempts } from '../load/guard.ts';
import { chooseXState } from '../load/xstate-version.ts';
import { tuneV8 } from '../v8-flags.ts';
import type { Service } from './services.ts';
import type { WorkerReply, WorkerRequest, WorkerSetup } from './worker-messages.ts';

const progressEveryMs = 200;

let setup: WorkerSetup;
let service: Service;
let current = new AbortController();

tuneV8();
process.channel?.ref();
process.on('message', (request: WorkerRequest) => {
  if (request.kind === 'setup') void setUp(request.setup);
  else if (request.kind === 'task') void perform(request.task);
  else if (request.kind === 'cancel') current.abort();
});

async function setUp(given: WorkerSetup): Promise<void> {
  setup = given;
  await chooseXState();
  const { startService } = await import('./services.ts');
  service = await startService(setup).catch(resign);
  reply({ kind: 'ready' });
}

async function perform(task: unknown): Promise<void> {
  current = new AbortController();
  let reportedMs = performance.now();
  const onProgress = (text: () => string) => {
    if (performance.now() - reportedMs < progressEveryMs) return;
    reportedMs = performance.now();
    reply({ kind: 'progress', text: text() });
  };
  const { signal } = current;
  try {
    const result = await service(task as never, { signal, onProgress });
    // Only send a result that survives serialization. An instance of a user's class would arrive as
    // a plain object.
    const isIntact = isDeepStrictEqual(deserialize(serialize(result)), result);
    const isDone = isIntact && result !== undefined && !signal.aborted;
    reply(isDone ? { kind: 'done', result } : { kind: 'failed' });
  } catch {
    reply({ kind: 'failed' });
  }
}

function reply(message: WorkerReply): void {
  // The sandbox has blocked something that the command's own process allows, so the spec may behave
  // differently here. Give up.
  if (!setup.isGuarded && blockedAttempts().length > 0) resign();
  process.send?.(message);
}

/** Ends the process without running the exit handlers of the user's file. */
function resign(): never {
  process.kill(process.pid, 'SIGKILL');
  throw new Error('The worker has been killed.');
}
