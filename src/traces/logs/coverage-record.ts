import { FaultlineError } from '../../base/errors.ts';
import type { Walked } from '../../engine/explore/transition-system.ts';
import type { Model } from '../../protocol/model.ts';
import type { ProcessDeclaration } from '../../protocol/process-declarations.ts';
import type { ParameterValues } from '../../protocol/parameters.ts';
import { canonical } from '../../protocol/plain-data.ts';
import type { LocalState } from '../../engine/statechart/local-state.ts';
import type { LocalStep } from '../../engine/statechart/local-step.ts';
import { partsOf } from '../../engine/statechart/parts.ts';
import { publicStart } from '../../engine/reference/public-step.ts';
import { fullLabelOf } from '../../engine/system/action.ts';
import { TimerNames } from '../../engine/reference/reference-records.ts';
import { startedStep } from '../../engine/reference/reference-steps.ts';
import type { System } from '../../engine/system/system.ts';
import type { FollowedStep } from './explanation.ts';

/** The sources of coverage data other than a model check. */
export const coverageSources = ['tests', 'runs', 'production'] as const;

/** One of {@link coverageSources}. */
export type CoverageSource = (typeof coverageSources)[number];

/** The visited parts of a role's chart. */
export interface VisitedRole {
  /** The paths of its states. */
  readonly states: readonly string[];
  /** Its transitions, such as `prepared.on.commit[1]`. */
  readonly transitions: readonly string[];
  /**
   * A hash of each local state: the active states together with the context. Null if there are more
   * than 10 000.
   */
  readonly localStates: readonly string[] | null;
}

/** What one test, run or log has visited. */
export interface CoverageRecord {
  readonly format: 'faultline-coverage';
  /** Increased when older readers would misunderstand the record. */
  readonly version: 1;
  readonly source: CoverageSource;
  /** The id of the protocol. */
  readonly protocol: string;
  /** The name of the spec or the path of its file. */
  readonly spec: string;
  /** The name of the size. Null for custom parameters. */
  readonly size: string | null;
  readonly parameters: ParameterValues;
  /** The name of the mutation. Null for the correct protocol. */
  readonly mutation: string | null;
  readonly roles: Readonly<Record<string, VisitedRole>>;
}

const localStatesMax = 10_000;
/** The maximum number of steps of a log to remember, so that they aren't computed again. */
const seenMax = 100_000;

/**
 * Collects the states and transitions that steps visit.
 *
 * Cost: a set lookup for a step that was seen before. The steps of a log are computed again, once
 * for each state and action.
 */
export class VisitedParts {
  readonly #model: Model;
  readonly #names: TimerNames;
  /** The visited parts of each role, as texts. */
  readonly #parts = new Set<string>();
  readonly #locals: ReadonlyMap<string, LocalStateHashes>;
  readonly #seen = new WeakSet<LocalStep>();
  readonly #seenInLogs = new Set<string>();

  constructor(model: Model) {
    this.#model = model;
    this.#names = new TimerNames(model);
    this.#locals = new Map(model.processes.map(({ role }) => [role, new LocalStateHashes()]));
  }

  /** Makes a collector for the steps of a {@link LogFollower} that has taken no events yet. */
  static ofLog(model: Model): VisitedParts {
    const visited = new VisitedParts(model);
    for (const process of model.processes) {
      visited.add(process, publicStart(process.chart, process.inputs[0], process));
    }
    return visited;
  }

  /** Adds a step of a log. */
  addLogged({ action, before }: FollowedStep): void {
    if (!('process' in action)) return;
    const process = before.processes.find(({ declaration: { id } }) => id === action.process);
    const key = `${fullLabelOf(action)} ${process?.state.key} ${process?.wake === undefined}`;
    if (this.#seenInLogs.has(key)) return;
    if (this.#seenInLogs.size === seenMax) this.#seenInLogs.clear();
    this.#seenInLogs.add(key);
    const started = startedStep(this.#model, this.#names, before, action);
    if (started === undefined) return;
    const { declaration } = started.process;
    this.add(declaration, started.step, this.#withoutLogKeys(declaration, started.step.next));
  }

  /**
   * A local state without the context keys that log rules add to the chart, so that it can be
   * compared with the states of a check.
   */
  #withoutLogKeys({ id, logRules }: ProcessDeclaration, state: LocalState): LocalState {
    if (logRules?.chart === undefined) return state;
    const checked = this.#model.processes.find((process) => process.id === id)!;
    const known = publicStart(checked.chart, checked.inputs[0], checked).next.snapshot
      .context as object;
    const kept = Object.entries(state.snapshot.context as object).filter(([key]) => key in known);
    return { ...state, snapshot: { ...state.snapshot, context: Object.fromEntries(kept) } };
  }

  /** Adds the path of a walk, with the number of each action. */
  addPath(system: System, { path, actions }: Walked): void {
    const { processes } = system.stateSlots;
    for (const [slot, process] of processes.entries()) {
      const { local } = system.stateSlots.pair(slot, path[0]![slot]!);
      const start = process.starts().find(({ next }) => next === local);
      if (start !== undefined) this.add(process.declaration, start.step);
    }
    for (const [index, id] of actions.entries()) {
      const step = system.stepIn(id, path[index]!);
      if (step !== undefined) this.add(processes[system.processOf(id)!]!.declaration, step);
    }
  }

  /** Adds a step of a process. */
  add({ role }: ProcessDeclaration, step: LocalStep, next = step.next): void {
    if (this.#seen.has(step)) return;
    this.#seen.add(step);
    for (const { kind, name } of step.visited) this.#parts.add(`${role} ${kind} ${name}`);
    this.#locals.get(role)!.add(next);
  }

  /** The record of everything that was added. */
  record(source: CoverageSource, spec: string): CoverageRecord {
    const { protocol, size = null, parameters, mutation = null, processes } = this.#model;
    const roles = processes.map(({ role, chart }): readonly [string, VisitedRole] => {
      const namesOf = (of: 'state' | 'transition') => {
        const visited = partsOf(chart).filter(({ kind, name }) => {
          return kind === of && this.#parts.has(`${role} ${kind} ${name}`);
        });
        return visited.map(({ name }) => name);
      };
      const localStates = this.#locals.get(role)!.sorted();
      return [role, { states: namesOf('state'), transitions: namesOf('transition'), localStates }];
    });
    return {
      format: 'faultline-coverage',
      version: 1,
      source,
      protocol: protocol.id,
      spec,
      size,
      parameters,
      mutation,
      roles: Object.fromEntries(roles),
    };
  }
}

/** The hashes of a role's local states, up to a limit. */
export class LocalStateHashes {
  readonly #hashes = new Set<string>();

  add({ snapshot }: LocalState): void {
    if (this.#hashes.size > localStatesMax) return;
    this.#hashes.add(hashOf(canonical([snapshot.value, snapshot.context], 'a local state')));
  }

  sorted(): readonly string[] | null {
    return this.#hashes.size > localStatesMax ? null : [...this.#hashes].sort();
  }
}

/**
 * A hash of 53 bits: with 10 000 texts, two have the same one with a probability of 10⁻⁸.
 *
 * Source: bryc, cyrb53, 2018, public domain.
 */
function hashOf(text: string): string {
  let high = 0xdead_beef;
  let low = 0x41c6_ce57;
  for (let at = 0; at < text.length; at += 1) {
    const code = text.charCodeAt(at);
    high = Math.imul(high ^ code, 2_654_435_761);
    low = Math.imul(low ^ code, 1_597_334_677);
  }
  high =
    Math.imul(high ^ (high >>> 16), 2_246_822_507) ^ Math.imul(low ^ (low >>> 13), 3_266_489_909);
  low =
    Math.imul(low ^ (low >>> 16), 2_246_822_507) ^ Math.imul(high ^ (high >>> 13), 3_266_489_909);
  return (2 ** 32 * (low & 0x1f_ffff) + (high >>> 0)).toString(36);
}

/**
 * Reads the records of a file: one as JSON on each line.
 *
 * @param path - The path of the file, for errors.
 * @throws FaultlineError `FL501` for a line that isn't a record, `FL502` for a record of a newer
 *   version.
 */
export function coverageRecordsIn(text: string, path: string): readonly CoverageRecord[] {
  return text.split('\n').flatMap((line, index) => {
    if (line.trim() === '') return [];
    const place = `${path}:${index + 1}`;
    const record = recordIn(line);
    if (record === undefined) {
      throw new FaultlineError(
        'FL501',
        `${place} is not a coverage record.`,
        'remove the line, or name a file that was written with --coverage.',
      );
    }
    if (record.version !== 1) {
      throw new FaultlineError(
        'FL502',
        `${place} has version ${JSON.stringify(record.version)} of the format, and only version 1 is known.`,
        'update Faultline, or remove the line.',
      );
    }
    return [record];
  });
}

function recordIn(line: string): CoverageRecord | undefined {
  let record: Partial<CoverageRecord> | null;
  try {
    record = JSON.parse(line) as Partial<CoverageRecord> | null;
  } catch {
    return undefined;
  }
  if (record?.format !== 'faultline-coverage') return undefined;
  const isWhole =
    record.version !== 1 ||
    (coverageSources.some((source) => source === record.source) &&
      Object.values(record.roles ?? {}).every(
        ({ states, transitions, localStates }) =>
          Array.isArray(states) &&
          Array.isArray(transitions) &&
          (localStates === null || Array.isArray(localStates)),
      ));
  return isWhole ? (record as CoverageRecord) : undefined;
}
