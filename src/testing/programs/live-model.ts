import { FaultlineError } from '../../base/errors.ts';
import { stepperOf, type Stepper } from '../../engine/statechart/chart-stepper.ts';
import { partitionsOf, type Partition } from '../../protocol/faults.ts';
import type { Model } from '../../protocol/model.ts';
import type { ProcessDeclaration } from '../../protocol/process-declarations.ts';
import { monitorRules } from '../../protocol/observer.ts';
import type { Invariant } from '../../protocol/property.ts';
import type { ProcessId } from '../../protocol/role.ts';
import { FreshModules } from './fresh-modules.ts';
import { LiveMonitor } from './live-monitor.ts';
import { Supervisor } from './sandboxed-code.ts';

/** The name of the property that an uncaught error violates. No declared property can have it. */
export const errorProperty = 'program.noUncaughtError';

/**
 * After this many runs, the tables of interned values in charts and monitors are cleared, to limit
 * memory.
 */
const runsPerTable = 100;

/** What all live runs of a model share. */
export class LiveModel extends Supervisor {
  /** The user's model, plus the property {@link errorProperty} if a program can violate it. */
  readonly model: Model;
  readonly ids: readonly ProcessId[];
  readonly partitions: readonly Partition[];
  readonly monitors: readonly LiveMonitor[];
  readonly modules: FreshModules;
  /** The error of a program that has acted outside of its steps. The current run throws it. */
  strayError: FaultlineError | undefined;
  readonly #steppers = new Map<object, Stepper>();
  #runCount = 0;

  /**
   * @throws FaultlineError `FL110` for a network or timeouts that only searches over charts have.
   */
  constructor(model: Model, modules = new FreshModules()) {
    super();
    requireSupported(model);
    const { processes, properties, faults } = model;
    const mayThrow = processes.some(({ program }) => program?.throws === 'violation');
    // This invariant is a placeholder that always holds: the run itself reports the violation when
    // a program throws.
    const noError: Invariant = { kind: 'invariant', says: 'no program throws', holds: () => true };
    const added = mayThrow && { [errorProperty]: noError };
    this.model = { ...model, properties: { ...properties, ...added } };
    this.ids = processes.map(({ id }) => id);
    this.partitions = faults.partition?.max ? partitionsOf(faults.partition, processes) : [];
    this.monitors = model.monitors.map((declaration) => new LiveMonitor(declaration));
    this.modules = modules;
  }

  /** Computes the steps of a chart. */
  stepperFor(declaration: ProcessDeclaration): Stepper {
    return this.#steppers.getOrInsertComputed(declaration, () => {
      const { id, chart } = declaration;
      const rechecks = this.#runCount >= runsPerTable && { recheckFirst: 0 };
      const stepper = stepperOf(chart, { name: id, ...rechecks });
      return stepper.as(id, declaration);
    });
  }

  /**
   * Counts a new run, and periodically clears the tables of interned values. Programs keep
   * generating new values, so the tables would grow forever.
   */
  beginRun(): void {
    this.#runCount += 1;
    if (this.#runCount % runsPerTable !== 0) return;
    this.#steppers.clear();
    for (const { chart } of this.model.monitors) {
      const rules = monitorRules.get(chart.config);
      if (rules?.kind === 'history') rules.table.forget();
    }
  }
}

function requireSupported({ network, time, processes, protocol, mutation }: Model): void {
  const refuse = (what: string, fix: string) => {
    throw new FaultlineError('FL110', `Runs with programs or connections can't have ${what}.`, fix);
  };
  if (network.order === 'set') {
    refuse(
      'the order "set"',
      "use network: { order: 'unordered' }, with `loss` and `duplication`.",
    );
  }
  if (network.ignored === 'deferred') refuse('deferred messages', 'leave out `ignored`.');
  if (time.timeouts === 'accurate') {
    refuse('accurate timeouts', "use time: { timeouts: 'timed', delayMax: 10 }.");
  }
  const { charts, durable } = protocol.mutations[mutation ?? ''] ?? {};
  const changed = { ...charts, ...durable };
  if (processes.some(({ program, role }) => program && Object.hasOwn(changed, role))) {
    refuse(
      "a mutation of a program's chart or durable keys",
      'switch the bug on with a parameter.',
    );
  }
}
