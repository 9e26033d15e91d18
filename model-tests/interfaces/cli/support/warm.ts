import { fork, type ChildProcess } from 'node:child_process';
import { dirname } from 'node:path';
import { fileURLToPath } from 'node:url';
import { top } from './built.ts';
import { program, type Outcome, type RunOptions } from './faultline.ts';

const script = fileURLToPath(new URL('warm-program.js', import.meta.url));
let child: ChildProcess | undefined;
let last: Promise<unknown> = Promise.resolve();

/**
 * Runs `faultline` in a process that is reused for the next command, because starting a process
 * takes most of the time of a short command. Modules are loaded only once, so don't use it for a
 * spec that a test writes for a single command or changes between two.
 */
export function warmFaultline(
  words: readonly string[],
  { cwd = top }: Pick<RunOptions, 'cwd'> = {},
): Promise<Outcome> {
  const outcome = last.then(() => ask(words, cwd));
  last = outcome.catch(() => undefined);
  return outcome;
}

function ask(words: readonly string[], cwd: string): Promise<Outcome> {
  const to = (child ??= started());
  // The child keeps this process alive only until it has answered.
  to.ref();
  to.channel?.ref();
  return new Promise((resolve, reject) => {
    const ended = () => reject(new Error(`It ended during: faultline ${words.join(' ')}`));
    to.once('exit', ended);
    to.once('message', (outcome: Outcome) => {
      to.off('exit', ended);
      to.unref();
      to.channel?.unref();
      resolve(outcome);
    });
    to.send({ words, cwd });
  });
}

/** Starts the child, which exits when this process ends. */
function started(): ChildProcess {
  const env = { PATH: process.env.PATH, LANG: 'C.UTF-8', TERM: 'xterm' };
  const begun = fork(script, [dirname(program[1])], { env, execArgv: [] });
  begun.once('exit', () => (child = undefined));
  return begun;
}
