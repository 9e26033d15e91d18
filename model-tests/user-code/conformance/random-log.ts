import type { LoggedEvent, modelOf } from '#faultline';
import {
  publicStart,
  Random,
  Reference,
  startedStep,
  TimerNames,
  type Action,
  type EventData,
} from '#faultline/internal';

const chartSteps = new Set(['deliver', 'timeout', 'stimulus', 'answer', 'restart', 'tick']);
const faultShare = 0.1;

/** What the processes of a model log in a random run with faults. */
export function randomLog(
  model: ReturnType<typeof modelOf>,
  seed: number,
  steps: number,
): readonly LoggedEvent[] {
  const random = new Random(seed);
  const reference = new Reference(model);
  const names = new TimerNames(model);
  const start = Math.floor(random.fraction() * model.starts.length);
  const events: LoggedEvent[] = [];
  const emit = (process: string, emitted: readonly EventData[]) => {
    for (const one of emitted) {
      events.push(
        'to' in one
          ? { kind: 'sent', process, message: one }
          : { kind: 'observed', process, event: one },
      );
    }
  };
  for (const [index, process] of model.processes.entries()) {
    const input = process.inputs[model.starts[start]?.[index] ?? 0];
    events.push({ kind: 'started', process: process.id });
    emit(process.id, emittedIn(publicStart(process.chart, input, process)));
  }
  let state = reference.start(start);
  for (let step = 0; step < steps; step += 1) {
    const all = reference.successors(state);
    const faults = all.filter(({ action }) => !chartSteps.has(action.kind));
    const others = all.filter(({ action }) => chartSteps.has(action.kind));
    const isFault = others.length === 0 || (faults.length > 0 && random.fraction() < faultShare);
    const group = isFault ? faults : others;
    const next = group[Math.floor(random.fraction() * group.length)];
    if (next === undefined) break;
    const { action } = next;
    const cut = action.kind === 'crash' ? action.during : undefined;
    const cause: Action = cut?.action ?? action;
    const taken = startedStep(model, names, state, cause);
    if (taken !== undefined && 'process' in cause) {
      events.push(...loggedFor(cause));
      let position = 0;
      const isSent = (one: EventData) => 'to' in one && cut?.sent.includes((position += 1));
      const emitted = emittedIn(taken.step);
      emit(cause.process, cut === undefined ? emitted : emitted.filter(isSent));
    }
    state = next.state;
  }
  return events;
}

function emittedIn(step: ReturnType<typeof publicStart>): readonly EventData[] {
  return step.emissions.map(({ event }) => event as EventData);
}

/** What a process logs before it handles an action. */
function loggedFor(action: Action): readonly LoggedEvent[] {
  switch (action.kind) {
    case 'deliver':
    case 'duplicate': {
      const { process, from, message } = action;
      return [{ kind: 'received', process, message: { ...message, from } }];
    }
    case 'timeout':
      return [{ kind: 'timer', process: action.process, timer: action.timer }];
    case 'stimulus':
      return [{ kind: 'stimulus', process: action.process, event: action.event }];
    case 'restart':
      return [{ kind: 'started', process: action.process }];
    default:
      return [];
  }
}

/** The events in another order, in which those of each process follow each other as before. */
export function inAnyOrder(events: readonly LoggedEvent[], seed: number): readonly LoggedEvent[] {
  const random = new Random(seed);
  const queues = new Map<string, LoggedEvent[]>();
  for (const event of events) {
    queues.set(event.process, [...(queues.get(event.process) ?? []), event]);
  }
  return events.flatMap(() => {
    const open = [...queues.values()].filter(({ length }) => length > 0);
    return open[Math.floor(random.fraction() * open.length)]?.shift() ?? [];
  });
}
