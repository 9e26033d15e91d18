import { standInName } from '../../engine/system/session-lives.ts';
import { publicStart, publicStep } from '../../engine/reference/public-step.ts';
import type {
  ReferenceModel,
  ReferenceProcess,
  SymbolRules,
} from '../../engine/reference/reference-state.ts';
import { mayFail } from '../../engine/reference/reference-failures.ts';
import { withActorData } from '../../engine/statechart/actor-step.ts';
import { greatestCommonDivisor } from '../../engine/statechart/chart.ts';
import type { LocalState, Timer } from '../../engine/statechart/local-state.ts';
import type { LocalStep } from '../../engine/statechart/local-step.ts';
import type { Trigger } from '../../engine/statechart/trigger.ts';
import { withTick } from '../../engine/system/time/tick-length.ts';
import { memoize } from '../../base/maps.ts';
import { startTime } from '../../protocol/clock-time.ts';
import type { Model, MonitorDeclaration } from '../../protocol/model.ts';
import type { ProcessDeclaration } from '../../protocol/process-declarations.ts';
import { canonical } from '../../protocol/plain-data.ts';
import { isCollection, membersOf, objectsIn } from '../../protocol/values/object-kinds.ts';
import type { Envelope } from '../../protocol/role.ts';
import { withSender } from '../../protocol/send.ts';
import { requireRequest, serverTraits } from '../../protocol/server.ts';
import { literalText } from '../../protocol/shape.ts';
import { atTime } from '../../protocol/without-clock.ts';
import { Cases } from './cases.ts';
import { Instrumenter } from './code/instrumenter.ts';
import { instrumentedModel } from './code/instrumented-model.ts';
import { Fields } from './counter-fields.ts';
import { movedToFitGuesses } from './guessed-comparisons.ts';
import { Histories } from './server-histories.ts';
import { symbolicDelay, orderedText } from './templates.ts';
import { isSymbol, symbolsIn, Terms } from './terms.ts';
import { pointNear } from './zone.ts';
import { withoutDrift } from './scope.ts';
import { ZoneClocks } from './clocks.ts';

/**
 * Results on unknown times and counters are cross-checked with concrete sample values, which vary
 * by less than this. It is a prime, so that the samples differ from call to call.
 */
const sampleSpread = 1009;

type Owner = ProcessDeclaration | MonitorDeclaration;

/**
 * A local step of a chart, with the process or monitor that takes it and the local state before it.
 */
export interface OwnedStep {
  readonly owner: Owner;
  readonly from: LocalState | undefined;
  readonly step: LocalStep;
}

/**
 * Computes the steps of a model's charts on data with placeholders for unknown times and counters.
 * Each branch of a step's code is computed once.
 */
export class SymbolicSteps implements SymbolRules {
  readonly terms = new Terms();
  readonly instrumenter = new Instrumenter(this.terms);
  readonly fields: Fields;
  /**
   * The model as the zone search runs it. Its functions are rewritten to handle unknown times and
   * counters, and its tick is one millisecond. It has no drift, because `waits` accounts for that.
   */
  readonly model: ReferenceModel;
  readonly declared: Model;
  readonly isTimed: boolean;
  readonly waits: ZoneClocks;
  readonly histories: Histories;
  /**
   * The greatest common divisor of the declared tick and all constant delays so far. Replays choose
   * their tick from it.
   */
  commonTick: number;
  /** The number of steps that XState has computed. */
  count = 0;
  /** Every local step that has been computed, with one entry for each branch of its code. */
  readonly known: OwnedStep[] = [];
  /**
   * While this is set, each local step of a process that {@link step} returns is also appended to
   * this list.
   */
  asked: OwnedStep[] | undefined;
  readonly #tableOf = memoize(
    (_: Owner) => new Map<number | string, Map<string, Cases<OwnedStep>>>(),
  );

  constructor(model: Model) {
    this.declared = model;
    this.fields = new Fields(model);
    this.isTimed = model.time.timeouts === 'timed';
    this.waits = new ZoneClocks(model, this.terms);
    this.histories = new Histories(model, this.instrumenter, this.fields);
    this.commonTick = model.time.tick ?? 1;
    this.model = {
      ...instrumentedModel(
        this.isTimed ? withTick(withoutDrift(model), 1) : model,
        this.instrumenter,
      ),
      symbols: this,
    };
    // Validating a request to a server builds an error text for each alternative that doesn't fit,
    // which would convert unknown times and counters to strings. Only a replay shows these texts,
    // so they stay empty here.
    this.instrumenter.replace(literalText, () => '');
    this.terms.onCounterTest = (test) => this.fields.noteTest(test);
  }

  step(owner: Owner, state: LocalState | undefined, trigger: Trigger): LocalStep {
    const from = trigger.kind === 'start' ? undefined : state!;
    const table = this.#tableOf(owner).getOrInsertComputed(
      from?.form ?? `start ${this.instrumenter.clock.aheadMs}`,
      () => new Map<string, Cases<OwnedStep>>(),
    );
    const cases = table.getOrInsertComputed(
      this.#keyOf(trigger),
      () =>
        new Cases(this.terms.decider, () => {
          this.known.push({ owner, from, step: this.#compute(owner, from, trigger) });
          return this.known.at(-1)!;
        }),
    );
    const taken = cases.value();
    if ('role' in owner) this.asked?.push(taken);
    return taken.step;
  }

  /**
   * The cache key for the cause of a step, such as an event or a timer. The `input` with which a
   * chart starts may hold functions and instances, so its fields are compared by identity, and only
   * its durable data by value.
   */
  #keyOf(trigger: Trigger): string {
    // Two errors that an actor answers with may differ only in their `message`. `orderedText`
    // leaves that property out, so the key also includes the result of `canonical`.
    if (trigger.kind === 'answer')
      return orderedText([trigger, canonical(trigger, 'an answer', 'any')]);
    if (trigger.kind !== 'start')
      return trigger.kind === 'timer' ? ` ${trigger.id}` : orderedText(trigger);
    const { input } = trigger;
    const numberOf = (part: unknown) =>
      this.#inputParts.getOrInsertComputed(part, () => this.#inputParts.size);
    if (!Object.hasOwn(input ?? {}, 'recovered')) return String(numberOf(input));
    return orderedText(
      Object.entries<unknown>(input as never).map(([key, part]) => [
        key,
        key === 'recovered' ? part : numberOf(part),
      ]),
    );
  }

  readonly #inputParts = new Map<unknown, number>();

  #compute(owner: Owner, from: LocalState | undefined, trigger: Trigger): LocalStep {
    const { terms, instrumenter } = this;
    const hasClock = this.isTimed && 'role' in owner;
    instrumenter.clock.isOn = hasClock;
    instrumenter.clock.symbol = this.waits.clockOf(owner.id).symbol;
    let step;
    try {
      step = this.#take(owner, from, trigger);
    } finally {
      instrumenter.clock.isOn = false;
    }
    for (const { event } of step.emissions)
      this.#requireValid(withSender(event, owner.id) as Envelope);
    terms.site = { text: `a step of ${owner.id}` };
    if (step.next.actors !== undefined && !('role' in owner)) terms.giveUp('starts an actor');
    if (
      hasClock &&
      step.next.timers.some(
        (timer) => isSymbol(timer.delay) && mayFail({ declaration: owner }, timer),
      )
    )
      terms.giveUp('computes the length of a session from a time');
    const timers = step.next.timers.map((timer, at) =>
      step.timersBefore[at] === undefined ? this.#started(timer) : timer,
    );
    this.confirm(resultOf(step), from && dataOf(from), (fill) => {
      const state = from && withActorData(owner, from, { data: fill, timer: fill });
      return resultOf(
        atTime(hasClock ? fill(instrumenter.time) : undefined, () =>
          this.#take(owner, state, fill(trigger)),
        ),
      );
    });
    return { ...step, next: { ...step.next, timers } };
  }

  #take(owner: Owner, from: LocalState | undefined, trigger: Trigger): LocalStep {
    const runner = 'role' in owner ? owner : undefined;
    this.count += 1;
    return trigger.kind === 'start'
      ? publicStart(owner.chart, trigger.input, runner)
      : publicStep(owner.chart, from!, trigger, runner);
  }

  #requireValid(event: Envelope): void {
    const { model, instrumenter } = this;
    if (!Object.hasOwn(event, 'to') || event.to === standInName) return;
    if (!model.processes.some(({ id }) => id === event.to)) {
      if (symbolsIn(event.to).length > 0)
        this.terms.refuse('leads to the name of a process with', event.to);
      throw new Error(`There is no process "${event.to}".`);
    }
    if (serverTraits(model, event.to) === undefined) return;
    if (symbolsIn(event).length === 0) requireRequest(model, event);
    else instrumenter.call(requireRequest, undefined, [model, event]);
  }

  /**
   * Checks the delay of a timer that a step has started. A computed delay, such as
   * `until - Date.now()`, splits the step into a case with the delay 0 and a case with a positive
   * delay.
   */
  #started(timer: Timer): Timer {
    const { terms, isTimed } = this;
    const { delay } = timer;
    if (isTimed && !Number.isInteger(delay)) terms.giveUp('waits for a fraction of a millisecond');
    if (!isSymbol(delay)) {
      if (isTimed) this.commonTick = greatestCommonDivisor(this.commonTick, delay);
      return timer;
    }
    const { plus, minus, format } = terms.termOf(delay);
    if (format ?? plus.rounds) terms.refuse('computes a delay from the seconds of', delay);
    if (isTimed && (plus.kind !== 'time' || minus.symbol !== this.instrumenter.clock.symbol))
      terms.refuse('computes a delay from', delay);
    if (!terms.isAtMost(0, delay)) throw new Error('A delay is negative.');
    return terms.isAtMost(delay, 0) ? { ...timer, delay: 0 } : timer;
  }

  /**
   * Cross-checks a result that was computed with placeholders for unknown times and counters. It
   * runs the user's original code with concrete values that lead into the same branch, and aborts
   * the call if the results differ. This notices code that has used a placeholder as if it were an
   * ordinary number.
   *
   * @param read - The data that the code gets.
   */
  confirm(
    result: unknown,
    read: unknown,
    repeat: (fill: ReturnType<Terms['filling']>) => unknown,
  ): void {
    const { terms, instrumenter } = this;
    const { zone, variables, counts } = terms.decider;
    const wishes = variables.map(
      ({ kind }, at) =>
        (kind === 'time' ? startTime : 0) + ((at * at * counts.calls) % sampleSpread),
    );
    const point = movedToFitGuesses(terms, pointNear(zone, wishes));
    if (point === undefined) return;
    const fill = terms.filling(variables, point);
    // A widened zone may allow values with which two members of a Set are equal. No real run has
    // such values, so the cross-check is skipped.
    if (
      [...objectsIn(read)].some(
        (one) => isCollection(one) && membersOf(fill(one)).length < membersOf(one).length,
      )
    )
      return;
    let isSame: boolean;
    instrumenter.isOff = true;
    try {
      isSame = orderedText(repeat(fill)) === orderedText(fill(result));
    } catch {
      isSame = false;
    }
    instrumenter.isOff = false;
    if (!isSame) terms.refuse('has code that zones cannot see, and that uses', read);
  }

  isNext(process: ReferenceProcess, id: string, failures: readonly string[]): boolean {
    const { terms, waits } = this;
    const { ticks, order, state, declaration } = process;
    const clock = waits.clockOf(declaration.id).symbol;
    if (failures.includes(id)) return isSymbol(ticks[id]) && terms.isAtMost(ticks[id]!, clock);
    const delayOf = (timer: string) => state.timers.find((one) => one.id === timer)!.delay;
    const earlier = state.timers.some((timer) => mayFail(process, timer))
      ? []
      : order.slice(0, order.indexOf(id));
    if (delayOf(id) !== symbolicDelay && earlier.some((other) => delayOf(other) === delayOf(id)))
      return false;
    const ends = order.flatMap((other) => (failures.includes(other) ? [] : ticks[other]!));
    return [clock, ...ends].every((end) => terms.isAtMost(ticks[id]!, end));
  }

  isOverdue({ declaration, ticks }: ReferenceProcess, id: string): boolean {
    return !this.terms.isAtMost(this.waits.clockOf(declaration.id).symbol, ticks[id]!);
  }

  isBeyond({ declaration }: ReferenceProcess, deadline: number, ticks: number): boolean {
    const { terms, waits } = this;
    if (!isSymbol(deadline)) return deadline > ticks;
    return !terms.isAtMost(deadline, terms.add(waits.clockOf(declaration.id).symbol, ticks));
  }

  isSameData(one: unknown, other: unknown): boolean {
    return this.instrumenter.operators.isSameData(one, other);
  }
}

/** The active states and the data of each actor of a process. */
function dataOf({ snapshot, actors }: LocalState): unknown {
  return (
    actors?.actors.map(({ machineSnapshot, data }): unknown => [machineSnapshot?.value, data]) ?? [
      snapshot.value,
      snapshot.context,
    ]
  );
}

function resultOf({ next, emissions, timersBefore, taken }: LocalStep): unknown {
  return [dataOf(next), next.timers, timersBefore, emissions.map(({ event }) => event), taken];
}
