import { spawn, type ChildProcess } from 'node:child_process';
import { builtProgram, top } from '../interfaces/cli/support/built.ts';

/** The lab, served by the command during a test. */
export interface LabServer {
  /** Ends with a slash. */
  readonly address: string;
  readonly stop: () => void;
}

/** Serves the current lab on a free port. */
export async function startLab(...words: readonly string[]): Promise<LabServer> {
  const child = spawn(process.execPath, [builtProgram, 'lab', ...words, '--port', '0'], {
    cwd: top,
    stdio: ['ignore', 'pipe', 'pipe'],
  });
  return { address: await addressIn(child), stop: () => child.kill('SIGTERM') };
}

function addressIn(child: ChildProcess): Promise<string> {
  return new Promise((resolve, reject) => {
    let said = '';
    const listen = (chunk: Buffer) => {
      said += chunk.toString();
      const address = /http:\/\/\S+?\/(?=[#\s])/.exec(said)?.[0];
      if (address !== undefined) resolve(address);
    };
    child.stdout?.on('data', listen);
    child.stderr?.on('data', listen);
    child.on('exit', (code) => reject(new Error(`The lab ended with ${code}: ${said}`)));
  });
}
