import { FaultlineError } from '../base/errors.ts';
import { Random } from '../base/random.ts';
import { isInScope } from '../protocol/faults.ts';
import type { Model } from '../protocol/model.ts';
import type { ProcessId } from '../protocol/role.ts';

/** The faults that `runProtocol` can cause, with what each does. */
export const chaosKinds = {
  crash: 'kills a process (SIGKILL) and starts it again',
  pause: 'stops a process (SIGSTOP) and continues it',
  partition: 'cuts some processes off from the others',
  slow: 'delays all messages between two processes',
} as const;

/** A kind of fault. */
export type ChaosKind = keyof typeof chaosKinds;

/** A fault during a run. */
export interface ChaosEvent {
  readonly kind: ChaosKind;
  /** When it begins and ends, in milliseconds from the start of the run. */
  readonly fromMs: number;
  readonly toMs: number;
  /** The processes that it affects. For a partition, one side. */
  readonly processes: readonly ProcessId[];
}

/**
 * Reads how many faults of each kind to cause: `crash 1, partition 2`.
 *
 * @throws FaultlineError `FL601` for anything else, and for a fault that this system can't cause.
 */
export function chaosCounts(
  text: string,
  system = process.platform,
): ReadonlyMap<ChaosKind, number> {
  const counts = new Map<ChaosKind, number>();
  for (const part of text.split(',')) {
    const [, kind = '', count = '1'] = /^\s*([a-z]+)(?:\s+(\d{1,4}))?\s*$/.exec(part) ?? [];
    if (!Object.hasOwn(chaosKinds, kind)) {
      throw new FaultlineError(
        'FL601',
        `The option "--chaos" has the value ${JSON.stringify(text)}, which is not a list of faults.`,
        `give kinds of faults with their numbers, such as "crash 1, partition 2". Kinds: ${Object.keys(chaosKinds).join(', ')}.`,
      );
    }
    if (kind === 'pause' && system === 'win32') {
      throw new FaultlineError(
        'FL601',
        'The option "--chaos" asks for a pause, and Windows has no signal that suspends a process (SIGSTOP).',
        'leave out "pause", or run the command in WSL. `faultline check --pauses 1` explores pauses on any system.',
      );
    }
    counts.set(kind as ChaosKind, (counts.get(kind as ChaosKind) ?? 0) + Number(count));
  }
  return counts;
}

/** The share of a run at its end that has no faults, so that the protocol can recover. */
const calmShare = 0.15;

/**
 * Spreads faults evenly over a run, each at a random time within its part, and chooses whom they
 * affect.
 */
export function planChaos(
  model: Model,
  counts: ReadonlyMap<ChaosKind, number>,
  { durationMs, seed }: { readonly durationMs: number; readonly seed: number },
): readonly ChaosEvent[] {
  const random = new Random(seed);
  const busyMs = durationMs * (1 - calmShare);
  const pick = <Item>(items: readonly Item[]): Item =>
    items[Math.floor(random.fraction() * items.length)] as Item;
  const planned = [...counts].flatMap(([kind, count]) =>
    Array.from({ length: count }, (_, index): ChaosEvent => {
      const partMs = busyMs / count;
      const lengthMs = partMs * (0.2 + 0.4 * random.fraction());
      const fromMs = index * partMs + random.fraction() * (partMs - lengthMs);
      return { kind, fromMs, toMs: fromMs + lengthMs, processes: affected(kind) };
    }),
  );
  return planned.sort((one, other) => one.fromMs - other.fromMs);

  function affected(kind: ChaosKind): readonly ProcessId[] {
    const all = model.processes.map(({ id }) => id);
    const { crash } = model.faults;
    // Crashes affect the processes that the protocol declares, if it declares any.
    const mayCrash = model.processes.filter((one) => crash === undefined || isInScope(crash, one));
    switch (kind) {
      case 'crash':
        return [pick(mayCrash.length === 0 ? all : mayCrash.map(({ id }) => id))];
      case 'pause':
        return [pick(all)];
      case 'slow': {
        const one = pick(all);
        const others = all.filter((id) => id !== one);
        return others.length === 0 ? [one] : [one, pick(others)];
      }
      case 'partition': {
        const shuffled = all
          .map((id) => ({ id, order: random.fraction() }))
          .sort((a, b) => a.order - b.order);
        const size = 1 + Math.floor(random.fraction() * Math.floor(all.length / 2));
        return shuffled.slice(0, size).map(({ id }) => id);
      }
    }
  }
}
