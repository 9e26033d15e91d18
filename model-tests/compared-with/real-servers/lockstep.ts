import type { Protocol } from '#faultline';
import { modelOf, type ModelChoices } from '#faultline';
import {
  Reference,
  Random,
  labelOf,
  type Action,
  type EventData,
  startedStep,
  TimerNames,
  type ReferenceState,
} from '#faultline/internal';
import { setTimeout as sleep } from 'node:timers/promises';
import { expect } from 'vitest';

/** A step of a process that a real service takes as well. */
export type ServiceStep = Action & { readonly kind: 'deliver' | 'stimulus' | 'timeout' };

/** A real service that stands for a process of a protocol. */
export interface RealService {
  /** Everything it has sent, each message with its receiver in `to`. The walk empties it. */
  readonly sent: EventData[];
  /** Repeats the process's step. Replies may come later. */
  take(step: ServiceStep): Promise<void>;
  /**
   * A message without the details that the service doesn't determine, such as the order of a set.
   * Undefined if it may or may not be sent.
   */
  comparable(message: EventData): EventData | undefined;
  /** Kills the server with `kill -9`. */
  kill(): Promise<void>;
  /** Starts the server again, with its data. */
  start(): Promise<void>;
}

/** A random run of a protocol in which real services do the work of some of its processes. */
export interface Walk {
  readonly choices: ModelChoices;
  /** By process. */
  readonly services: Readonly<Record<string, RealService>>;
  readonly seed: number;
  readonly stepsMax: number;
  /**
   * How many steps a service takes between two restarts that the protocol doesn't know of. Absent
   * if the protocol has crashes of its own.
   */
  readonly restartEvery?: number;
}

/**
 * Walks through a protocol at random. Whenever a process takes a step for which there is a service,
 * the service takes it too, and has to send the same messages.
 *
 * @returns The actions of the services: the types of the messages, events and timers, and `crash`.
 */
export async function walkInLockstep(protocol: Protocol, walk: Walk): Promise<readonly string[]> {
  const { choices, services, stepsMax, restartEvery = Infinity } = walk;
  const model = modelOf(protocol, choices);
  const reference = new Reference(model);
  const names = new TimerNames(model);
  const random = new Random(walk.seed);
  const taken: string[] = [];
  const path: string[] = [];
  let state: ReferenceState = reference.start(0);
  for (let step = 0; step < stepsMax; step += 1) {
    const next = reference.successors(state);
    const chosen = next[random.next() % next.length];
    if (chosen === undefined) break;
    const { action } = chosen;
    path.push(labelOf(action));
    const service = 'process' in action ? services[action.process] : undefined;
    if (service !== undefined && isServiceStep(action)) {
      const emissions = startedStep(model, names, state, action)?.step.emissions ?? [];
      const expected = emissions.map(({ event }) => event).filter((event) => 'to' in event);
      await service.take(action);
      await expectSent(service, expected, path);
      taken.push(nameOf(action));
      if (taken.length % restartEvery === 0) {
        await service.kill();
        await service.start();
        taken.push('crash');
      }
    }
    if (service !== undefined && action.kind === 'crash') {
      await service.kill();
      taken.push('crash');
    }
    if (service !== undefined && action.kind === 'restart') await service.start();
    state = chosen.state;
  }
  return taken;
}

/**
 * Waits for the messages that a service has to send, and compares them. `path` explains a failure.
 */
export async function expectSent(
  service: RealService,
  expected: readonly EventData[],
  path: readonly string[],
): Promise<void> {
  const wanted = comparable(service, expected);
  const deadline = Date.now() + 120_000;
  while (comparable(service, service.sent).length < wanted.length && Date.now() < deadline) {
    await sleep(2);
  }
  expect(comparable(service, service.sent.splice(0)), path.join('\n')).toEqual(wanted);
}

/**
 * Messages on different connections can overtake each other, so they are sorted by receiver, type
 * and watch.
 */
function comparable(service: RealService, messages: readonly EventData[]): readonly EventData[] {
  const connectionOf = ({ to, type, watch }: EventData) => `${String(to)} ${type} ${String(watch)}`;
  return messages
    .flatMap((message) => service.comparable(message) ?? [])
    .toSorted((left, right) => connectionOf(left).localeCompare(connectionOf(right)));
}

function isServiceStep(action: Action): action is ServiceStep {
  return ['deliver', 'stimulus', 'timeout'].includes(action.kind);
}

function nameOf(step: ServiceStep): string {
  if (step.kind === 'timeout') return step.timer;
  return step.kind === 'deliver' ? step.message.type : step.event.type;
}
