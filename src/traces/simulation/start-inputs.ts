import { isSameData, jsonData } from '../../protocol/plain-data.ts';
import { isRecord } from '../../protocol/records.ts';
import { Reference } from '../../engine/reference/reference.ts';
import type { Trace } from '../../engine/verdict/trace.ts';

/**
 * The entry of its role's `inputs` from which a process starts. The process gets the same input
 * when it restarts.
 */
export interface ChosenInput {
  /** The name of the process. */
  readonly process: string;
  /** The position in `inputs`, from 0. */
  readonly index: number;
  /** The input, as JSON keeps it. Missing if it is undefined. */
  readonly input?: unknown;
}

/**
 * The inputs from which the processes of a trace start. Processes with a single input are left out.
 */
export function startInputs({ model, initial }: Trace): readonly ChosenInput[] {
  if (model.processes.every(({ inputs }) => inputs.length === 1)) return [];
  // The initial states beyond `model.starts` differ from those only in crashes or in the order of
  // the first steps, so ask the reference interpreter for their inputs.
  const chosen =
    model.starts[initial] ??
    new Reference(model).start(initial).processes.map(({ input }) => input);
  return model.processes.flatMap(({ id, inputs }, at) => {
    const index = chosen[at]!;
    return inputs.length === 1 ? [] : [{ process: id, index, input: jsonData(inputs[index]) }];
  });
}

/** A part of an input. The path is empty for the whole input. */
export interface InputPart {
  readonly path: readonly string[];
  readonly value: unknown;
}

/**
 * The parts of one input that differ from any of the role's other inputs. All inputs must be JSON
 * data.
 */
export function distinctParts(
  value: unknown,
  all: readonly unknown[],
  path: readonly string[] = [],
): readonly InputPart[] {
  if (all.every((other) => isSameData(other, value))) return [];
  if (!isRecord(value) || !all.every(isRecord)) return [{ path, value }];
  return [...new Set(all.flatMap(Object.keys))].flatMap((key) =>
    distinctParts(
      value[key],
      all.map((other) => other[key]),
      [...path, key],
    ),
  );
}
