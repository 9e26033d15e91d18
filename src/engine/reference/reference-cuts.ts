/**
 * Crashes in the middle of a step, in the reference interpreter. A *cut* says which writes,
 * messages and observations of the step took effect before the crash.
 */
import { canFail, subsetsOf } from '../../protocol/faults.ts';
import type { Model } from '../../protocol/model.ts';
import { durablePart, emptyDisk } from '../../protocol/role.ts';
import { hears } from '../statechart/chart.ts';
import type { Envelope } from '../../protocol/role.ts';
import { deliversDuplicate, overtakesAll, shareQueue } from '../../protocol/server.ts';
import { orphansAfterStep } from './reference-failures.ts';
import { isClosing } from './reference-servers.ts';
import { commitsFirst, cutsSteps, storesTimers, writesTimer } from '../system/server-restarts.ts';
import type { Emission } from '../statechart/local-step.ts';
import { cutText, type Action, type CutStep } from '../system/action.ts';
import { diskText } from './reference-records.ts';
import { replaced, type Context, type ReferenceState } from './reference-state.ts';
import { afterStep, handledIn, pass, type Emitted, type StartedStep } from './reference-steps.ts';
import { timersAfter } from './reference-timers.ts';
import { crashed } from './reference-faults.ts';

/** How a crash interrupts a step. */
export type StepCut = Omit<CutStep, 'action'>;

/**
 * The variants of a process's first step: undefined for the complete step, and then every way in
 * which a crash can interrupt it.
 */
export function firstStepsOf(
  model: Model,
  started: Emitted,
): readonly [undefined, ...(StepCut | undefined)[]] {
  const mayBeCut =
    cutsSteps(model, started.process.declaration) &&
    canFail(model, 'crash', started.process.declaration) &&
    started.step.emissions.length > 0;
  if (!mayBeCut) return [undefined];
  const cuts = cutsOf(model, { ...started, durable: emptyDisk });
  return [undefined, ...cuts.sort((one, other) => (cutText(one) < cutText(other) ? -1 : 1))];
}

/** The crash actions that can interrupt the step that an action starts. */
export function cutsDuring(
  model: Model,
  action: Action,
  started: (action: Action) => StartedStep | undefined,
): readonly Action[] {
  // A duplicate only starts a step in a `set` network. Elsewhere it just copies the message.
  const isCopied = action.kind === 'duplicate' && !deliversDuplicate(model, action);
  if (!isStep(action) || isCopied) return [];
  if ('from' in action && isClosing(model, { ...action, to: action.process })) return [];
  const step = started(action);
  if (step === undefined) return [];
  const { id: process } = step.process.declaration;
  return cutsOf(model, step).map((cut) => ({ kind: 'crash', process, during: { action, ...cut } }));
}

function isStep(action: Action): action is CutStep['action'] {
  return ['deliver', 'duplicate', 'timeout', 'stimulus', 'answer', 'restart'].includes(action.kind);
}

/** One effect of a step: a change of the durable context, or an emission. */
type StepEffect =
  | { readonly kind: 'write'; readonly written: Context }
  | {
      readonly kind: 'emission';
      readonly emission: Emission;
      /**
       * The emission's position among the messages of the step, counted from 1; 0 for an
       * observation.
       */
      readonly message: number;
      /** Whether the emission is an observation that a monitor handles. */
      readonly isHeard: boolean;
    };

/** The state after a crash in the middle of a step. */
export function afterCut(
  model: Model,
  started: StartedStep | undefined,
  cut: StepCut,
): ReferenceState | undefined {
  if (started === undefined || !cutsSteps(model, started.process.declaration)) return undefined;
  const stepEffects = effectsOf(model, started);
  const done = shortestWith(stepEffects, cut);
  if (done === undefined || isWhole(stepEffects, done, cut)) return undefined;
  const { state, process } = started;
  const { id } = process.declaration;
  const hasNewTimers = storesTimers(process.declaration) && cut.writes > 0;
  const timers = hasNewTimers && timersAfter(model, process, started.step);
  const runningProcess = { ...process, ...timers, wake: undefined };
  const up = { ...state, processes: replaced(state.processes, process, runningProcess) };
  const written = done.reduce(
    (before, effect) => (effect.kind === 'write' ? effect.written : before),
    started.durable,
  );
  const { step } = started;
  const stepped = {
    ...process,
    state: step.next,
    orphans: orphansAfterStep(process, step, handledIn(model, started)),
  };
  const down = crashed(model, up, [runningProcess, stepped], written);
  if (down === undefined) return undefined;
  const passed = [down];
  for (const effect of done) {
    if (effect.kind === 'write') continue;
    const { emission, message } = effect;
    const isLost = message > 0 && !cut.sent.includes(message);
    if (!isLost) pass(model, passed, id, emission.event);
  }
  return afterStep(passed);
}

/** Every crash that can interrupt this step. */
function cutsOf(model: Model, started: StartedStep): StepCut[] {
  const stepEffects = effectsOf(model, started);
  const cuts = new Map<string, StepCut>();
  for (let length = 0; length <= stepEffects.length; length += 1) {
    const done = stepEffects.slice(0, length);
    const heard = heardIn(done);
    const writes = writesIn(done);
    for (const sent of subsetsOf(messagesIn(done))) {
      if (!isInOrder(model, started.process.declaration.id, stepEffects, sent)) continue;
      const fewest = heardIn(shortestWith(stepEffects, { sent, writes }) ?? []);
      const isMore = heard.length > fewest.length;
      const cut = { sent, writes, ...(isMore && { heard }) };
      cuts.set(`${sent.join()} ${writes} ${isMore ? heard.length : ''}`, cut);
    }
  }
  return [...cuts.values()].filter((cut) => {
    const done = shortestWith(stepEffects, cut);
    return done !== undefined && !isWhole(stepEffects, done, cut);
  });
}

/**
 * Whether a subset of a step's messages respects fifo order: if a message was sent, so were all
 * earlier messages for the same queue that it can't overtake.
 */
function isInOrder(
  model: Model,
  from: string,
  stepEffects: readonly StepEffect[],
  sent: readonly number[],
): boolean {
  const missed: Envelope[] = [];
  return stepEffects.every((effect) => {
    if (effect.kind === 'write' || effect.message === 0) return true;
    const message = { ...effect.emission.event, from } as Envelope;
    const ahead = missed.filter((earlier) => shareQueue(model, earlier, message));
    if (!sent.includes(effect.message)) missed.push(message);
    return !sent.includes(effect.message) || overtakesAll(model, message, ahead);
  });
}

/** The shortest prefix of a step that contains the given messages, writes and observations. */
function shortestWith(
  stepEffects: readonly StepEffect[],
  { sent, writes, heard }: Omit<CutStep, 'action'>,
): readonly StepEffect[] | undefined {
  for (let length = 0; length <= stepEffects.length; length += 1) {
    const done = stepEffects.slice(0, length);
    const emitted = messagesIn(done);
    const areSent = sent.every((message) => emitted.includes(message));
    const isHeard = heard === undefined || heardIn(done).join() === heard.join();
    if (writesIn(done) === writes && areSent && isHeard) return done;
  }
  return undefined;
}

/** Whether the interrupted step is in fact complete. Such a crash counts as one after the step. */
function isWhole(
  stepEffects: readonly StepEffect[],
  done: readonly StepEffect[],
  { sent }: StepCut,
): boolean {
  const missing = stepEffects.slice(done.length);
  return (
    sent.length === messagesIn(stepEffects).length &&
    writesIn(missing) === 0 &&
    heardIn(missing).length === 0
  );
}

function writesIn(stepEffects: readonly StepEffect[]): number {
  return stepEffects.filter(({ kind }) => kind === 'write').length;
}

/** The types of the observations that monitors handle. */
function heardIn(stepEffects: readonly StepEffect[]): readonly string[] {
  return stepEffects.flatMap((effect) =>
    effect.kind === 'emission' && effect.isHeard ? [effect.emission.event.type] : [],
  );
}

function messagesIn(stepEffects: readonly StepEffect[]): readonly number[] {
  return stepEffects.flatMap((effect) =>
    effect.kind === 'emission' && effect.message > 0 ? [effect.message] : [],
  );
}

function effectsOf(
  { monitors }: Model,
  { process, step, durable: before }: StartedStep,
): readonly StepEffect[] {
  const { durable } = process.declaration;
  const textOf = (context: Context) =>
    diskText(
      context === emptyDisk && durable.length > 0 ? emptyDisk : durablePart(context, durable),
    );
  let written: Context | undefined = before;
  let messages = 0;
  const writing = (context: Context): StepEffect[] => {
    if (written !== undefined && textOf(context) === textOf(written)) return [];
    written = context;
    return [{ kind: 'write', written }];
  };
  const last = step.next.snapshot.context as Context;
  const isAtomic = commitsFirst(process.declaration);
  if (isAtomic && writesTimer(process.declaration, step)) written = undefined;
  const first = isAtomic ? writing(last) : [];
  const emitting = step.emissions.flatMap((emission): StepEffect[] => {
    const isMessage = 'to' in emission.event;
    if (isMessage) messages += 1;
    const message = isMessage ? messages : 0;
    const { type } = emission.event;
    const isHeard = !isMessage && monitors.some(({ chart }) => hears(chart, type));
    return [
      ...writing(isAtomic ? last : emission.context),
      { kind: 'emission', emission, message, isHeard },
    ];
  });
  return [...first, ...emitting, ...writing(last)];
}
