import { relative } from 'node:path';
import { fileURLToPath } from 'node:url';
import { ownFolder } from '../base/package-files.ts';
import { FaultlineError } from '../base/errors.ts';
import { SpecError } from '../engine/verdict/trace.ts';
import { fill, type TextOptions } from '../report/text-layout.ts';
import { wordTrace } from '../report/text/trace-text.ts';
import { exitCodes, type ExitCode } from './exit.ts';
import { stackFrames } from '../base/portable.ts';
import { textOptions, writeOut } from './terminal.ts';

/** Prints an error to stderr, and returns the exit code. */
export function reportFailure(error: unknown): ExitCode {
  const options = textOptions(undefined, process.stderr);
  writeOut(`${failureText(error, options)}\n`, process.stderr);
  return isHistoryLimit(error) ? exitCodes.unknown : exitCodes.refused;
}

function isHistoryLimit(error: unknown): boolean {
  return error instanceof FaultlineError && error.code === 'FL309';
}

/** Describes an error. For an error in a spec, the steps that lead to it are included. */
export function failureText(error: unknown, options: TextOptions): string {
  if (!(error instanceof FaultlineError) || error.code === 'FL901') {
    const stack = error instanceof Error ? (error.stack ?? error.message) : String(error);
    const report = 'please report it, with the command and the spec:';
    return `[FL901] This is a bug in Faultline.\n  Fix: ${report}\n\n${stack}`;
  }
  const says = errorText(isOfProperty(error) ? withPlace(error) : error, options.columns);
  if (!(error instanceof SpecError)) return says;
  if (error.trace.steps.length === 0) {
    const when = isOfProperty(error)
      ? 'This happens in the initial state.'
      : 'No other step has to come first.';
    return `${says}\n\n${when}`;
  }
  return `${says}\n\nThe steps that lead there:\n\n${wordTrace(error.trace, options).trimEnd()}`;
}

/** Whether the stack of an error leads to the line of a property. */
function isOfProperty({ code }: FaultlineError): boolean {
  return code === 'FL301' || code === 'FL302';
}

function withPlace(error: FaultlineError): Pick<FaultlineError, 'code' | 'problem' | 'fix'> {
  const { code, problem, fix } = error;
  let first: unknown = error;
  while (first instanceof Error && first.cause instanceof Error) first = first.cause;
  const place = first instanceof Error ? errorPlace(first) : '';
  return { code, problem: problem.replace(/\.?$/, `${place}$&`), fix };
}

function errorText(
  { code, problem, fix }: Pick<FaultlineError, 'code' | 'problem' | 'fix'>,
  columns: number,
): string {
  // A command to paste follows the fix on an indented line, which must not be broken.
  const [advice = '', ...commands] = fix.split(/\n(?= {4}\S)/);
  const lines = [
    ...fill(`[${code}] ${problem}`.split(/\s+/), columns),
    ...fill(`Fix: ${advice}`.split(/\s+/), columns - 2).map((line) => `  ${line}`),
    ...commands,
  ];
  return lines.join('\n');
}

/**
 * The first line of a stack that is neither Node's nor a package's nor Faultline's, as
 * ` (spec.ts:3:5)`. Empty if there is none.
 */
export function errorPlace({ stack }: { readonly stack?: string | undefined }): string {
  const found = stackFrames(stack).find(
    ({ file }) => !/[\\/]node_modules[\\/]/.test(file) && !file.startsWith(ownFolder),
  );
  return found ? ` (${near(found.file)}:${found.line}:${found.column})` : '';
}

/** The path of a file relative to the current folder, if it is inside. */
export function near(file: string): string {
  const path = file.startsWith('file:') ? fileURLToPath(file) : file;
  const seen = relative(process.cwd(), path);
  return seen.startsWith('..') ? path : seen;
}
