import * as fs from 'node:fs';
import { dirname, join } from 'node:path';
import { inRunFolder } from '../../../support/run-folder.ts';
import { faultline } from './faultline.ts';

/** A user's project in a temporary folder, with these files. */
export function scratchProject(files: Readonly<Record<string, string>>) {
  const folder = fs.mkdtempSync(inRunFolder('project-'));
  const at = (path: string) => join(folder, path);
  const read = (path: string) => fs.readFileSync(at(path), 'utf8');
  const write = (path: string, text: string | Uint8Array) => {
    fs.mkdirSync(dirname(at(path)), { recursive: true });
    fs.writeFileSync(at(path), text);
  };
  for (const [path, text] of Object.entries(files)) write(path, text);
  /** The mode and the text of all that is in the project, except for one folder. */
  const contents = (except?: string) =>
    Object.fromEntries(
      fs
        .readdirSync(folder, { recursive: true, encoding: 'utf8' })
        .filter((path) => path.split('/')[0] !== except)
        .map((path) => {
          const stats = fs.lstatSync(at(path));
          return [path, `${stats.mode} ${stats.isFile() ? read(path) : ''}`];
        }),
    );
  const run = (...words: readonly string[]) => faultline(words, { cwd: folder });
  return { at, read, write, contents, run };
}

/** A file that exports a machine with two states. */
export function lampMachine(id: string, last = 'on'): string {
  return `import { createMachine } from 'xstate';
export const machine = createMachine({ id: '${id}', initial: 'off', states: { off: { on: { push: '${last}' } }, ${last}: { type: 'final' } } });\n`;
}
