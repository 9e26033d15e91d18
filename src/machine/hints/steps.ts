import type { LocalState } from '../../engine/statechart/local-state.ts';
import type { Action } from '../../engine/system/action.ts';
import { activeLeaves, stateName } from '../structure.ts';
import { groupedBy, listed, type Hint } from '../transitions.ts';
import { outcomeIn } from './targets.ts';

/** A step that changes the state of a machine. */
export interface SeenStep {
  readonly from: LocalState;
  readonly action: Action;
  readonly to: LocalState;
}

/** The steps of a machine that a check has seen. */
export interface SeenSteps {
  readonly start: LocalState;
  readonly steps: readonly SeenStep[];
  /** Whether every step of a state was seen, by the key of the state. */
  readonly isWhole: (key: string) => boolean;
  /** Whether a transition was taken, by its position. */
  readonly isTaken: (name: string) => boolean;
}

/** What a machine does, and its author may not expect. */
export function stepHints(seen: SeenSteps): readonly Hint[] {
  return [...traps(seen), ...leftoverFlags(seen), ...partialResets(seen)];
}

type Context = Readonly<Record<string, unknown>>;

const contextOf = ({ snapshot }: LocalState) => snapshot.context as Context;

/** Whether a part of the context has the value with which the machine starts. */
export function isAsFirst(state: LocalState, part: string, { start }: SeenSteps): boolean {
  const [value, first] = [contextOf(state)[part], contextOf(start)[part]];
  if (value === first) return true;
  try {
    return JSON.stringify(value, withItems) === JSON.stringify(first, withItems);
  } catch {
    // An object of a class may contain itself.
    return false;
  }
}

function withItems(_key: string, value: unknown): unknown {
  return value instanceof Map || value instanceof Set ? [...value] : value;
}

/** The name of what causes a step: `SUBMIT`, `after 450`, `onDone`. */
export function triggerName(action: Action): string {
  switch (action.kind) {
    case 'stimulus':
      return action.event.type;
    case 'timeout':
      return `after ${action.timer}`;
    case 'answer':
      return { done: 'onDone', error: 'onError', next: 'onSnapshot', sends: 'an event' }[
        action.outcome
      ];
    default:
      return action.kind;
  }
}

function leavesOf({ snapshot }: LocalState): readonly string[] {
  return snapshot.status === 'active' ? activeLeaves(snapshot).map(stateName) : [];
}

/** States that can be left at first, but not after some events. */
function traps({ steps, isWhole }: SeenSteps): readonly Hint[] {
  const before = new Map<string, SeenStep[]>();
  const states = new Map<string, LocalState>();
  for (const step of steps) {
    states.set(step.from.key, step.from).set(step.to.key, step.to);
    before.set(step.to.key, [...(before.get(step.to.key) ?? []), step]);
  }
  const leaves = new Map([...states].map(([key, state]) => [key, leavesOf(state)]));
  const names = new Set([...leaves.values()].flat());
  return [...names].flatMap((leaf) => {
    const inside = (key: string) => leaves.get(key)!.includes(leaf);
    const leaving = steps.filter(({ from, to }) => inside(from.key) && !inside(to.key));
    if (leaving.length === 0) return [];
    const free = new Set([
      ...leaving.map(({ from }) => from.key),
      ...[...states.keys()].filter((key) => inside(key) && !isWhole(key)),
    ]);
    // The set grows while it is visited.
    for (const key of free) {
      for (const { from } of before.get(key) ?? []) if (inside(from.key)) free.add(from.key);
    }
    // What changes nothing any more is reported as stuck.
    const isCaught = ({ to }: SeenStep) => inside(to.key) && !free.has(to.key);
    const caught = steps.find((step) => {
      const { from, action } = step;
      if (!isCaught(step) || (inside(from.key) && !free.has(from.key))) return false;
      // Otherwise, it depends on a payload, which may have been made up.
      const same = steps.filter((other) => other.from.key === from.key);
      return same.every(
        (other) => triggerName(other.action) !== triggerName(action) || isCaught(other),
      );
    });
    if (caught === undefined || !steps.some(({ from }) => from.key === caught.to.key)) return [];
    const event = triggerName(caught.action);
    return [
      { state: leaf, names: [event], text: `after ${event}, nothing leaves ${leaf} any more` },
    ];
  });
}

/** Whether a value says that something is under way. */
function isBusy(value: unknown): boolean {
  return value === true || (typeof value === 'string' && /ing$|^(?:pending|busy)$/.test(value));
}

/** Whether a step tells that something has succeeded or failed. */
function outcomeOf(action: Action): 'done' | 'error' | undefined {
  if (action.kind === 'stimulus') return outcomeIn(action.event.type);
  if (action.kind !== 'answer') return undefined;
  return action.outcome === 'done' || action.outcome === 'error' ? action.outcome : undefined;
}

/** Parts of the context that one outcome of an actor or a request resets, and the other one leaves as they were. */
function leftoverFlags({ steps, start }: SeenSteps): readonly Hint[] {
  const outcomes = steps.flatMap((step) => {
    const outcome = outcomeOf(step.action);
    return outcome === undefined ? [] : [{ step, about: leavesOf(step.from).join(), outcome }];
  });
  const first = contextOf(start);
  return [...groupedBy(outcomes, ({ about }) => about).values()].flatMap((all) => {
    const parts = Object.keys(first);
    return (['error', 'done'] as const).flatMap((outcome) => {
      const [same, other] = [true, false].map((is) =>
        all.filter((one) => (one.outcome === outcome) === is).map(({ step }) => step),
      ) as [SeenStep[], SeenStep[]];
      return parts.flatMap((part) => {
        const stays = ({ from, to }: SeenStep) => contextOf(to)[part] === contextOf(from)[part];
        const wasBusy = ({ from }: SeenStep) => isBusy(contextOf(from)[part]);
        const [kept, reset] = [same.filter(wasBusy), other.filter(wasBusy)];
        if (kept.length === 0 || reset.length === 0) return [];
        if (!kept.every(stays) || reset.some(stays)) return [];
        const [here, there] = [kept[0]!, reset[0]!];
        const state = leavesOf(here.from)[0] ?? null;
        const text = `${part} stays ${JSON.stringify(contextOf(here.to)[part])} after ${triggerName(here.action)} in ${state}, but not after ${triggerName(there.action)}`;
        return [{ state, names: [triggerName(here.action)], text }];
      });
    });
  });
}

/** Whether a part of a context has no content yet. */
export function isEmpty(value: unknown): boolean {
  if (Array.isArray(value)) return value.length === 0;
  return value === null || value === undefined || value === '';
}

/** Steps back to the start that restore all parts of the context except one. */
function partialResets(seen: SeenSteps): readonly Hint[] {
  const { steps, start } = seen;
  const first = contextOf(start);
  const beginning = leavesOf(start).join();
  const isFirst = (state: LocalState, part: string) => isAsFirst(state, part, seen);
  const back = steps.filter(({ to }) => leavesOf(to).join() === beginning);
  // What another step brings to the start belongs there.
  const kept = Object.keys(first).filter((part) =>
    back.every(
      ({ from, to }) => isFirst(to, part) || contextOf(to)[part] === contextOf(from)[part],
    ),
  );
  const found = new Map<string, Hint>();
  for (const { from, action, to } of back) {
    if (action.kind !== 'stimulus' || leavesOf(from).join() === beginning) continue;
    const changed = Object.keys(first).filter((part) => !isFirst(from, part));
    const restored = changed.filter((part) => isFirst(to, part));
    const [part, ...others] = changed.filter((one) => !isFirst(to, one));
    if (part === undefined || others.length > 0 || restored.length < 2) continue;
    // A list has often been collected on purpose.
    const value = contextOf(to)[part];
    if (!kept.includes(part) || !value || typeof value === 'object' || found.has(part)) continue;
    const state = leavesOf(from)[0] ?? null;
    const text = `${triggerName(action)} in ${state} restores ${listed(restored)}, but not ${part}`;
    found.set(part, { state, names: [triggerName(action)], text });
  }
  return [...found.values()];
}
