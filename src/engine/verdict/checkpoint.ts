import { FaultlineError } from '../../base/errors.ts';
import { sourceText } from '../functions/function-source.ts';
import { OutdatedSearch, type SavedSearch, type SearchSnapshot } from '../explore/saved-search.ts';
import type { Model } from '../../protocol/model.ts';

/** Where a check saves its progress, so that a later check can continue from there. */
export interface Checkpoint {
  /**
   * The source code of the model, or its hash. A search can't be resumed after the code has
   * changed, because the saved results came from the old code. By default, only the functions in
   * the declaration are compared.
   */
  readonly code?: string | undefined;
  /** The check to continue. Undefined to start from the beginning. */
  readonly saved: SavedCheck | undefined;
  /** Whether it is time to save again. Called regularly. */
  readonly isDue: () => boolean;
  /**
   * Called when the saved check can't be continued although the options are the same, because
   * another version of the checker has saved it. The check then starts from the beginning. Without
   * this function, it is an error.
   */
  readonly startAgain?: (reason: OutdatedSearch) => void;
  /** Saves the check. Also called at the end, if a property is undecided or a limit was reached. */
  readonly save: (check: CheckSnapshot) => void;
  /** Deletes the saved check. Called when all properties are decided. */
  readonly remove: () => void;
}

/** A check at a moment from which it can continue. */
export interface CheckSnapshot {
  /** The inputs that the result depends on, by name. */
  readonly model: ModelParts;
  readonly search: SearchSnapshot;
}

/** A saved check, as it is read back to be resumed. */
export interface SavedCheck {
  /**
   * Whether another version of Faultline saved the check. The source text of functions can then
   * differ although the spec is the same.
   */
  readonly isOfOtherVersion?: boolean;
  readonly model: ModelParts;
  readonly search: SavedSearch;
}

/**
 * The text of every part of a model that affects the result, keyed by the name that error messages
 * use for the part.
 */
export type ModelParts = Readonly<Record<string, string>>;

/**
 * Describes a model, so that a resumed check can verify that it is unchanged. Values that functions
 * have captured aren't included.
 *
 * @param code - See {@link Checkpoint}.
 */
export function modelParts(model: Model, code?: string): ModelParts {
  const { protocol, parameters, mutation, network, faults, time } = model;
  const parts: readonly (readonly [name: string, part: unknown])[] = [
    ['the protocol', protocol.id],
    ...Object.entries(parameters).map(
      ([name, value]) => [`the parameter "${name}"`, value] as const,
    ),
    ['the mutation', mutation],
    ['the network', network],
    ['the fault model', faults],
    [timing, time],
    ...model.processes.map(({ chart, ...process }) => {
      const name = `the process "${process.id}" (role "${process.role}")`;
      return [name, { ...process, chart: chartOf(chart) }] as const;
    }),
    ...model.monitors.map(({ id, chart, input }) => {
      return [`the monitor "${id}"`, { input, chart: chartOf(chart) }] as const;
    }),
    ...Object.entries(model.properties).map(([name, property]) => {
      return [`the property "${name}"`, property] as const;
    }),
    ['the constraint', protocol.constraint],
    ...(model.budgets ? [['the limit on work', model.budgets] as const] : []),
    // The code comes last, so that a more specific difference is reported first.
    ['the code of the spec, or of a file that it imports,', code],
  ];
  return Object.fromEntries(parts.map(([name, part]) => [name, textOf(part)]));
}

const timing = 'the timing';

/** The limit on ticks of a saved check. Undefined if its model had none. */
export function savedHorizon({ model }: SavedCheck): number | undefined {
  const digits = /"horizon":(\d+)/.exec(model[timing] ?? '')?.[1];
  return digits === undefined ? undefined : Number(digits);
}

/**
 * Matches the names of the model parts that a user chooses on the command line. Their text is the
 * same in all versions of Faultline.
 */
const choice = /^the (?:protocol|mutation|parameter ".*")$/;

/**
 * Requires that a saved check was of the same model.
 *
 * @throws FaultlineError `FL406` with the first difference; OutdatedSearch if it may be due to
 *   another version.
 */
export function requireSameModel(
  { model: saved, isOfOtherVersion }: SavedCheck,
  present: ModelParts,
): void {
  const names = new Set([...Object.keys(saved), ...Object.keys(present)]);
  const changed = [...names].find((name) => saved[name] !== present[name]);
  if (changed === undefined) {
    // The order matters, too, because a saved search refers to processes and properties by index.
    const order = Object.keys(saved);
    const moved = Object.keys(present).find((name, index) => name !== order[index]);
    if (moved !== undefined) throw anotherSearch(`${moved} has another place in the declaration`);
    return;
  }
  if (
    isOfOtherVersion === true &&
    (!choice.test(changed) || (changed.startsWith('the parameter') && saved[changed] === undefined))
  ) {
    throw new OutdatedSearch('another version of Faultline saved it');
  }
  const before = saved[changed];
  const now = present[changed];
  const lengthMax = 40;
  const areShort = (before ?? '').length <= lengthMax && (now ?? '').length <= lengthMax;
  const difference = areShort
    ? `was ${before ?? 'absent'} and is now ${now ?? 'absent'}`
    : 'changed';
  throw anotherSearch(`${changed} ${difference}`);
}

function anotherSearch(difference: string): FaultlineError {
  return new FaultlineError(
    'FL406',
    `The checkpoint belongs to another search: ${difference}.`,
    'undo that change, or start again with another folder.',
  );
}

function chartOf({ config, implementations }: Model['processes'][number]['chart']): unknown {
  return { config, implementations };
}

/** A value as JSON, with the source of its functions. */
function textOf(value: unknown): string {
  const seen = new Set<unknown>();
  return (
    JSON.stringify(value, (_key, part: unknown) => {
      if (typeof part === 'bigint' || typeof part === 'symbol') return String(part);
      if ((typeof part !== 'object' && typeof part !== 'function') || part === null) return part;
      if (seen.has(part)) return '(as above)';
      seen.add(part);
      // XState's actions are functions whose properties contain the author's configuration.
      return typeof part === 'function' ? { source: sourceText(part), ...part } : part;
    }) ?? 'undefined'
  );
}

/** Wraps a checkpoint so that its saved check is overwritten instead of resumed. @internal */
export function withoutSaved(checkpoint: Checkpoint): Checkpoint {
  return {
    code: checkpoint.code,
    saved: undefined,
    isDue: () => checkpoint.isDue(),
    save: (snapshot) => checkpoint.save(snapshot),
    remove: () => checkpoint.remove(),
  };
}
