import type { AnyMachineSnapshot, AnyStateMachine, EventObject } from 'xstate';
import { FaultlineError } from '../../base/errors.ts';
import { eventTypesOf, typesHeardBy } from '../../engine/functions/event-types.ts';
import { hearsIn } from '../../engine/statechart/chart.ts';
import { outsideActor } from '../../engine/statechart/outside-actor.ts';
import type { TrialNotes } from '../../protocol/machine.ts';
import type { Model } from '../../protocol/model.ts';
import type { ProcessPolicy } from '../../protocol/policy.ts';
import { standInForGlobals, withoutClock, type Outcome } from '../../protocol/without-clock.ts';
import { emptyBrowser } from './empty-browser.ts';
import { guardResultOf } from './program-answers.ts';
import { steadyValue } from './steady-data.ts';

/**
 * Says how the engine treats a machine that is checked on its own. Such a machine was written for
 * an application and not for a check. So it may do things that are errors in a protocol's role,
 * such as changing its context in place, and this class notes them for the findings.
 */
export class MachinePolicy implements ProcessPolicy, TrialNotes {
  /**
   * The outside sources that steps have read and that the check has held constant, such as
   * `Date.now()` and `localStorage`.
   */
  readonly fixedSources = new Set<string>();
  /**
   * The types of the events on which the machine has changed its data in place. XState's observers
   * don't notice that.
   */
  readonly writers = new Set<string>();
  readonly snapshotReaders: Set<object>;
  readonly globals: TrialNotes['globals'];
  readonly orderOmitters = new Set<object>();
  readonly madeUpIds = new Set<string>();
  /**
   * Collects the classes whose instances have no visible fields. The check can't tell such
   * instances apart, so it reports these classes together with the inputs that it has held
   * constant, such as `Date.now()`.
   */
  readonly classes = this.fixedSources;
  readonly guardResult = guardResultOf;
  readonly steadyValue = steadyValue;
  readonly outsideActor = outsideActor;
  readonly emissions = 'dropped';
  /**
   * A check never calls plain action functions, so it misses any events that they send. For a
   * single machine, that is no error: the check sends the machine all its events at any moment
   * anyway, and most other receivers are outside the check.
   */
  readonly unseenSends = 'assumed';
  /**
   * The report needs no separate list of the events that the check has left out, because the
   * findings already name all generated data.
   */
  readonly listsOmittedEvents = false;
  /**
   * The test for misspelled names is off: the events come from the chart itself, and keys that
   * XState ignores become findings.
   */
  readonly checksNames = false;
  /**
   * The engine verifies that local states which it treats as equal behave alike. These settings
   * make that as cheap as possible, because the author is waiting and one step can be slow.
   */
  readonly comparison = { extraStepsMax: 0, joinsStimuli: false, usesProof: false };

  /** @param trial - What the trial runs that generated the payloads have found out. */
  constructor(trial?: TrialNotes) {
    this.snapshotReaders = new Set(trial?.snapshotReaders);
    this.globals = trial?.globals ?? emptyBrowser();
  }

  /**
   * Gives a step a clock that stands still, random numbers that are always the same, and an empty
   * browser.
   */
  run<Value>(step: () => Value): Outcome<Value> {
    standInForGlobals(this.globals);
    return withoutClock(step, this.fixedSources);
  }

  runSteps(steps: () => void): void {
    steps();
  }

  onWrite(_: FaultlineError, { type }: EventObject): void {
    this.writers.add(type);
  }

  /**
   * Lets the search go on after a mistake in the chart (an error with a code `FL2xx`), so that the
   * mistake is reported as a finding.
   */
  onError(error: FaultlineError): void {
    if (!error.code.startsWith('FL2')) throw error;
  }

  startError(error: FaultlineError): FaultlineError {
    if (error.code !== 'FL203') return error;
    return new FaultlineError(
      'FL203',
      error.problem,
      'correct the code that throws this error. If the machine needs an input, write { "input": { … } } to a file, such as events.json, and add --events events.json.',
      { cause: error.cause },
    );
  }

  /**
   * The events that the application may send to a child: any that the child handles, as a user
   * interface could.
   */
  childEvents(child: AnyMachineSnapshot, declared: readonly EventObject[]): readonly EventObject[] {
    return typesForChild(child.machine, declared)
      .filter((type) => hearsIn(child, type))
      .flatMap((type) => {
        const own = declared.filter((event) => event.type === type);
        return own.length > 0 ? own : [{ type }];
      });
  }
}

/**
 * The types of the events that the check sends to a child machine. For a wildcard transition, the
 * check makes up event types, unless the user has declared events that only a wildcard matches.
 */
function typesForChild(
  machine: AnyStateMachine,
  declared: readonly EventObject[],
): readonly string[] {
  const unnamedTypes = declared
    .map(({ type }) => type)
    .filter((type) => !machine.events.includes(type));
  return unnamedTypes.length === 0
    ? typesHeardBy(machine)
    : eventTypesOf(machine, unnamedTypes).all;
}

/**
 * The outside sources, such as `Date.now()`, that were held constant for a single machine in its
 * check or its trial runs. Empty for other models.
 */
export function fixedSourcesOf(model: Model): readonly string[] {
  const before = model.protocol.machine?.trial.fixedSources ?? [];
  return [...new Set([...before, ...(policyIn(model)?.fixedSources ?? [])])];
}

/** The types of the events on which a single machine has changed its data in place. */
export function writersOf(model: Model): readonly string[] {
  return [...(policyIn(model)?.writers ?? [])];
}

function policyIn({ processes }: Model): MachinePolicy | undefined {
  return processes.map(({ policy }) => policy).find((one) => one instanceof MachinePolicy);
}
