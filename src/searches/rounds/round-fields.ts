/**
 * Finds the number by which each role counts its rounds: one in its context that never falls, and
 * that most of its messages carry. It is read from a few random runs. The search is sound for any
 * numbering, so a wrong choice only costs time or precision.
 */
import { Random } from '../../base/random.ts';
import { isObject, isRecord } from '../../protocol/records.ts';
import type { LocalSteps, RoundStep } from './local-steps.ts';

/** For each role that has rounds, the keys that lead to the number in its context. */
export type RoundFields = ReadonlyMap<string, readonly string[]>;

const sample = { runs: 6, steps: 120 };
/** How many keys a path to a number may have, as in `ballot.round`. */
const pathLengthMax = 2;

/** What the runs have shown about one number in the contexts of a role. */
interface Candidate {
  readonly role: string;
  readonly path: readonly string[];
  readonly values: Set<number>;
  hasFallen: boolean;
  /** The number of the role's messages that have carried the current value. */
  carriedCount: number;
  /** The sum of its values. Of two numbers that are carried as often, the higher is the round. */
  sum: number;
}

/** The fields that count rounds. Empty unless at least two processes have one. */
export function findRoundFields(steps: LocalSteps): RoundFields {
  const { processes } = steps.stateSlots.model;
  const candidates = new Map<string, Candidate>();
  const sentCounts = new Map<string, number>();
  for (const [from, { to, effects }] of sampledSteps(steps)) {
    const { role } = processes[steps.processOf(to)]!;
    const before = numbersIn(steps.stateOf(from).snapshot.context);
    const after = numbersIn(steps.stateOf(to).snapshot.context);
    const messages = effects.sends.map((one) => steps.stateSlots.messageTable.message(one).event);
    const carried = messages.map((event) => new Set(numbersIn(event).values()));
    sentCounts.set(role, (sentCounts.get(role) ?? 0) + messages.length);
    for (const path of new Set([...before.keys(), ...after.keys()])) {
      const value = after.get(path) ?? -Infinity;
      const candidate = candidates.getOrInsertComputed(`${role} ${path}`, () => ({
        role,
        path: JSON.parse(path) as string[],
        values: new Set<number>(),
        hasFallen: false,
        carriedCount: 0,
        sum: 0,
      }));
      candidate.values.add(value);
      candidate.sum += Math.max(0, value);
      candidate.hasFallen ||= value < (before.get(path) ?? -Infinity);
      candidate.carriedCount += carried.filter((numbers) => numbers.has(value)).length;
    }
  }
  const ranked = [...candidates.values()]
    .filter(({ values, hasFallen }) => values.size > 2 && !hasFallen)
    .filter(({ role, carriedCount }) => 2 * carriedCount > sentCounts.get(role)!)
    .sort((one, other) => one.carriedCount - other.carriedCount || one.sum - other.sum);
  const fields = new Map(ranked.map(({ role, path }) => [role, path]));
  return processes.filter(({ role }) => fields.has(role)).length > 1 ? fields : new Map();
}

/** The round of a context. `-Infinity` if it has none, as for a role without rounds. */
export function roundIn(context: unknown, path: readonly string[] | undefined): number {
  const value = path?.reduce(
    (part, key) => (isObject(part) ? Reflect.get(part, key) : undefined),
    context,
  );
  return Number.isFinite(value) ? (value as number) : -Infinity;
}

/** The steps of random runs without crashes, each with the local state before it. */
function* sampledSteps(steps: LocalSteps): Generator<readonly [number, RoundStep]> {
  const random = new Random(1);
  const pick = <Item>(items: readonly Item[]) => items[random.next() % items.length];
  for (let run = 0; run < sample.runs; run += 1) {
    const locals = [...pick(steps.starts())!];
    const inFlight: number[] = [];
    for (let count = 0; count < sample.steps; count += 1) {
      const mayDeliver = inFlight.length > 0 && random.fraction() < 0.85;
      const [message] = mayDeliver ? inFlight.splice(random.next() % inFlight.length, 1) : [];
      const receiver =
        message === undefined ? undefined : steps.stateSlots.messageTable.message(message).to;
      const from = receiver === undefined ? pick(locals)! : locals[receiver]!;
      const all = message === undefined ? steps.ownSteps(from) : steps.stepsOn(from, message);
      const step = pick(all.filter(({ isCrash }) => !isCrash));
      if (step === undefined) continue;
      yield [from, step];
      locals[steps.processOf(from)] = step.to;
      inFlight.push(...step.effects.sends);
    }
  }
}

/** The whole numbers in a record and in its nested records, by their paths as JSON. */
function numbersIn(data: unknown, path: readonly string[] = []): ReadonlyMap<string, number> {
  if (Number.isSafeInteger(data)) return new Map([[JSON.stringify(path), data as number]]);
  if (!isRecord(data) || path.length === pathLengthMax) return new Map();
  return new Map(
    Object.entries(data).flatMap(([key, part]) => [...numbersIn(part, [...path, key])]),
  );
}
