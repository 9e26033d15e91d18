import type { Protocol } from '#faultline';
import { modelOf } from '#faultline';
import { createActor, type AnyMachineSnapshot, type EventObject } from 'xstate';

/** A message in flight, as text: sender, receiver and event. */
type Letter = readonly [from: string, to: string, event: string];

/** One step of a run: a message is delivered, a stimulus occurs, or a timer fires. */
type Step =
  | { readonly kind: 'deliver'; readonly letter: Letter }
  | { readonly kind: 'stimulus' | 'timeout'; readonly process: string; readonly index: number };

/**
 * The number of steps to the first violation of each invariant, found by running actors.
 *
 * Every sequence of at most `stepsMax` steps is executed from the start, with new actors. Nothing
 * is stored, merged or remembered, so no such mistake can hide a violation. Faults are ignored.
 */
export function liveViolations(
  protocol: Protocol,
  stepsMax: number,
): Readonly<Record<string, number>> {
  const found: Record<string, number> = {};
  const go = (way: readonly Step[]): void => {
    const { view, next } = runAlong(protocol, way);
    for (const [name, property] of Object.entries(protocol.properties)) {
      if (property.kind !== 'invariant' || property.holds(view)) continue;
      found[name] = Math.min(found[name] ?? Infinity, way.length);
    }
    if (way.length < stepsMax) for (const step of next) go([...way, step]);
  };
  go([]);
  return found;
}

/**
 * Runs new actors along a sequence of steps. Returns what a property sees at the end, and the
 * possible next steps.
 */
function runAlong(protocol: Protocol, way: readonly Step[]) {
  const { processes } = modelOf(protocol);
  const letters: Letter[] = [];
  const actors = processes.map(({ id, chart, inputs, stimuli }) => {
    const timers = new Map<number, () => void>();
    let started = 0;
    const clock = {
      setTimeout: (fire: () => void) => {
        started += 1;
        timers.set(started, fire);
        return started;
      },
      clearTimeout: (timer: number) => timers.delete(timer),
    };
    const actor = createActor(chart, { id, clock, input: inputs[0] });
    actor.on('*', (emitted: EventObject & { readonly to?: string }) => {
      const { to, ...event } = emitted;
      // A network carries text.
      if (to !== undefined) letters.push([id, to, JSON.stringify({ ...event, from: id })]);
    });
    return { id, actor, stimuli, timers };
  });
  for (const { actor } of actors) actor.start();
  const named = (name: string) => actors.find(({ id }) => id === name)!;
  for (const step of way) {
    if (step.kind === 'deliver') {
      const [from, to, event] = step.letter;
      const at = letters.findIndex((one) => one[0] === from && one[1] === to && one[2] === event);
      letters.splice(at, 1);
      named(to).actor.send(JSON.parse(event) as EventObject);
      continue;
    }
    const { actor, stimuli, timers } = named(step.process);
    if (step.kind === 'stimulus') {
      actor.send(structuredClone(stimuli[step.index]!));
      continue;
    }
    const [timer, fire] = [...timers][step.index]!;
    timers.delete(timer);
    fire();
  }
  const seen = actors.map(({ id, actor }) => {
    const snapshot = actor.getSnapshot() as AnyMachineSnapshot;
    const { context, status } = snapshot;
    return { id, context: context as unknown, done: status === 'done', matches: snapshot.matches };
  });
  const view = { process: (name: string) => seen.find(({ id }) => id === name) };
  const next = actors.flatMap(({ id: process, stimuli, timers }): readonly Step[] => [
    ...stimuli.map((_, index) => ({ kind: 'stimulus' as const, process, index })),
    ...[...timers].map((_, index) => ({ kind: 'timeout' as const, process, index })),
  ]);
  const deliveries = letters.map((letter): Step => ({ kind: 'deliver', letter }));
  return { view: view as never, next: [...deliveries, ...next] };
}
