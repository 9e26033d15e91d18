import type { ReferenceState } from '#faultline/internal';
import type { SketchView } from './protocol-from-sketch.ts';

/**
 * The view that properties get of a state of the naive interpreter, built from XState's snapshots.
 */
export function naiveView(state: ReferenceState): SketchView {
  const { inFlight, used } = state;
  const views = state.processes.map(({ declaration, state: { snapshot, timers }, ...process }) => {
    const alive = process.wake === undefined;
    return {
      id: declaration.id,
      role: declaration.role,
      alive,
      paused: process.paused,
      done: alive && snapshot.status === 'done',
      matches: (value: unknown) => alive && snapshot.matches(value),
      hasTag: (tag: string) => alive && snapshot.hasTag(tag),
      ticksUntil: (name: string) => {
        const ticks = timers
          .filter(({ id }) => id.startsWith(`xstate.after.${name}.`))
          .map(({ id }) => Math.max(0, process.ticks[id] ?? 0));
        return alive && ticks.length > 0 ? Math.min(...ticks) : undefined;
      },
      context: snapshot.context as object,
    };
  });
  const messages = inFlight.map(({ from, to, message }) => ({ ...message, from, to }));
  const timesOf = (fault: string) => {
    const each = Object.entries(used).filter(([name]) => name.startsWith(`${fault} at `));
    return used[fault] ?? each.reduce((sum, [, times]) => sum + times, 0);
  };
  const view = {
    parameters: {},
    processes: views,
    process: (id: string) => views.find((process) => process.id === id),
    all: (role: string) => views.filter((process) => process.role === role),
    messages,
    inFlight: (type: string) => messages.filter((message) => message.type === type),
    monitor: () => (state.monitors[0] as ReferenceState['monitors'][number]).snapshot,
    reaches: (from: string, to: string) => reaches(state, from, to),
    faults: {
      drops: timesOf('drop'),
      duplicates: timesOf('duplicate'),
      crashes: timesOf('crash'),
      pauses: timesOf('pause'),
      partitions: timesOf('partition'),
    },
  };
  return view as unknown as SketchView;
}

/**
 * By definition: processes reach each other if they share a group, or if their direction is not
 * cut.
 */
function reaches({ partition }: ReferenceState, from: string, to: string): boolean {
  if (partition === undefined || from === to) return true;
  const [first = [], second = []] = partition.groups;
  if (partition.oneWay) return !(first.includes(from) && second.includes(to));
  const areGrouped = [from, to].every((id) => partition.groups.flat().includes(id));
  const together = partition.groups.some((group) => group.includes(from) && group.includes(to));
  return together || !areGrouped;
}
