import { setImmediate } from 'node:timers/promises';
import type { LocalStep } from '../../engine/statechart/local-step.ts';
import { partsOf } from '../../engine/statechart/parts.ts';
import { faultOf, type Action } from '../../engine/system/action.ts';
import { isInherent } from '../../protocol/chosen-faults.ts';
import { allFaultKinds, faultKinds, type FaultKind } from '../../protocol/faults.ts';
import type { Model } from '../../protocol/model.ts';
import type { ProcessDeclaration } from '../../protocol/process-declarations.ts';
import { currentTimeout, marginMs, realNow, withinTimeout } from '../test-timeout.ts';
import { DrivenProcess, type AnyImplement } from './driven-process.ts';
import type { ExpectedStep } from './local-steps.ts';
import { TestScope } from './test-scope.ts';

/**
 * A failing sequence of one process's steps. In the last step, the implementation differs from its
 * chart.
 */
export interface ProcessFailure {
  readonly declaration: ProcessDeclaration;
  readonly steps: readonly ExpectedStep[];
  readonly error: unknown;
}

interface TestSubject {
  readonly role?: string | undefined;
  readonly implementation?: AnyImplement | undefined;
}

/**
 * The state of one conformance test: the implementations, and the transitions and faults that have
 * been tried on them.
 */
export class ConformanceTest {
  /** The model that the user has chosen. */
  readonly model: Model;
  readonly role: string | undefined;
  readonly driven: DrivenProcess[] = [];
  /**
   * What to report if the test times out now: a sentence on its progress, or the failure that is
   * being shrunk.
   */
  progress: () => string | Error = () => 'The test has taken no step yet.';
  readonly #implementation: AnyImplement | undefined;
  readonly #timeout = currentTimeout();
  readonly #scope = new TestScope(this.#timeout !== undefined);
  readonly omissions = this.#scope.omissions;
  readonly #byChart = new Map<object, Map<string, DrivenProcess>>();
  /** The names of the transitions that were taken, by role. */
  readonly #taken = new Map<string, Set<string>>();
  readonly #tried = new Set<FaultKind | 'restart'>();
  readonly #timeoutAt = realNow() + (this.#timeout?.leftMs ?? Infinity);
  #extrasEndAt: number | undefined;

  /**
   * Runs a test, and then removes its hooks and restores the globals. Fails shortly before the test
   * runner's timeout.
   */
  static async run<Result>(
    model: Model,
    subject: TestSubject,
    work: (test: ConformanceTest) => Promise<Result>,
  ): Promise<Result> {
    const test = new ConformanceTest(model, subject);
    const describe = () => {
      const reached = test.progress();
      const notes = new Set(test.driven.flatMap(({ handlers }) => handlers.notes));
      return typeof reached === 'string' ? [reached, ...notes].join(' ') : reached;
    };
    try {
      return await withinTimeout(
        describe,
        () => test.#scope.supervise(() => work(test)),
        test.#timeout,
      );
    } finally {
      test.#scope.close();
    }
  }

  private constructor(model: Model, { role, implementation }: TestSubject) {
    this.model = model;
    this.role = role;
    this.#implementation = implementation;
  }

  /** Whether a process has an implementation under test. */
  readonly isTested = ({ role }: Pick<ProcessDeclaration, 'role'>): boolean =>
    role === (this.role ?? role);

  /**
   * The implementation of a process, created on first use. Models of different sizes share it if
   * they have the same chart.
   */
  drive(declaration: ProcessDeclaration): DrivenProcess {
    // The default implementation, a live actor, also depends on the stimuli, which vary with the
    // model's size.
    const key = this.#implementation === undefined ? declaration : declaration.chart;
    const byId = this.#byChart.getOrInsertComputed(key, () => new Map<string, DrivenProcess>());
    return byId.getOrInsertComputed(declaration.id, () => {
      const driven = new DrivenProcess(declaration, this.#implementation, this.#scope);
      this.driven.push(driven);
      return driven;
    });
  }

  /**
   * Whether the timeout is so near that each step has to {@link yield}. Otherwise, a long run would
   * outlast the test.
   */
  get isLate(): boolean {
    return realNow() > this.#timeoutAt - marginMs;
  }

  /**
   * Lets timers fire, which synchronous implementations never would.
   *
   * @throws If the test has timed out.
   */
  async yield(): Promise<void> {
    await setImmediate();
    if (this.#scope.isClosed) throw new Error('The test has timed out.');
  }

  /**
   * Runs a sequence of steps in the implementation of one process. Returns the failure if a step
   * differs from the chart.
   */
  async follow(
    declaration: ProcessDeclaration,
    steps: readonly ExpectedStep[],
  ): Promise<ProcessFailure | undefined> {
    await this.yield();
    const driven = this.drive(declaration);
    let count = 0;
    this.#scope.firesStaleAtOnce = true;
    try {
      while (count < steps.length) {
        if (this.isLate) await this.yield();
        await driven.take(steps[count++]!);
      }
      await driven.stop();
      return undefined;
    } catch (error) {
      return { declaration, steps: steps.slice(0, count), error };
    } finally {
      this.#scope.firesStaleAtOnce = false;
      await driven.stop();
    }
  }

  /**
   * Like {@link follow}, but tries again if the start fails. After a failure, `look` may have left
   * state behind, such as uncollected messages.
   */
  async followAgain(
    declaration: ProcessDeclaration,
    steps: readonly ExpectedStep[],
  ): Promise<ProcessFailure | undefined> {
    const failure = await this.follow(declaration, steps);
    return failure?.steps.length === 1 ? this.follow(declaration, steps) : failure;
  }

  /**
   * Whether there is time for optional tests, such as local walks. They get a third of the time
   * that is left after the required steps, so they don't make a slow test time out.
   */
  hasTimeFor(extras: string): boolean {
    this.#extrasEndAt ??= realNow() + (this.#timeoutAt - realNow()) / 3;
    if (realNow() < this.#extrasEndAt) return true;
    this.omissions.add(`${extras} that need a longer timeout`);
    return false;
  }

  /** Records the transitions of a step as covered. */
  noteStep({ role }: Pick<ProcessDeclaration, 'role'>, { visited }: LocalStep): void {
    const taken = this.#taken.getOrInsertComputed(role, () => new Set<string>());
    for (const { kind, name } of visited) if (kind === 'transition') taken.add(name);
  }

  /**
   * Records a fault as tried, and ignores other actions. A fault of a process counts only if that
   * process is under test.
   */
  noteAction(action: Action): void {
    const kind = faultOf(action) ?? (action.kind === 'restart' ? 'restart' : undefined);
    if (kind === undefined || this.#tried.has(kind)) return;
    const concerns = ({ id }: ProcessDeclaration) =>
      !('process' in action) ||
      id === action.process ||
      (action.kind === 'drop' && id === action.from);
    if (!this.model.processes.filter(this.isTested).some(concerns)) return;
    this.#tried.add(kind);
    if (kind === 'restart') this.#tried.add('crash');
  }

  /** For each implemented role, the transitions that no step took. */
  get untaken(): Readonly<Record<string, readonly string[]>> {
    return Object.fromEntries(
      this.model.processes
        .filter(this.isTested)
        .map(({ role, chart }) => [
          role,
          partsOf(chart).flatMap(({ kind, name }) =>
            kind === 'transition' && !this.#taken.get(role)?.has(name) ? name : [],
          ),
        ]),
    );
  }

  /**
   * One line about the transitions that no step took, the faults that didn't occur, and the other
   * omissions.
   */
  describeLeftOut(): string {
    const untaken = Object.entries(this.untaken).flatMap(([role, names]) =>
      names.length === 0 ? [] : `${names.join(', ')} of ${role}`,
    );
    const untried = allFaultKinds.flatMap((kind) => [
      ...(this.#tried.has(kind) || isInherent(this.model, kind) ? [] : [faultKinds[kind].noun[1]]),
      ...(kind === 'crash' && !this.#tried.has('restart') ? ['restarts'] : []),
    ]);
    return [
      `Transitions never taken: ${untaken.join('; ') || 'none'}.`,
      `Faults not tried: ${untried.join(', ') || 'none'}.`,
      ...(this.driven.every(({ tellsTimers }) => tellsTimers) ? [] : ["Timers weren't compared."]),
      ...(this.omissions.size > 0 ? [`Also left out: ${[...this.omissions].join('; ')}.`] : []),
    ].join(' ');
  }
}

/** The paragraph that tells the user that a failure needs faults that the model doesn't declare. */
export function describeUndeclared(faults: Iterable<string>): string {
  return `This failure needs a fault that the model doesn't declare: ${[...faults].join('; ')}. If your system rules that out, add the option { localWalks: false }.`;
}
