/** Runs the checks for the pages of protocols, on all cores. */
import { join } from 'node:path';
import type { DocumentResult, Question, Selection, StudyOptions } from '../../docgen/index.ts';
import { startNow, type JobPool, type PendingResult } from '../../base/jobs.ts';
import { grouped } from '../../report/text-layout.ts';
import { onCommandFiles } from '../load/guard.ts';
import type { FoundSpec } from '../load/specs.ts';
import { withPool } from '../pool/command-pool.ts';
import { specAddressOf, type SpecAddress } from '../pool/worker-messages.ts';
import { versionText } from '../terminal.ts';
import type { DocsInput } from './docs-options.ts';

/** What `docs` is to do with each protocol. */
export interface Wanted {
  readonly folder: string;
  readonly statesMax: number;
  readonly mutationStatesMax: number;
  readonly search?: 'auto' | undefined;
  readonly bytesMax: number;
  readonly isShortOfMemory: () => boolean;
  readonly selection: Selection;
  readonly writes: boolean;
}

type ProtocolTask = Parameters<NonNullable<StudyOptions['pool']>['prepare']>[0];

/** A check or the pages of one protocol, for a worker. */
export interface DocsTask {
  readonly address: SpecAddress;
  readonly limits: Pick<Wanted, 'statesMax' | 'mutationStatesMax' | 'search'>;
  readonly task: ProtocolTask;
}

/**
 * The options with which the checks of a spec show their progress, react to Ctrl-C, and use the
 * pool.
 */
type VisibleOptions = (
  found: FoundSpec,
) => Promise<Omit<StudyOptions, 'statesMax' | 'mutationStatesMax'>>;

/**
 * Runs checks with lines of progress, until the end or Ctrl-C.
 *
 * @param act - Runs the checks. It must call `erase` to clear the progress lines before it prints.
 */
export function withChecks<Result>(
  given: DocsInput,
  { statesMax, mutationStatesMax, search }: DocsTask['limits'],
  act: (optionsFor: VisibleOptions, erase: () => void, hasPool: boolean) => Promise<Result>,
): Promise<Result> {
  const limits = { statesMax, mutationStatesMax, search };
  const textOf = ([spec, { name }, distinct]: readonly [string, Question, number]) =>
    `${spec}: ${name}  ${grouped(distinct)} distinct`;
  const request = { given, service: { command: 'docs' }, textOf } as const;
  return withPool(
    request,
    ({ onProgress, ...slices }, pool: JobPool<DocsTask> | undefined, erase) => {
      const optionsFor: VisibleOptions = async (found) => {
        const { spec, variables } = found;
        const address = await specAddressOf(found);
        const wrapped = (task: ProtocolTask) => ({ address, limits, task });
        return {
          ...slices,
          spec,
          variables,
          onProgress: (question, distinct) => onProgress([spec, question, distinct]),
          pool: pool && {
            run: (job) =>
              pool.run({
                ...job,
                name: `${spec}: ${job.name}`,
                task: job.task && wrapped(job.task),
              }),
            prepare: (task) => pool.prepare(wrapped(task)),
          },
        };
      };
      return act(optionsFor, erase, pool !== undefined);
    },
  );
}

/**
 * The checks of this many protocols run at once. More would delay the first page, and hold more
 * results in memory.
 */
const openMax = 4;

/**
 * Documents protocols. Their checks overlap, but their files are written in order.
 *
 * @param onResult - Called in order, with a function that returns the result or throws the error.
 *   If it throws, the later protocols write nothing.
 */
export function documentInOrder(
  protocols: readonly FoundSpec[],
  wanted: Wanted,
  given: DocsInput,
  onResult: (found: FoundSpec, result: PendingResult<DocumentResult>) => Promise<void>,
): Promise<void> {
  return withChecks(given, wanted, async (optionsFor, erase, hasPool) => {
    const started: { result: PendingResult<DocumentResult>; allowWriting: () => void }[] = [];
    for (const [index, found] of protocols.entries()) {
      for (const next of protocols.slice(started.length, index + openMax)) {
        let allowWriting!: () => void;
        const turn = new Promise<void>((resolve) => (allowWriting = resolve));
        const work = async () => documented(next, { ...wanted, ...(await optionsFor(next)), turn });
        started.push({ result: hasPool ? startNow(work) : work, allowWriting });
      }
      const { result, allowWriting } = started[index]!;
      allowWriting();
      await onResult(found, () => result().finally(erase));
    }
  });
}

async function documented(
  { protocol, file, readme, results }: FoundSpec,
  options: StudyOptions & Pick<Wanted, 'folder' | 'writes'> & { readonly turn: Promise<void> },
): Promise<DocumentResult> {
  // Entry points of src don't import each other, so this imports the module that docgen provides
  // for commands.
  const { documentProtocol } = await import('../../docgen/for-commands.ts');
  if (options.signal?.aborted === true)
    return { files: [], checked: 0, known: 0, interrupted: true, gaps: [] };
  const { commentedCharts } = await import('../load/project/commented-charts.ts');
  // Read a bundled spec's comments from its source file, because the built file that runs has none.
  const source = results === undefined ? file : join(readme, '..', 'spec.ts');
  const written = await commentedCharts(source);
  const versions = [versionText().trim()];
  const spec = { protocol, file, readme, results, written };
  return documentProtocol({ ...options, ...spec, versions, onDisk: onCommandFiles });
}
