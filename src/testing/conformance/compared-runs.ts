/**
 * Takes random runs in the charts and in an implementation side by side, and compares each step.
 */
import { FaultlineError } from '../../base/errors.ts';
import type { Model } from '../../protocol/model.ts';
import { isLiveness } from '../../protocol/property.ts';
import type { Envelope, ProcessId } from '../../protocol/role.ts';
import { nothingInside } from '../../engine/explore/stored-checks.ts';
import { fullLabelOf } from '../../engine/system/action.ts';
import { SpecError, traceAlong, type Trace } from '../../engine/verdict/trace.ts';
import type { VisitedParts } from '../../traces/logs/coverage-record.ts';
import { messagesIn, trafficKey } from '../../traces/simulation/traffic.ts';
import { plainPalette } from '../../report/text-layout.ts';
import { traceText } from '../../api/reports.ts';
import { ChosenRuns, type FoundInRun } from '../../searches/walks/chosen-runs.ts';
import type { ConformanceTest, ProcessFailure } from './conformance-test.ts';
import { describeUnseenCrash } from './driven-process.ts';
import { warnOfAnswers } from './implementation.ts';
import {
  dropLargeRefinements,
  StepEnumerator,
  type ProtocolRun,
  type RunStep,
} from '../../searches/walks/step-enumerator.ts';
import { shrinkRun } from '../../searches/walks/shrink-run.ts';
import { Swarm } from '../../searches/walks/swarm.ts';
import { describeCrash, expectedStepOf, findCause, type ExpectedStep } from './local-steps.ts';
import { ConformanceError, type RunsConformance } from './outcomes.ts';
import type { ProcessTable } from '../../engine/system/process-table.ts';
import type { LocalStep } from '../../engine/statechart/local-step.ts';

/** A run ends after this many steps in a row that change nothing. */
export const idleStepsMax = 20;
/** The cached local steps are discarded when there are more than this many, to limit memory. */
const localStepsMax = 200_000;

/** A random run in progress. */
export interface OpenRun extends ProtocolRun {
  readonly steps: RunStep[];
  readonly swarm: Swarm;
  /** The steps that are enabled in the run's last state. Undefined until they are computed. */
  enabled: readonly RunStep[] | undefined;
  /** The number of consecutive steps at the end of the run that changed nothing. */
  idleCount: number;
}

/** What one process is expected to do. */
interface Expectation {
  readonly process: ProcessTable;
  readonly expected: ExpectedStep;
  /** The chart's step. Undefined for a crash. */
  readonly step: LocalStep | undefined;
}

/** A run in whose last step an implementation differs from its chart. */
interface Difference {
  readonly run: ProtocolRun;
  readonly expectation: Expectation;
  readonly error: unknown;
}

interface TestSettings {
  readonly visited?: VisitedParts | undefined;
  readonly faultWeight: number;
  readonly skipsProperties?: boolean;
}

/** Takes runs in the charts and in the implementations. */
export class ConformanceRunner {
  /** The shortest run so far in which an implementation differs from its chart. */
  difference: Difference | undefined;
  violation: { readonly property: string; readonly trace: Trace } | undefined;
  /** The number of runs that have passed. */
  runCount = 0;
  readonly #test: ConformanceTest;
  readonly #model: Model;
  readonly #settings: TestSettings;
  /** The properties that no run has judged. */
  readonly #open: Set<string>;
  /** The processes under test that could have received a result from an invoked actor. */
  readonly #answered = new Set<ProcessId>();
  readonly #counts = { steps: 0, restarts: 0 };
  #chosen: ChosenRuns;
  #enumerator: StepEnumerator;

  constructor(test: ConformanceTest, model: Model, settings: TestSettings) {
    this.#test = test;
    this.#model = dropLargeRefinements(model);
    this.#open = new Set(
      Object.entries(model.properties).flatMap(([name, property]) =>
        isLiveness(property) || !(name in this.#model.properties) ? name : [],
      ),
    );
    this.#settings = settings;
    [this.#chosen, this.#enumerator] = this.#compile();
    for (const process of model.processes.filter(test.isTested)) test.drive(process);
  }

  #compile(): [ChosenRuns, StepEnumerator] {
    const { faultWeight } = this.#settings;
    const chosen = new ChosenRuns(this.#model, { stepsMax: Infinity, faultWeight });
    return [chosen, new StepEnumerator(chosen.system, this.#test.role)];
  }

  /**
   * Takes one run, and evaluates the properties along it.
   *
   * @throws If the run fails. `difference` or `violation` then has the details, unless the spec
   *   itself has an error.
   */
  async run(seed: number, takeSteps: (run: OpenRun) => Promise<void>): Promise<void> {
    if (this.#chosen.system.localSteps > localStepsMax)
      [this.#chosen, this.#enumerator] = this.#compile();
    const { starts } = this.#enumerator;
    const inside = [...starts.keys()].filter((index) => this.#enumerator.isInside(starts[index]!));
    if (inside.length === 0) throw nothingInside();
    const run: OpenRun = {
      initial: inside[seed % inside.length]!,
      steps: [],
      swarm: new Swarm(seed, this.#settings.faultWeight),
      enabled: undefined,
      idleCount: 0,
    };
    await this.#whileStarted(run, () => takeSteps(run));
    for (const id of this.#enumerator.answered) this.#answered.add(id);
    const found = this.#settings.skipsProperties ? undefined : this.#evaluate(run);
    if (found !== undefined) {
      this.violation = {
        property: found.property,
        trace: this.#chosen.traceTo(found, () => this.#test.isLate),
      };
      throw new Error(`The run violates ${found.property}.`);
    }
    this.runCount += 1;
  }

  /**
   * Takes one enabled step in the charts and the implementation. The random number `order` selects
   * the step.
   */
  async advance(run: OpenRun, order: number): Promise<void> {
    if (this.#test.isLate) await this.#test.yield();
    const step = this.#choose(run, order);
    if (step === undefined) {
      run.idleCount = idleStepsMax;
      return;
    }
    run.steps.push(step);
    this.#test.noteAction(step.action);
    run.idleCount = step.id === undefined ? run.idleCount + 1 : 0;
    if (step.id !== undefined) run.enabled = undefined;
    await this.#compare(run, expectStep(this.#enumerator, step));
  }

  #choose(run: OpenRun, order: number): RunStep | undefined {
    const enumerator = this.#enumerator;
    try {
      run.enabled ??= enumerator.listFrom(
        run.steps.at(-1)?.slots ?? enumerator.starts[run.initial]!,
      );
      return run.swarm.choose(run.enabled, order, ({ slots }) => enumerator.isInside(slots));
    } catch (error) {
      if (!(error instanceof FaultlineError)) throw error;
      const steps = run.steps.filter(({ id }) => id !== undefined);
      throw new SpecError(error, this.#trace({ initial: run.initial, steps }));
    }
  }

  async #whileStarted(run: ProtocolRun, work: () => Promise<void>): Promise<void> {
    const test = this.#test;
    const { initial } = run;
    await test.yield();
    try {
      for (const start of expectStart(this.#enumerator, this.#enumerator.starts[initial]!)) {
        await this.#compare({ initial, steps: [] }, start);
      }
      await work();
      for (const process of this.#chosen.system.stateSlots.processes.filter(
        this.#enumerator.isTested,
      )) {
        const expected = describeUnseenCrash(process.declaration.id);
        await this.#take(run, { process, step: undefined, expected });
      }
    } finally {
      for (const driven of test.driven) await driven.stop();
    }
  }

  /** Takes the last step of a run in the implementation. */
  async #compare(run: ProtocolRun, expectation: Expectation | undefined): Promise<void> {
    if (expectation === undefined) return;
    const { process, expected, step } = expectation;
    if (step !== undefined) {
      this.#test.noteStep(process.declaration, step);
      this.#settings.visited?.add(process.declaration, step);
    }
    if (run.steps.length > 0) {
      this.#counts.steps += 1;
      if (expected.cause.kind === 'start') this.#counts.restarts += 1;
    }
    await this.#take(run, expectation);
  }

  async #take(run: ProtocolRun, expectation: Expectation): Promise<void> {
    try {
      await this.#test.drive(expectation.process.declaration).take(expectation.expected);
    } catch (error) {
      this.difference = { run, expectation, error };
      throw error;
    }
  }

  /**
   * Finds the first property violation along a run. Properties are evaluated on the charts, since
   * the implementations have behaved the same.
   */
  #evaluate({ initial, steps }: ProtocolRun): FoundInRun | undefined {
    const ids = steps.flatMap(({ id }) => id ?? []).values();
    const chosen = this.#chosen;
    const found = chosen.walk((actions) => {
      if (actions[0] === -1) return initial;
      const { value: id } = ids.next();
      if (id === undefined) return undefined;
      const at = actions.indexOf(id);
      if (at >= 0) return at;
      // Otherwise, the rest of the run would pass without being evaluated.
      throw new FaultlineError(
        'FL901',
        'A step of a run cannot be taken again.',
        'please report this.',
      );
    });
    for (const name of chosen.judged) this.#open.delete(name);
    return found ?? chosen.sideEffect;
  }

  /**
   * Shrinks the run in `difference`.
   * @returns Whether the shrunk run fails again when it is repeated.
   */
  async shrink(): Promise<boolean> {
    const attempt = async (run: ProtocolRun) => {
      const best = this.difference!;
      // Try twice: a failed `look` may leave state behind, such as uncollected messages, which
      // fails the next start.
      for (let tries = 2; tries > 0; tries -= 1) {
        await this.#repeat(run);
        if (this.difference === best) return undefined;
        if (!hasPassed(this.difference!.run, best.run)) return this.difference!.run;
        this.difference = best;
      }
      return undefined;
    };
    await shrinkRun(this.#enumerator, this.difference!.run, attempt);
    return (await attempt(this.difference!.run)) !== undefined;
  }

  async #repeat({ initial, steps }: ProtocolRun): Promise<void> {
    const run = { initial, steps: [] as RunStep[] };
    await this.#whileStarted(run, async () => {
      for (const step of steps) {
        run.steps.push(step);
        await this.#compare(run, expectStep(this.#enumerator, step));
      }
    }).catch(() => this.#test.yield());
  }

  /** The failing run, reduced to the steps of the process that differs from its chart. */
  get failure(): ProcessFailure {
    const { run, expectation, error } = this.difference!;
    const enumerator = this.#enumerator;
    const steps = [
      ...expectStart(enumerator, enumerator.starts[run.initial]!),
      ...run.steps.map((step) => expectStep(enumerator, step)),
    ].flatMap((one) => (one?.process === expectation.process ? one.expected : []));
    return { declaration: expectation.process.declaration, steps, error };
  }

  /**
   * Creates the error that reports the failing run.
   * @param found - Says how the failure was found, and how to repeat it.
   */
  report(found: string): ConformanceError {
    const { run, expectation, error } = this.difference!;
    const { id } = expectation.process.declaration;
    const trace = withEverySend(this.#trace(run), run.steps);
    const where = run.steps.length === 0 ? 'when it starts' : `in step ${run.steps.length}`;
    const ignored = expectation.step?.taken === false ? ' The chart ignores this event.' : '';
    const message = [
      describeDifference(this.#model, id, where, error),
      traceText(trace, {
        columns: 100,
        unicode: true,
        palette: plainPalette,
        isBrief: true,
        showsFields: true,
      }),
      `The diagram shows what the charts do. The step that differs is "${expectation.expected.label}".${ignored}`,
      `${found}\n`,
    ].join('\n\n');
    const steps = trace.steps.map(({ action }) => fullLabelOf(action));
    return new ConformanceError(message, { process: id, steps, cause: error });
  }

  #trace({ initial, steps }: ProtocolRun): Trace {
    const { system, starts } = this.#enumerator;
    const path = [starts[initial]!, ...steps.map(({ slots }) => slots)];
    return traceAlong(
      this.#model,
      system,
      path,
      steps.map(({ action }) => action),
    );
  }

  /**
   * What the runs have covered.
   *
   * @throws Error if no implementation took a step.
   */
  summarize(): Pick<RunsConformance, 'steps' | 'restarts' | 'unjudged'> {
    const { protocol } = this.#model;
    if (this.#counts.steps === 0) {
      throw new Error(
        `There is nothing to test: in these runs, no ${this.#test.role ?? 'process'} of "${protocol.id}" takes a step after its start.\n  Fix: give a role "stimuli", choose a size in which it acts, or raise "runs" and "stepsMax".`,
      );
    }
    warnOfAnswers([...this.#answered]);
    return { ...this.#counts, unjudged: [...this.#open] };
  }
}

/**
 * Adds to a trace the sends that didn't change the network, such as resending a message that is
 * still in flight. An implementation has to send those messages, too.
 */
function withEverySend(trace: Trace, taken: readonly RunStep[]): Trace {
  const steps = trace.steps.map((step, at) => {
    const { process, step: local } = taken[at]!;
    // A crash or a partition may keep a message from leaving, which the diagram shows by itself.
    if (local === undefined || step.action.kind === 'crash' || step.state.partition) return step;
    const shown = messagesIn(step.changes, 'sent').map(trafficKey);
    const unseen = local.emissions.flatMap(({ event }) => {
      if (!('to' in event)) return [];
      const message = { ...event, from: process!.declaration.id } as Envelope;
      const index = shown.indexOf(trafficKey(message));
      if (index >= 0) shown.splice(index, 1);
      return index < 0 ? { kind: 'sent' as const, message } : [];
    });
    return { ...step, changes: [...step.changes, ...unseen] };
  });
  return { ...trace, steps };
}

/** The first paragraph of a {@link ConformanceError}. */
export function describeDifference(
  { protocol }: Model,
  id: ProcessId,
  where: string,
  error: unknown,
): string {
  const reason = error instanceof Error ? error.message : String(error);
  return `In "${protocol.id}", ${id} differs from its chart ${where}:\n${reason.trimEnd()}`;
}

/**
 * The steps that bring each process under test into a given initial state: a start, and possibly a
 * crash.
 */
export function expectStart(enumerator: StepEnumerator, slots: Int32Array): readonly Expectation[] {
  return enumerator.system.stateSlots.processes.flatMap((process, slot) => {
    if (!enumerator.isTested(process)) return [];
    const { id, inputs } = process.declaration;
    const number = enumerator.localIn(slots, slot);
    const local = process.local(number);
    const { alive, input, clock } = local;
    const choice = alive ? process.starts().find(({ next }) => next === number)!.choice : input;
    const { step } = process.start(choice, clock.reading?.offset);
    const cause = { kind: 'start', input: inputs[choice] } as const;
    const start = {
      process,
      step,
      expected: expectedStepOf(
        process,
        { label: `start ${id}`, cause, now: process.nowIn(local) },
        step,
      ),
    };
    // A crash can interrupt the first step.
    if (alive) return [start];
    return [start, { process, step: undefined, expected: describeCrash(`crash ${id}`) }];
  });
}

/**
 * What an implementation must do in a step of a run. Undefined if the step involves no process
 * under test.
 */
export function expectStep(
  enumerator: StepEnumerator,
  { action, process, local, step }: RunStep,
): Expectation | undefined {
  if (process === undefined || local === undefined || !enumerator.isTested(process))
    return undefined;
  if (action.kind === 'crash' && local.alive) {
    return { process, step, expected: describeCrash(fullLabelOf(action)) };
  }
  if (step === undefined) return undefined;
  const handled = action.kind === 'duplicate' ? { ...action, kind: 'deliver' as const } : action;
  const cause = findCause(process, local, handled)!;
  const occasion = { label: fullLabelOf(action), cause, now: process.nowIn(local) };
  return { process, step, expected: expectedStepOf(process, occasion, step) };
}

/** Whether a run is a proper prefix of a failing run. These steps have passed before. */
function hasPassed({ steps }: ProtocolRun, failing: ProtocolRun): boolean {
  return (
    steps.length < failing.steps.length && steps.every((step, at) => step === failing.steps[at])
  );
}
