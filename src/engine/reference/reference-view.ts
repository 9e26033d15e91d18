/**
 * Shows a state of the reference interpreter to a property, with the same `View` that the fast
 * search offers.
 */
import { FaultlineError } from '../../base/errors.ts';
import { faultCounts } from '../../protocol/faults.ts';
import { hasClocks, type Model } from '../../protocol/model.ts';
import { mostOf, wrongClockTest } from '../../protocol/premises.ts';
import type { ProcessView, View } from '../../protocol/view.ts';
import { timerTest } from '../system/declared-names.ts';
import { lacksTime } from '../system/chart-views.ts';
import type { TimerNames } from './reference-records.ts';
import { isCut, nowOf, type ReferenceProcess, type ReferenceState } from './reference-state.ts';

/**
 * A state as properties see it. `onTime` and `onMessages` are called when a property reads a clock
 * or the messages.
 */
export function viewOfReference(
  model: Model,
  names: TimerNames,
  state: ReferenceState,
  {
    onTime,
    onMessages,
  }: { readonly onTime?: () => void; readonly onMessages?: (type?: string) => void } = {},
): View {
  const timeOf = (process: Pick<ReferenceProcess, 'offsets' | 'shownTime'>) => {
    onTime?.();
    const now = process.shownTime ?? state.loggedNowMax ?? nowOf(model, state, process);
    if (now === undefined) throw lacksTime();
    return now;
  };
  const processes = state.processes.map((process) =>
    processView(model, names, process, () => timeOf(process)),
  );
  // The messages are listed on demand: few properties read them, and there can be thousands.
  const messages = (type?: string) => {
    onMessages?.(type);
    return state.inFlight.map(({ from, to, message }) => ({ ...message, from, to }));
  };
  const named = <Item extends { readonly id: string }>(
    items: readonly Item[],
    name: string,
  ): Item => {
    const found = items.find(({ id }) => id === name);
    if (found !== undefined) return found;
    throw new FaultlineError(
      'FL301',
      `A property asks for "${name}", which does not exist.`,
      `use ${items.map(({ id }) => id).join(', ')}.`,
    );
  };
  const monitors = model.monitors.map(({ id }, index) => {
    const { snapshot } = state.monitors[index] as ReferenceState['monitors'][number];
    return {
      id,
      matches: (value: string | object) => snapshot.matches(value),
      hasTag: (tag: string) => snapshot.hasTag(tag),
      context: snapshot.context as Readonly<Record<string, unknown>>,
      phase: state.phases?.[index] === true ? (1 as const) : (0 as const),
    };
  });
  const view: View & { readonly [wrongClockTest]?: () => boolean } = {
    parameters: model.parameters,
    processes,
    process: (id: string) => named(processes, id) as never,
    all: (role: string) => processes.filter((process) => process.role === role) as never,
    count: (role: string, test) =>
      processes.filter((process) => process.role === role && test(process as never)).length,
    get messages() {
      return messages() as never;
    },
    inFlight: (type: string) => messages(type).filter((message) => message.type === type) as never,
    monitor: (name: string) => named(monitors, name),
    reaches: (from: string, to: string) => !isCut(state, from, to),
    get now() {
      return timeOf({ offsets: [0] });
    },
    // Faults without any limit are not counted.
    faults: faultCounts((kind) => state.used[kind] ?? 0),
    ...(hasClocks(model) &&
      mostOf(model, 'drift') > 0 && {
        [wrongClockTest]: () => state.processes.some(({ offsets }) => !offsets.includes(0)),
      }),
  };
  return view;
}

function processView(
  model: Model,
  names: TimerNames,
  process: ReferenceProcess,
  now: () => number,
): ProcessView {
  const { declaration, state, wake, paused } = process;
  const { snapshot } = state;
  const alive = wake === undefined;
  const ticksUntil = (name: string) => {
    const isMeant = timerTest(model, declaration, name);
    const timers = state.timers.filter((timer) => isMeant(names.nameOf(process, timer)));
    if (!alive || timers.length === 0) return undefined;
    return Math.max(0, Math.min(...timers.map(({ id }) => process.ticks[id] ?? 0)));
  };
  return {
    id: declaration.id,
    role: declaration.role,
    alive,
    paused,
    done: alive && snapshot.status === 'done',
    matches: (value) => alive && snapshot.matches(value as never),
    hasTag: (tag) => alive && snapshot.hasTag(tag as never),
    ticksUntil,
    get now() {
      return now();
    },
    context: snapshot.context as ProcessView['context'],
  };
}
