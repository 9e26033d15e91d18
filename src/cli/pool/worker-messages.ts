/** What a command and its workers tell each other. */
import type { MutateOptions } from '../../check/mutate/mutate.ts';
import type { ModelChoices } from '../../protocol/model.ts';
import type { FoundSpec } from '../load/specs.ts';

/** A spec as a command has loaded it. */
export interface SpecAddress {
  readonly spec: string;
  /** The code of a user's file. A worker that finds other code takes no job. */
  readonly code: string | undefined;
}

/** What all tasks of a worker have in common. */
export interface WorkerSetup {
  readonly service:
    | (SpecAddress & {
        readonly command: 'mutate';
        readonly options: Omit<ModelChoices, 'mutation'> & Pick<MutateOptions, 'statesMax'>;
      })
    | (SpecAddress & { readonly command: 'walk'; readonly choices: ModelChoices })
    | { readonly command: 'docs' };
  /** The value of `--memory-max`. */
  readonly memoryMax: number | undefined;
  /**
   * Whether the command's own process blocks the side effects of the user's files. A worker always
   * does.
   */
  readonly isGuarded: boolean;
  /** When the command began, in milliseconds since 1970. */
  readonly startedMs: number;
}

/** A message to a worker. The first one is its setup. */
export type WorkerRequest =
  | { readonly kind: 'setup'; readonly setup: WorkerSetup }
  | { readonly kind: 'task'; readonly task: unknown }
  | { readonly kind: 'cancel' };

/** A message from a worker. Each task ends with `done` or `failed`. */
export type WorkerReply =
  | { readonly kind: 'ready' | 'failed' }
  | { readonly kind: 'progress'; readonly text: string }
  | { readonly kind: 'done'; readonly result: unknown };

/** The name and code of a spec, by which a worker loads the same one. */
export async function specAddressOf({ spec, file, results }: FoundSpec): Promise<SpecAddress> {
  if (results !== undefined) return { spec, code: undefined };
  const { bundledCode } = await import('../load/import-file.ts');
  return { spec, code: bundledCode(file) };
}
