import { FaultlineError } from '../../base/errors.ts';
import { FairnessJudge, type FairClasses } from '../explore/liveness/fairness.ts';
import type { Model } from '../../protocol/model.ts';
import type { ProcessDeclaration } from '../../protocol/process-declarations.ts';
import { didYouMean } from '../../protocol/nearest.ts';
import { canonical } from '../../protocol/plain-data.ts';
import {
  isFairKind,
  weak,
  withFairRepairs,
  type ActionClass,
  type Fairness,
} from '../../protocol/fairness.ts';
import { hasActors, matchesType } from '../statechart/chart.ts';
import { timerNamesIn, timersCalled } from '../statechart/names.ts';
import {
  eventText,
  fullLabelOf,
  isTimerCalled,
  stimulusText,
  type Action,
} from '../system/action.ts';
import { eventsIn, requireKnownName } from '../system/declared-names.ts';
import type { System } from '../system/system.ts';
import { stopsTime } from './time.ts';
import { jsonKey } from '../system/steps.ts';

type StimulusClass = Extract<ActionClass, { readonly kind: 'stimulus' }>;

/** A fairness assumption about one process, or about the whole system. */
export interface ProcessFairness {
  readonly kind: Fairness['kind'];
  readonly of: ActionClass & { readonly process?: string };
}

/**
 * Splits the fairness assumptions of a property by process, and adds an assumption for healing if
 * partitions must heal, and for ready-made servers that recover.
 *
 * @throws FaultlineError `FL303` for a process that the model doesn't have, or a message or event
 * that no chart receives.
 */
export function fairnessByProcess(
  model: Model,
  fairness: readonly Fairness[],
): readonly ProcessFairness[] {
  const ids = model.processes.map(({ id }) => id);
  const repairs = model.faults.partition?.mustHeal === true ? (['heal'] as const) : [];
  const all = withFairRepairs(fairness, repairs);
  const declared = all.flatMap(({ kind, of }): readonly ProcessFairness[] => {
    // Ticks are strongly fair, because a real clock doesn't allow endless pauses or crashes within
    // one instant.
    if (of.kind === 'tick') return model.time.timeouts === 'timed' ? [{ kind: 'strong', of }] : [];
    if (of.kind === 'heal') return model.faults.partition === undefined ? [] : [{ kind, of }];
    const { process } = of;
    requireProcess(ids, process);
    if (of.kind === 'deliver') {
      requireProcess(ids, of.from);
      requireReceived(model, 'message', of.message);
    }
    if (of.kind === 'stimulus') {
      requireReceived(model, 'event', of.event);
      // The events of a `stimuli` function are known only after a search: see `requireFoundFields`.
      if (model.processes.every(({ chooseStimuli }) => chooseStimuli === undefined)) {
        requireFields(
          model.processes.flatMap(({ stimuli }) => stimuli),
          of,
        );
      }
    }
    if (of.kind === 'timeout' && of.timer !== undefined) {
      requireKnownName(model, {
        name: of.timer,
        use: 'A fairness assumption names the timer',
        code: 'FL303',
        namesIn: timerNamesIn,
        isMeant: isTimerCalled,
      });
    }
    const able = process === undefined ? ids.filter((id) => mayAct(model, of, id)) : [process];
    return able.flatMap((id): readonly ProcessFairness[] => {
      if (of.kind !== 'timeout' || of.timer === undefined)
        return [{ kind, of: { ...of, process: id } }];
      const { chart } = model.processes[ids.indexOf(id)]!;
      return timersCalled(chart, of.timer).map((timer) => ({
        kind,
        of: { ...of, process: id, timer },
      }));
    });
  });
  return [...declared, ...fairRecoveries(model, fairness)];
}

/**
 * A ready-made server eventually ends a lag or a failover. The user hasn't written these steps, and
 * can't know them.
 */
function fairRecoveries(model: Model, fairness: readonly Fairness[]): readonly ProcessFairness[] {
  if (fairness.length === 0) return [];
  const isMissing = (kind: ActionClass['kind']) =>
    !fairness.some(({ of }) => of.kind === kind && Object.keys(of).length === 1);
  return model.processes.flatMap(({ id: process, server, actors }) => [
    ...(server && actors && isMissing('answer') ? [weak({ kind: 'answer', process })] : []),
    ...(isMissing('timeout') ? (server?.recoveryTimers ?? []) : []).map((timer) =>
      weak({ kind: 'timeout', process, timer }),
    ),
  ]);
}

function requireProcess(ids: readonly string[], process: string | undefined): void {
  if (process === undefined || ids.includes(process)) return;
  throw new FaultlineError(
    'FL303',
    `A fairness assumption names the process "${process}", which the model does not have.`,
    `use ${ids.join(', ')}.`,
  );
}

/**
 * Requires that a chart has a transition for a message or an event, or receives it as a stimulus.
 */
function requireReceived(model: Model, what: 'message' | 'event', type: string | undefined): void {
  if (type === undefined) return;
  if (model.processes.some(({ stimuli }) => stimuli.some((stimulus) => stimulus.type === type)))
    return;
  requireKnownName(model, {
    name: type,
    use: `A fairness assumption names the ${what}`,
    code: 'FL303',
    namesIn: eventsIn,
    isMeant: matchesType,
  });
}

/**
 * Checks the fields that a fairness assumption lists in `each` against the stimuli that a complete
 * search has found.
 *
 * @throws FaultlineError `FL303` for a field that no stimulus has.
 */
export function requireFoundFields(
  { stateSlots }: System,
  fairness: readonly ProcessFairness[],
): void {
  const found = stateSlots.processes.flatMap(({ stimuli }) => stimuli.map(({ event }) => event));
  for (const { of } of fairness) if (of.kind === 'stimulus') requireFields(found, of);
}

/**
 * Requires that the stimuli of an assumption have the fields that `each` names, if there are any
 * such stimuli.
 */
function requireFields(
  stimuli: ProcessDeclaration['stimuli'],
  { event, each }: StimulusClass,
): void {
  if (typeof each !== 'object') return;
  const meant = stimuli.filter(({ type }) => isMeant(event, type));
  const known = [...new Set(meant.flatMap((stimulus) => Object.keys(stimulus)))];
  const unknown = each.find((field) => !known.includes(field));
  if (unknown === undefined || meant.length === 0) return;
  const fields = known.filter((field) => field !== 'type');
  throw new FaultlineError(
    'FL303',
    `A fairness assumption names the field "${unknown}" in "each", but no stimulus${event === undefined ? '' : ` "${event}"`} has this field.`,
    didYouMean(
      unknown,
      fields,
      fields.length === 0 ? 'write each: true.' : `use ${fields.join(', ')}.`,
    ),
  );
}

/** Whether a process can ever take actions of this class. */
function mayAct(model: Model, { kind }: ActionClass, id: string): boolean {
  const process = model.processes.find((one) => one.id === id);
  if (kind === 'stimulus')
    return process?.stimuli.length !== 0 || process.chooseStimuli !== undefined;
  if (kind === 'answer') return process !== undefined && hasActors(process.chart);
  if (kind === 'resume') return model.faults.pause !== undefined;
  return kind !== 'restart' || model.faults.crash?.restart === true;
}

type ActionRole = ReturnType<System['roleOf']>;

/**
 * Whether a fairness assumption applies to an action. It only applies to one of a role's `failures`
 * if that is a stimulus and the assumption names its event.
 */
function isAssumedFair(action: Action, role: ActionRole, one: ProcessFairness): boolean {
  if (!isOfClass(action, one)) return false;
  return (
    role !== 'fault' ||
    action.kind === 'tick' ||
    (one.of.kind === 'stimulus' && one.of.event !== undefined)
  );
}

/**
 * The fairness classes of an action, each with the data that distinguishes it from similar classes.
 * Two assumptions about the same message give the same key.
 *
 * @param timer - The id of the timer that fires, if one does.
 */
export function fairClassesOf(
  fairness: readonly ProcessFairness[],
  action: Action,
  role: ActionRole,
  timer: string | undefined,
): readonly { readonly key: string; readonly isStrong: boolean; readonly data: unknown }[] {
  return fairness.flatMap((one, at) => {
    if (!isAssumedFair(action, role, one)) return [];
    const data = action.kind === 'deliver' ? action.message : choiceOf(action, one);
    return {
      key: `${one.kind} ${classKey(action, data, timer) || at}`,
      isStrong: one.kind === 'strong',
      data,
    };
  });
}

/** The fields of a stimulus that an assumption names with `each`. */
function choiceOf(action: Action, { of }: ProcessFairness): unknown {
  if (action.kind !== 'stimulus' || of.kind !== 'stimulus' || !of.each) return undefined;
  return of.each === true ? action.event : of.each.map((field) => [field, action.event[field]]);
}

/** Whether an action is of the class that a fairness assumption is about. */
function isOfClass(action: Action, { of }: ProcessFairness): boolean {
  if (!('process' in action)) return action.kind === of.kind;
  if (action.process !== of.process) return false;
  switch (of.kind) {
    case 'deliver':
      return (
        action.kind === 'deliver' &&
        isMeant(of.from, action.from) &&
        isMeant(of.message, action.message.type)
      );
    case 'timeout':
      return (
        action.kind === 'timeout' &&
        (of.timer === undefined || isTimerCalled(action.timer, of.timer))
      );
    case 'stimulus':
      return action.kind === 'stimulus' && isMeant(of.event, action.event.type);
    case 'answer':
      // A callback may never send anything.
      return (
        action.kind === 'answer' && action.outcome !== 'sends' && isMeant(of.actor, action.actor)
      );
    case 'restart':
    case 'resume':
    case 'heal':
    case 'tick':
      return action.kind === of.kind;
  }
}

/**
 * Whether a name matches the one in a fairness assumption. An assumption without a name matches
 * all.
 */
function isMeant(given: string | undefined, name: string): boolean {
  return given === undefined || given === name;
}

/**
 * Identifies the class of an action within one assumption. Each message is a class of its own, by
 * sender, receiver and content, and so is each timer, each actor that answers, and with `each`,
 * each choice of a stimulus. All other actions form one class.
 */
function classKey(action: Action, data: unknown, timer: string | undefined): string {
  const { kind } = action;
  if (kind === 'stimulus' && data !== undefined)
    return JSON.stringify([
      kind,
      action.process,
      action.event.type,
      canonical(data, 'a stimulus', 'any'),
    ]);
  if (kind === 'timeout') return JSON.stringify([kind, action.process, timer]);
  if (kind === 'answer') return JSON.stringify([kind, action.process, action.actor]);
  if (kind !== 'deliver') return '';
  return JSON.stringify([kind, action.from, action.process, jsonKey(action.message)]);
}

/**
 * Numbers the fairness classes of a system's actions, in the order in which they are first needed.
 */
export class ActionClasses implements FairClasses {
  readonly isStrong: boolean[] = [];
  readonly #system: ActionNumbers;
  readonly #fairness: readonly ProcessFairness[];
  readonly #numbers = new Map<string, number>();
  readonly #classes: (readonly number[])[] = [];
  readonly #served: (readonly number[])[] = [];

  constructor(system: ActionNumbers, fairness: readonly ProcessFairness[]) {
    this.#system = system;
    this.#fairness = fairness;
  }

  of(id: number): readonly number[] {
    return (this.#classes[id] ??= this.ofVariant(id, this.#system.timelessAction(id)));
  }

  served(id: number): readonly number[] {
    return (this.#served[id] ??= [
      ...this.of(id),
      ...this.#system
        .restartedBy(id)
        .flatMap((timeout) => this.of(timeout))
        .filter((one) => this.isStrong[one] === false),
    ]);
  }

  /** The fairness classes of the action `id`, computed as if its content were that of `action`. */
  ofVariant(id: number, action: Action): readonly number[] {
    const system = this.#system;
    const classes = fairClassesOf(
      this.#fairness,
      action,
      system.roleOf(id),
      system.timerOf(id),
    ).map(({ key, isStrong }) =>
      this.#numbers.getOrInsertComputed(key, () => this.isStrong.push(isStrong) - 1),
    );
    return [...new Set(classes)];
  }
}

/** The actions of a system, by number. */
type ActionNumbers = Pick<
  System,
  'action' | 'timelessAction' | 'restartedBy' | 'roleOf' | 'timerOf'
>;

/** Describes a fairness assumption: `deliveries of vote to coordinator`. */
function classText(of: ProcessFairness['of']): string {
  switch (of.kind) {
    case 'deliver': {
      const what = of.message === undefined ? 'deliveries' : `deliveries of ${of.message}`;
      return `${what}${of.from === undefined ? '' : ` from ${of.from}`} to ${of.process}`;
    }
    case 'timeout':
      return `${of.timer === undefined ? 'timeouts' : `the timeout ${of.timer}`} at ${of.process}`;
    case 'stimulus': {
      const what = of.event === undefined ? 'stimuli' : `the stimulus ${of.event}`;
      return `${of.each ? 'each choice of ' : ''}${what} at ${of.process}`;
    }
    case 'answer':
      return `answers of ${of.actor ?? 'actors'} at ${of.process}`;
    case 'restart':
      return `restarts of ${of.process}`;
    case 'resume':
      return `resumptions of ${of.process}`;
    case 'heal':
      return 'the healing of the network';
    case 'tick':
      return 'the passing of time';
  }
}

/**
 * Describes one action in the style of {@link classText}: `deliveries of vote(ballot=1) from
 * participant1 to coordinator`.
 */
export function fairActionText(action: Action): string {
  switch (action.kind) {
    case 'deliver': {
      const { kind, process, from, message } = action;
      return classText({ kind, process, from, message: eventText(message) });
    }
    case 'stimulus':
      return classText({ ...action, event: stimulusText(action.event) });
    case 'timeout':
    case 'answer':
      return classText(action);
    case 'restart':
    case 'resume':
      return classText({ kind: action.kind, process: action.process });
    default:
      return classText({ kind: action.kind === 'heal' ? 'heal' : 'tick' });
  }
}

/** The verdict on a cycle: it is fair, or it postpones actions forever. */
export type FairnessJudgement =
  /** The cycle is unfair. `to` describes the classes of actions that it postpones. */
  | { readonly kind: 'unfair'; readonly to: readonly string[] }
  /** The cycle is fair, so it is a counterexample. `because` says why, in short phrases. */
  | { readonly kind: 'violated'; readonly because: readonly string[] };

/** The cycle of a behavior, by the numbers of its actions. */
export interface CycleActions {
  /** For each state, the enabled actions, including those that change nothing. */
  readonly enabled: readonly (readonly number[])[];
  /** The actions that the cycle takes. Empty if the behavior stays in a single state. */
  readonly taken: readonly number[];
  /** The enabled actions that would change one of the cycle's states. */
  readonly changing: readonly number[];
  /** Whether time can pass in one of the cycle's states without changing it: see `idleTest`. */
  readonly hasIdleState: boolean;
}

/**
 * Explains why a cycle is fair, with one phrase for each relevant assumption, or what makes it
 * unfair. It looks only at the cycle, not at the search. The last phrase lists the actions that are
 * always enabled but not assumed to be fair.
 */
export function judgeCycle(
  system: ActionNumbers,
  fairness: readonly ProcessFairness[],
  cycle: CycleActions,
): FairnessJudgement {
  if (cycle.enabled.every((there) => there.length === 0)) {
    return { kind: 'violated', because: ['nothing is enabled there'] };
  }
  const reasons = fairness.flatMap((one) => reasonsFor(system, one, cycle));
  const textsOf = (reason: Reason) =>
    reasons.filter((each) => each.reason === reason).map(({ text }) => text);
  const postponed = textsOf('postponed');
  if (postponed.length > 0) return { kind: 'unfair', to: [...new Set(postponed)] };
  const told = (['taken', 'restarted', 'idle', 'paused', 'never'] as const).flatMap((reason) => {
    const texts = textsOf(reason);
    if (texts.length === 0) return [];
    if (reason === 'never' && texts.length > listedMax) {
      const other = texts.length < reasons.length ? ' other' : '';
      return [`no${other} fair action is enabled anywhere in the cycle`];
    }
    return [`${reasonTexts[reason]}: ${texts.join(', ')}`];
  });
  const because = fairness.length === 0 ? ['no fairness is declared'] : told;
  return { kind: 'violated', because: [...because, ...notAssumed(system, fairness, cycle)] };
}

/** The maximum number of classes or actions that are listed one by one. */
const listedMax = 6;

type Reason = 'taken' | 'restarted' | 'idle' | 'paused' | 'never' | 'postponed';

const reasonTexts: Readonly<Record<Exclude<Reason, 'postponed'>, string>> = {
  taken: 'taken in the cycle',
  restarted: 'started anew in the cycle',
  idle: 'possible in the cycle without any change',
  paused: 'not enabled somewhere in the cycle',
  never: 'not enabled anywhere in the cycle',
};

interface Told {
  readonly reason: Reason;
  readonly text: string;
}

/**
 * Explains why a cycle satisfies or breaks one fairness assumption. Gives a single reason if it
 * applies to all classes of the assumption, and otherwise one for each class.
 */
function reasonsFor(
  system: ActionNumbers,
  one: ProcessFairness,
  { enabled, taken, hasIdleState }: CycleActions,
): readonly Told[] {
  const whole = (reason: Reason) => ({ reason, text: classText(one.of) });
  if (one.of.kind === 'tick') {
    const steps = taken.map((id) => system.action(id));
    if (stopsTime(steps, hasIdleState)) return [whole('postponed')];
    const isTick = (id: number) => system.action(id).kind === 'tick';
    // In a state that time doesn't change, the only enabled ticks are those in which a clock
    // drifts.
    const lacksTick = taken.length > 0 ? !taken.some(isTick) : enabled.flat().some(isTick);
    if (hasIdleState && lacksTick) return [whole('idle')];
  }
  const classes = new ActionClasses(system, [one]);
  const judge = new FairnessJudge(classes);
  for (const actions of enabled) judge.addState(actions);
  for (const id of taken) judge.addStep(id);
  const reasonOf = (each: number): Reason => {
    if (judge.isPostponed(each)) return 'postponed';
    if (taken.some((id) => classes.of(id).includes(each))) return 'taken';
    return taken.some((id) => classes.served(id).includes(each)) ? 'restarted' : 'paused';
  };
  const actions = new Map(enabled.flat().flatMap((id) => classes.of(id).map((each) => [each, id])));
  const told = [...actions].map(([each, id]) => ({
    reason: reasonOf(each),
    text: fairActionText(system.timelessAction(id)),
  }));
  const [first] = told;
  if (first === undefined) return [whole('never')];
  if (told.every(({ reason }) => reason === first.reason)) return [whole(first.reason)];
  return [whole('taken'), ...told.filter(({ reason }) => reason !== 'taken')];
}

/**
 * The actions that a cycle always enables and never takes, and that have no fairness assumption.
 * This includes a variant of a stimulus that would change the state, if the cycle is fair only
 * because it takes another variant.
 */
function notAssumed(
  system: ActionNumbers,
  fairness: readonly ProcessFairness[],
  { enabled, taken, changing }: CycleActions,
): readonly string[] {
  const byLabel = (ids: readonly number[]) =>
    new Map(ids.map((id) => [fullLabelOf(system.timelessAction(id)), id]));
  const [first = new Map<string, number>(), ...others] = enabled.map(byLabel);
  const isTaken = byLabel(taken);
  const isChanging = byLabel(changing);
  const isAssumed = (id: number) =>
    fairness.some((one) => isAssumedFair(system.action(id), system.roleOf(id), one));
  const always = [...first]
    .filter(([label]) => !isTaken.has(label) && others.every((there) => there.has(label)))
    .map(([label, id]) => ({ label, id, action: system.timelessAction(id) }));
  const choices = always.flatMap(({ label, id, action }) =>
    action.kind === 'stimulus' && isAssumed(id) && isChanging.has(label) ? action : [],
  );
  const unfair = always.flatMap(({ id, action }) =>
    isFairKind(action.kind) && !isAssumed(id) ? action : [],
  );
  const texts = [...choices, ...unfair].map(fairActionText);
  if (texts.length === 0) return [];
  const more = texts.length - listedMax;
  const listed = [...texts.slice(0, listedMax), ...(more > 0 ? [`${more} more`] : [])].join(', ');
  const fixes = [...new Set(choices.map(({ event }) => event.type))].map(
    (type) => `weak({ kind: 'stimulus', event: '${type}', each: true })`,
  );
  const fix = fixes.length === 0 ? '' : `. To assume each choice, add ${fixes.join(', ')}`;
  return [`always enabled, but not assumed to be fair: ${listed}${fix}`];
}
