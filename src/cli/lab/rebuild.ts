import { json } from 'node:stream/consumers';
import { resolve } from 'node:path';
import { FaultlineError } from '../../base/errors.ts';
import type { MachineNotes } from '../../protocol/machine.ts';
import { plainPalette } from '../../report/text-layout.ts';
import { failureText, near, errorPlace } from '../failure.ts';
import { endAtOnce, exitCodes } from '../exit.ts';
import { findSpec } from '../load/specs.ts';
import { chartTexts } from './chart-source.ts';
import { ownFiles } from './own-spec.ts';

/** What the lab's server passes to this process as JSON. */
export interface RebuildTask {
  readonly spec: string;
  readonly notes: MachineNotes | undefined;
}

/** What this process answers. */
export type RebuildResult =
  | { readonly kind: 'built'; readonly files: readonly (readonly [path: string, text: string])[] }
  | { readonly kind: 'failed'; readonly problem: string };

// This process loads a new version of a user's spec. It is separate from the lab's server, because
// the spec may exit or block the process.
process.on('disconnect', () => endAtOnce(exitCodes.holds));
const { spec, notes } = (await json(process.stdin)) as RebuildTask;
process.send?.(await rebuilt(), () => endAtOnce(exitCodes.holds));

async function rebuilt(): Promise<RebuildResult> {
  try {
    const files = await ownFiles(await findSpec(spec, notes), true);
    return { kind: 'built', files: [...files] };
  } catch (error) {
    return { kind: 'failed', problem: problemText(error, resolve(spec.replace(/#[^#]*$/, ''))) };
  }
}

/** The error with its file and, if it is known, the line. */
function problemText(error: unknown, file: string): string {
  if (!(error instanceof FaultlineError)) {
    return failureText(error, { columns: 100, unicode: true, palette: plainPalette });
  }
  const { code, problem, fix } = error;
  const place = errorPlace(error).trim().slice(1, -1) || chartPlace(problem, file);
  return problem.includes(place)
    ? error.message
    : new FaultlineError(code, `${place}: ${problem}`, fix).message;
}

/** The line of the chart that an error is about; by default, the file. */
function chartPlace(problem: string, file: string): string {
  const id = /\bchart "([^"]+)"/i.exec(problem)?.[1];
  const [chart] = id === undefined ? [] : chartTexts(file, '', new Set([id]));
  return chart === undefined ? near(file) : `${near(resolve(chart.file))}:${chart.line}`;
}
