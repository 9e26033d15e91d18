// The process that draws the machines of some files for the TypeDoc plugin, which can't wait for a
// promise.
import { writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { json } from 'node:stream/consumers';
import { aboutMachine, machineSvg, machineTables } from '../../docgen/for-commands.ts';
import type { MachineDescription } from '../../check/machine/description.ts';
import { attemptText, reportAttempts } from '../load/guard.ts';
import { writeOut } from '../terminal.ts';
import { readFiles } from '../load/project/read-files.ts';
import { withTypes } from '../load/project/read-types.ts';

/** What the page of an export shows: Markdown, and the absolute paths of pictures. */
export type ShownPart = string | { readonly picture: string; readonly alt: string };

/** What is known of a file. */
export interface ShownFile {
  readonly path: string;
  readonly charts: readonly ShownChart[];
  readonly problems: readonly string[];
}

/** A machine or a protocol of a file. */
export interface ShownChart {
  readonly exports: readonly string[];
  /** The line of the file that makes the machine. */
  readonly line?: number | undefined;
  /** The `description` of a machine, as Markdown. It continues the doc comment. */
  readonly about: string;
  readonly parts: readonly ShownPart[];
}

const folder = process.argv[2]!;
const paths = (await json(process.stdin)) as readonly string[];
const pictures = new Set<string>();

/** What the author says about a machine, without the doc comment, which TypeDoc shows itself. */
function descriptionOf(machine: MachineDescription): string {
  return aboutMachine({ ...machine, notes: { ...machine.notes, about: undefined } });
}

async function partsOf(machine: MachineDescription, level: string): Promise<readonly ShownPart[]> {
  const svg = await machineSvg(machine);
  const tables = machineTables(machine, level);
  if (svg === undefined) return [tables];
  const name = `chart-${machine.title.replaceAll(/[^\w-]+/g, '-')}`;
  const picture = join(folder, `${pictures.has(name) ? `${name}-${pictures.size}` : name}.svg`);
  pictures.add(pictures.has(name) ? picture : name);
  writeFileSync(picture, svg);
  return [{ picture, alt: `The statechart of ${name.slice('chart-'.length)}` }, tables];
}

// Blocked attempts go to stderr instead of becoming warnings, on which TypeDoc can be set to fail.
// The charts are still drawn.
reportAttempts((attempt) => writeOut(attemptText(attempt), process.stderr));
const shown: ShownFile[] = [];
/** Caches the pictures of each machine, because several files may export the same one. */
const drawn = new Map<string, readonly ShownPart[]>();
const files = await withTypes(await readFiles(paths), () => true);
for (const { path, machines, protocols, problems } of files) {
  const charts: ShownChart[] = [];
  for (const machine of machines) {
    const { key, exports, file } = machine;
    const line = file === resolve(path) ? machine.line : undefined;
    if (exports.length === 0 && line === undefined) continue;
    if (!drawn.has(key)) drawn.set(key, await partsOf(machine, '##'));
    charts.push({ exports, line, about: descriptionOf(machine), parts: drawn.get(key)! });
  }
  for (const protocol of protocols) {
    const parts: ShownPart[] = [];
    for (const [name, chart] of protocol.charts) {
      parts.push(`## \`${name}\``, descriptionOf(chart), ...(await partsOf(chart, '###')));
    }
    charts.push({ exports: protocol.exports, about: '', parts });
  }
  shown.push({ path, charts, problems });
}
writeFileSync(join(folder, 'shown.json'), JSON.stringify(shown));
