import {
  allSteps,
  dependsOn,
  eventTypeOf,
  findDifferentIn,
  findInterference,
  followSteps,
  isDifferentNow,
  randomFractions,
  timesAndIds,
  type RetakenStep,
} from '../../engine/audit/followed-steps.ts';
import { requireNoSharedWrite } from '../../engine/audit/shared-writes.ts';
import type {
  WatchedSearch,
  VariableAudit,
  VariableFindings,
  VariableWatch,
} from '../../engine/audit/variable-audit.ts';
import { CheckRun } from '../../check/check.ts';
import { sourceText } from '../../engine/functions/function-source.ts';
import { writesText } from '../../engine/functions/outer-variables.ts';
import { moduleHidesWrites } from '../../engine/functions/side-effects.ts';
import { noticeAllWrites, noticesAllWrites } from '../../engine/statechart/chart.ts';
import { withDefaultHorizon } from '../../engine/system/time/horizon.ts';
import { sampleSizeTest } from '../../engine/system/data-work.ts';
import type { StateSlots } from '../../engine/system/state-slots.ts';
import { FaultlineError } from '../../base/errors.ts';
import { machineStatesMax } from '../../check/machine/findings.ts';
import { modelOf, type Model } from '../../protocol/model.ts';
import { unsteady, type ProcessDeclaration } from '../../protocol/process-declarations.ts';
import { canonical } from '../../protocol/plain-data.ts';
import type { Protocol } from '../../protocol/protocol.ts';
import { readLoadedScripts } from './loaded-scripts.ts';
import {
  globalValues,
  readModuleVariables,
  readOuterState,
  restoreGlobals,
  writtenBetween,
  type OuterState,
  type OuterValues,
} from './outer-state.ts';

/**
 * The maximum number of states to explore after a check, to find the step that depends on a
 * variable.
 */
const statesMax = 100_000;

/**
 * The number of states to explore before a check. It covers a small model completely. A single
 * machine has no processes that could share a variable, and its check should take a few seconds.
 */
function statesToCompare({ machine }: Protocol): number {
  return machine === undefined ? 200 : Math.min(50, Math.ceil(machineStatesMax(machine) / 40));
}

/** A spec file whose charts must not depend on variables of its modules. */
export interface WatchedFile {
  /** The path as the user typed it. */
  readonly path: string;
  readonly protocol: Protocol;
  /** Reloads all modules of the spec, and returns the same protocol from them. */
  readonly freshCopy: () => Promise<Protocol>;
  /** Any function at the top level of the spec. By default, errors don't name the variables. */
  readonly scope?: (() => unknown) | undefined;
  /** The source code of the spec's modules. Without it, closure variables aren't inspected. */
  readonly code?: string | undefined;
}

/**
 * Finds out whether charts depend on module variables or on `globalThis`. In production, each
 * process has its own variables. In a check, all processes share them, and they aren't part of any
 * state.
 *
 * It reads the variables around the model's functions before and after a search. If it can load the
 * spec again, all processes and monitors also take their steps in two fresh copies of the modules,
 * in opposite orders. The results are the same if a chart depends only on its context and the
 * event.
 */
export class SharedVariables implements VariableAudit {
  readonly #file: WatchedFile | undefined;
  readonly #loaded: Loaded | undefined;
  /** The roles whose input contains a random number that changes each time the spec is loaded. */
  readonly #randomInputs = new Set<string>();
  /** The first steps of each process and monitor. */
  #first: readonly (readonly RetakenStep[])[] = [];

  /**
   * @param file - The spec file to reload. Without it, as in a test, steps aren't compared with a
   *   fresh copy.
   */
  constructor(file?: WatchedFile) {
    this.#file = file;
    if (file === undefined) return;
    const { protocol, scope, code = '' } = file;
    const globals = globalValues();
    const variables = readModuleVariables(scope);
    const model = defaultModel(protocol);
    this.#loaded = { globals, variables, model, outer: this.#outerState(model) };
    // A helper may catch the error of a write to frozen data, which the chart's own code doesn't
    // show. Writes are allowed when a single machine is checked.
    if (protocol.machine === undefined && moduleHidesWrites(code)) noticeAllWrites();
  }

  /**
   * Checks that the model's first steps give the same results in reloaded copies of the spec. Call
   * it once, after the file is loaded.
   *
   * @throws FaultlineError `FL214`.
   *
   * Cost: a search of at most 200 states, and loading the spec twice more: 50 to 300 ms.
   */
  async requireNone(): Promise<void> {
    const model = this.#loaded?.model;
    const tables = model && explore(model, statesToCompare(model.protocol));
    if (tables !== undefined) this.#first = await this.#compare(tables, []);
  }

  begin(model: Model): VariableWatch {
    if (this.#loaded === undefined) return watchWithoutCopy(model);
    const { outer, model: byDefault } = this.#loaded;
    const before = this.#outerState(model);
    // The first steps may have filled a cache.
    const early = outer === undefined ? [] : writtenBetween(outer, this.#outerState(byDefault)!);
    const end = async (searched: WatchedSearch): Promise<VariableFindings> => {
      const late = before && writtenBetween(before, this.#outerState(searched.model)!);
      const written = [...new Set([...early, ...(late ?? [])])];
      await this.#requireNoneAfter(searched, written);
      // Repeating some steps doesn't prove that the writes have no effect.
      const assumed = [
        ...written.map(writesText),
        ...[...this.#randomInputs].map(
          (role) => `the random numbers in the input of role "${role}"`,
        ),
      ];
      return { assumed, unseen: [], unsteadyFiles: [] };
    };
    return { end, close: () => undefined };
  }

  /**
   * After a search, checks again that no step depends on a variable. If a variable has changed,
   * this repeats the search's steps in reloaded copies of the spec. Otherwise it only repeats the
   * first steps.
   *
   * Cost: a few milliseconds if no variable has changed, and otherwise up to twice the search.
   */
  async #requireNoneAfter(searched: WatchedSearch, written: readonly string[]): Promise<void> {
    const { model, ending, distinctStates, isRandom, stateSlots } = searched;
    // A search that has filled the memory leaves no room for a comparison.
    if (ending === 'interrupted' || ending === 'bytesMax') return;
    if (this.#changed(written).length > 0) {
      // The tables of a search may lack the steps that a reduction has left out.
      const ofRuns = isRandom === true ? stateSlots : undefined;
      const tables = ofRuns ?? explore(model, Math.min(statesMax, distinctStates));
      if (tables !== undefined) await this.#compare(tables, written);
    } else if (model.protocol.machine === undefined) {
      // State may have changed unnoticed: private fields can't be read, and a helper may write to
      // its argument.
      const step = this.#first.flatMap(allSteps).find(isDifferentNow);
      if (step !== undefined) throw dependsOn([], step, 'after the check');
    }
  }

  /**
   * The names of the module variables that have changed since the spec was loaded, together with
   * `written`.
   */
  #changed(written: readonly string[]): readonly string[] {
    const now = readModuleVariables(this.#file!.scope);
    return [...new Set([...writtenBetween(this.#loaded!.variables, now), ...written])];
  }

  /**
   * The variables that a model's functions can reach. Undefined when a single machine is checked,
   * because it may write to variables.
   */
  #outerState(model: Model | undefined): OuterState | undefined {
    const { code, protocol } = this.#file!;
    if (model === undefined || code === undefined || protocol.machine !== undefined)
      return undefined;
    return readOuterState(model, (one) => code.includes(sourceText(one)));
  }

  async #compare(tables: StateSlots, written: readonly string[]) {
    const { path, protocol, freshCopy } = this.#file!;
    const { machine } = protocol;
    const { parameters, mutation, network, faults, time } = tables.model;
    const followed = followSteps(tables);
    const indices = [...followed.keys()];
    const globals = globalValues();
    const changed = this.#changed(written);
    for (const order of [indices.toReversed(), ...(indices.length > 1 ? [indices] : [])]) {
      restoreGlobals(this.#loaded!.globals);
      const again = await freshCopy().catch((error: unknown) => {
        // Some packages, such as Firebase, can't be started twice. A machine can be checked without
        // the comparison.
        if (machine === undefined) throw error;
      });
      if (again === undefined) break;
      const copy = modelOf(again, { parameters, mutation, network, faults, time });
      if (machine === undefined) this.#requireSameInputs(tables.model, copy);
      for (const index of order) {
        const step = findDifferentIn(copy, index, followed[index]!);
        if (step === undefined) continue;
        // A machine's initial context may get a random value when its file is loaded. The check
        // then covers only that initial context.
        if (machine === undefined || changed.length > 0 || step.trigger?.kind !== 'start')
          throw dependsOn(changed, step, `in a fresh copy of "${path}"`);
        machine.trial.fixedSources.add('the code of the first context');
      }
    }
    restoreGlobals(globals);
    const { writer, reader } = findInterference(followed) ?? {};
    if (writer === undefined) return followed;
    const when = `after ${writer.owner} has handled "${eventTypeOf(writer)}"`;
    throw dependsOn(this.#changed(written), reader!, when);
  }

  #requireSameInputs(model: Model, copy: Model): void {
    const differing = (steady: (text: string) => string) => {
      const textOf = ({ inputs }: ProcessDeclaration) =>
        steady(canonical(inputs, 'an input', 'any'));
      return model.processes.filter((one, at) => textOf(one) !== textOf(copy.processes[at]!));
    };
    // A random fraction may be just an id, but a guard may also compare it.
    for (const { role } of differing((text) => text.match(randomFractions)?.join() ?? ''))
      this.#randomInputs.add(role);
    const [other] = differing((text) => text.replaceAll(timesAndIds, '#'));
    if (other === undefined) return;
    const source = `a value that is new each time that "${this.#file!.path}" is loaded`;
    throw unsteady(`The input of role "${other.role}"`, source);
  }
}

/** The state of a spec file right after loading, before any step is taken. */
interface Loaded {
  readonly globals: Readonly<Record<string, unknown>>;
  readonly variables: OuterValues;
  /** The model with the default size and faults. Undefined if those defaults are invalid. */
  readonly model: Model | undefined;
  /** The closure and module variables that the default model's functions can reach. */
  readonly outer: OuterState | undefined;
}

/**
 * Watches variables when the spec can't be reloaded, as in a test. Only writes that look like
 * filling a cache are accepted, and some variables can't be watched.
 */
function watchWithoutCopy(model: Model): VariableWatch {
  // When a single machine is checked, it may write to variables.
  const isMachine = model.protocol.machine !== undefined;
  const scripts = isMachine ? undefined : readLoadedScripts(model);
  const wasOn = noticesAllWrites();
  noticeAllWrites(wasOn || scripts?.mayHideWrites === true);
  const end = (searched: WatchedSearch): VariableFindings => {
    if (scripts === undefined)
      return { assumed: [], unseen: isMachine ? [] : ['any variable'], unsteadyFiles: [] };
    const after = readOuterState(searched.model, scripts.isUsers);
    const written = writtenBetween(scripts.before, after);
    const functions =
      written.length === 0 ? [] : [...after.functions.keys()].filter(scripts.isUsers);
    requireNoSharedWrite(functions, () => functions);
    const { unseen, unsteadyFiles } = scripts.blindSpots(after);
    return {
      assumed: written.map(writesText),
      unseen: unseen.filter((name) => !written.includes(name)),
      unsteadyFiles,
    };
  };
  return { end, close: () => noticeAllWrites(wasOn) };
}

function defaultModel(protocol: Protocol): Model | undefined {
  try {
    return modelOf(protocol);
  } catch {
    return undefined;
  }
}

/**
 * Explores the first states of a model, and returns the tables of their local steps. Undefined if
 * this throws an error that the check will report anyway.
 */
function explore(given: Model, states: number): StateSlots | undefined {
  const { protocol } = given;
  // The steps of a machine can be slow, and each is taken several times here.
  const most = protocol.machine === undefined ? states : 4 * statesToCompare(protocol);
  try {
    return withDefaultHorizon(given, (model) => {
      const run = new CheckRun({ ...model, properties: {} }, { statesMax: Math.min(states, most) });
      run.search.advance(0);
      const hasGrown = sampleSizeTest(run.system);
      // Stop at the state limit. Going on to compare merged states can take ten times as long, and
      // the steps would still be only a sample.
      while (run.advance(1) && run.search.ending !== 'statesMax' && !hasGrown());
      return run.system.stateSlots;
    });
  } catch (error) {
    // A stateful constraint would behave differently in the real check, so report its error now.
    if (error instanceof FaultlineError && error.code === 'FL302') throw error;
    return undefined;
  }
}
