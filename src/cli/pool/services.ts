/** What a worker does with the tasks of each command. */
import { withPauses } from '../../check/given-options.ts';
import { mutantJudge } from '../../check/mutate/mutant-jobs.ts';
import { summarizeWalks } from '../../check/walk-batches.ts';
import type { WalkOptions } from '../../check/run-walks.ts';
import { modelOf } from '../../protocol/model.ts';
import { counted } from '../../report/text-layout.ts';
import { wrapBeforeLibraries } from '../../testing/programs/globals.ts';
import type { DocsTask } from '../commands/docs-protocols.ts';
import { findSpec, type FoundSpec } from '../load/specs.ts';
import { memoryOptions } from '../options/options.ts';
import { watchNewerFiles } from './newer-files.ts';
import { specAddressOf, type SpecAddress, type WorkerSetup } from './worker-messages.ts';

/** Does a task. Returns undefined if it has no result that can be sent. */
export type Service = (task: never, slices: TaskSlices) => Promise<unknown>;

interface TaskSlices {
  readonly signal: AbortSignal;
  readonly onProgress: (text: () => string) => void;
}

/** Loads what all tasks of a command need. */
export async function startService({
  service,
  memoryMax,
  startedMs,
}: WorkerSetup): Promise<Service> {
  const memory = memoryOptions({ options: { memoryMax } });
  const hasReadNewerFile = watchNewerFiles(startedMs);
  const load = (address: SpecAddress, watchesVariables: boolean) =>
    loadSame(address, watchesVariables, hasReadNewerFile);
  switch (service.command) {
    case 'mutate': {
      const { protocol } = await load(service, false);
      const judge = mutantJudge(protocol, { ...service.options, ...memory });
      return (task, { signal, onProgress }) =>
        judge(task, {
          ...withPauses({ signal }),
          onProgress: (states) => onProgress(() => counted(states, 'state')),
        });
    }
    case 'walk': {
      wrapBeforeLibraries();
      const found = await load(service, true);
      const model = modelOf(found.protocol, service.choices);
      return (plan: WalkOptions, { signal, onProgress }) =>
        summarizeWalks(
          model,
          {
            ...withPauses({ ...plan, signal }),
            onProgress: ({ walks }) => onProgress(() => counted(walks, 'walk')),
          },
          found,
        );
    }
    case 'docs': {
      const { performDocsTask } = await import('../../docgen/for-commands.ts');
      const specs = new Map<string, Promise<FoundSpec>>();
      return async ({ address, limits, task }: DocsTask, { signal, onProgress }) => {
        const { protocol, variables } = await specs.getOrInsertComputed(address.spec, () =>
          load(address, true),
        );
        return performDocsTask(protocol, task, {
          ...limits,
          ...memory,
          spec: address.spec,
          variables,
          signal,
          onProgress: (_, states) => onProgress(() => counted(states, 'state')),
        });
      };
    }
  }
}

/**
 * @param watchesVariables - Whether the tasks look for variables outside the charts, which loads a
 *   file a second time.
 */
async function loadSame(
  { spec, code }: SpecAddress,
  watchesVariables: boolean,
  hasReadNewerFile: () => boolean,
): Promise<FoundSpec> {
  // Reset the record of changed files, because what earlier tasks have read isn't part of this
  // spec.
  hasReadNewerFile();
  const found = await findSpec(spec, {}, watchesVariables);
  if ((await specAddressOf(found)).code === code && !hasReadNewerFile()) return found;
  throw new Error(`"${spec}" has changed since the command loaded it.`);
}
