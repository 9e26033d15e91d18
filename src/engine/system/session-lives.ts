/**
 * Finds the sessions of a server, and tells to which life of a restarted client a new one belongs.
 * If a step doesn't show that, the session is uncertain: see `sessions.ts`.
 */
import { memoize } from '../../base/maps.ts';
import { isAlike } from '../../protocol/plain-data.ts';
import type { ProcessDeclaration } from '../../protocol/process-declarations.ts';
import { isObject } from '../../protocol/records.ts';
import type { TypedEvent } from '../../protocol/server-crashes.ts';
import { vocabularyOf } from '../statechart/chart.ts';
import type { LocalState } from '../statechart/local-state.ts';
import type { LocalStep } from '../statechart/local-step.ts';
import type { Trigger } from '../statechart/trigger.ts';
import { awaitingName } from './declared-names.ts';
import { isFailureTimer, type SessionTimer } from './failures.ts';

/** The sessions that run in a state of a chart. */
export function sessionsIn(
  declaration: ProcessDeclaration,
  state: Pick<LocalState, 'snapshot' | 'timers'>,
): readonly SessionTimer[] {
  const context = state.snapshot.context as Readonly<Record<string, unknown>>;
  return state.timers.flatMap(({ id }) => {
    const timer = timerName(declaration, id);
    const name = awaitingName(declaration, timer);
    if (name === undefined || !isFailureTimer(declaration, timer)) return [];
    const awaited = new Set(declaration.awaits[name]!({ ...declaration, context, timer }));
    return [...awaited].flatMap((client) => (client === declaration.id ? [] : { id, client }));
  });
}

const wordsOf = memoize((chart: ProcessDeclaration['chart']) => vocabularyOf(chart));

/** The name of a timer, as `failures` and `awaits` list it. */
export function timerName({ chart }: ProcessDeclaration, id: string): string {
  return wordsOf(chart).timerName({ id });
}

/** A step of a running server that starts the timer of a session. */
interface StartingStep {
  readonly server: ProcessDeclaration;
  readonly before: LocalState;
  readonly next: LocalState;
  readonly message: TypedEvent | undefined;
}

/** Such a step, with a function that computes other steps from the same state. */
type RepeatableStep = StartingStep & { readonly take: (trigger: Trigger) => LocalStep };

/**
 * Whether a session is certain to belong to the life that has sent the message. The message must
 * bring the name of the client or of the session into the server's context. A request of an earlier
 * life may still wait there under another name, so the step must also show that it serves none.
 */
export function introduces(step: RepeatableStep, session: SessionTimer): boolean {
  const { client } = session;
  if ((step.message as { readonly from?: string }).from !== client) return false;
  const known = textsInContext(step.before);
  const stored = textsInContext(step.next);
  const name = nameInMessage(step, session);
  const newNames = [
    ...(name !== undefined && !known.includes(name) && stored.includes(name) ? [name] : []),
    ...(!known.some((text) => text.includes(client)) && stored.includes(client) ? [client] : []),
  ];
  if (newNames.length === 0) return false;
  return remembersNothing(step) || newNames.some((one) => followsName(step, session, one));
}

/**
 * The name that replaces another in a message, to see what depends on that name. The name of a real
 * process wouldn't do, because the server may hold a request of that process, too.
 */
export const standInName = '(another name)';

/** Whether a session comes from a name in the message: with another name, the step starts another. */
function followsName(step: RepeatableStep, { id, client }: SessionTimer, name: string): boolean {
  const { server, before, next, message, take } = step;
  const has = ({ timers }: LocalState, wanted: string) => timers.some((one) => one.id === wanted);
  const patternOf = (timer: string) => awaitingName(server, timerName(server, timer));
  const awaitedIn = ({ snapshot, timers }: LocalState) =>
    sessionsIn(server, { snapshot, timers: timers.filter((timer) => timer.id === id) });
  try {
    const other = take({ kind: 'event', event: renamed(message, name) as TypedEvent }).next;
    if (!has(other, id))
      return other.timers.some(
        (one) => patternOf(one.id) === patternOf(id) && !has(before, one.id) && !has(next, one.id),
      );
    const awaited = awaitedIn(other);
    return (
      awaited.length === awaitedIn(next).length && awaited.every((one) => one.client !== client)
    );
  } catch {
    // The chart or `awaits` may only accept the names that it knows.
    return false;
  }
}

function renamed(data: unknown, name: string): unknown {
  if (typeof data === 'string') return data === name ? standInName : data;
  if (typeof data === 'number') return String(data) === name ? data + 1 : data;
  if (Array.isArray(data)) return data.map((item) => renamed(item, name));
  if (!isObject(data) || Object.getPrototypeOf(data) !== Object.prototype) return data;
  const entries = Object.entries(data);
  return Object.fromEntries(
    entries.map(([key, part]) => [key, key === 'type' ? part : renamed(part, name)]),
  );
}

/** Whether the server is as it started, so that no request can be waiting. */
function remembersNothing({ server, before, take }: RepeatableStep): boolean {
  return server.inputs.every((input) => {
    const { next } = take({ kind: 'start', input });
    return hasSameData(next, before) && isAlike(next.timers, before.timers);
  });
}

/**
 * Whether a step changes nothing but the timer of a session, so that the session stays with its
 * life. An orphan must also be named, or else the new life may be asking for a session of its own.
 */
export function onlyRenews(step: StartingStep, session: SessionTimer, wasOrphan: boolean): boolean {
  const isMeant = !wasOrphan || nameInMessage(step, session) !== undefined;
  return isMeant && hasSameData(step.before, step.next);
}

function hasSameData(one: LocalState, other: LocalState): boolean {
  const dataOf = ({ snapshot }: LocalState): unknown => [snapshot.value, snapshot.context];
  // An actor may hold requests, too.
  const hasActors = (one.actors ?? other.actors) !== undefined;
  return hasActors ? one.key === other.key : isAlike(dataOf(one), dataOf(other));
}

/**
 * The part of a timer's name that matches the `*` in `awaits`, if the message contains it. The name
 * of the client doesn't count, because all its lives share that name.
 */
function nameInMessage({ server, message }: StartingStep, { id, client }: SessionTimer) {
  const timer = timerName(server, id);
  const pattern = awaitingName(server, timer)!;
  if (!pattern.endsWith('*')) return undefined;
  const name = timer.slice(pattern.length - 1);
  return name !== client && textsOf(Object.values(message ?? {})).includes(name) ? name : undefined;
}

function textsInContext({ snapshot }: LocalState): readonly string[] {
  return textsOf(Object.values((snapshot.context ?? {}) as object));
}

/** The strings, numbers and keys in some data. */
function textsOf(data: unknown, seen = new Set<object>()): readonly string[] {
  if (typeof data === 'string' || typeof data === 'number') return [String(data)];
  if (!isObject(data) || seen.has(data)) return [];
  seen.add(data);
  const parts = Symbol.iterator in data ? [...(data as Iterable<unknown>)] : Object.entries(data);
  return parts.flatMap((part) => textsOf(part, seen));
}
