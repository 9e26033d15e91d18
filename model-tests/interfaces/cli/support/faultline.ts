import { spawn, type ChildProcess } from 'node:child_process';
import { builtProgram, top } from './built.ts';

/** The result of running a command. */
export interface Outcome {
  /** The exit code, or null if a signal ended the run. */
  readonly code: number | null;
  readonly signal: NodeJS.Signals | null;
  readonly stdout: string;
  readonly stderr: string;
}

/** Options for a run. By default, it runs in a plain pipe in the root folder of the repository. */
export interface RunOptions {
  /** The working directory. */
  readonly cwd?: string;
  /** Added to an environment with UTF-8 and no settings for colors. */
  readonly env?: Readonly<Record<string, string>>;
  /** The input on stdin. There is none by default. */
  readonly input?: string;
  /** Called with everything written to stderr so far, whenever there is more. */
  readonly onStderr?: (stderr: string, child: ChildProcess) => void;
}

/** The command that runs Faultline. The installed package is tested by `.ci/package-test.sh`. */
export const program = [process.execPath, builtProgram] as const;

/** Runs `faultline` and waits until it ends. */
export function faultline(words: readonly string[], options: RunOptions = {}): Promise<Outcome> {
  return run([...program, ...words], options);
}

/**
 * Runs a line of shell in which `faultline` and `npx faultline` are the program. The shell handles
 * pipes and redirections.
 */
export function shell(line: string, options: RunOptions = {}): Promise<Outcome> {
  const command = program.map((word) => `'${word}'`).join(' ');
  return run(['bash', '-c', `npx() { "$@"; }; faultline() { ${command} "$@"; }; ${line}`], options);
}

/** Runs a program and waits until it ends. */
export function run(words: readonly string[], options: RunOptions = {}): Promise<Outcome> {
  const { cwd = top, env = {}, input, onStderr } = options;
  const [file, ...args] = words as [string, ...string[]];
  const child = spawn(file, args, {
    cwd,
    env: { PATH: process.env.PATH, LANG: 'C.UTF-8', TERM: 'xterm', ...env },
    // Only if there is input: with a socket on stdin, bash assumes a remote shell and reads its
    // start-up files.
    stdio: [input === undefined ? 'ignore' : 'pipe', 'pipe', 'pipe'],
  });
  // A program that ends before it has read all input closes the pipe.
  child.stdin?.on('error', () => undefined).end(input);
  let stdout = '';
  let stderr = '';
  child.stdout?.setEncoding('utf8').on('data', (text: string) => (stdout += text));
  child.stderr?.setEncoding('utf8').on('data', (text: string) => {
    stderr += text;
    onStderr?.(stderr, child);
  });
  return new Promise((resolve, reject) => {
    child.on('error', reject);
    child.on('close', (code, signal) => resolve({ code, signal, stdout, stderr }));
  });
}

/**
 * The lines that are too long for a terminal of 80 columns, except for long words and for commands
 * to paste.
 */
export function linesTooLong(text: string): readonly string[] {
  const isFree = (line: string) => !/\S\s+\S/.test(line) || line.startsWith('  npx faultline ');
  return text.split('\n').filter((line) => [...line].length > 80 && !isFree(line));
}
