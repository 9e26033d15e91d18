import { Climb } from '../../climb/climb.ts';
import type { ClimbFinding } from '../../climb/runs.ts';
import type { Pausable } from '../../engine/explore/pausable.ts';
import { SpecError } from '../../engine/verdict/trace.ts';
import type { CheckProgress } from '../../engine/verdict/verdict.ts';
import { showsWitness } from '../../protocol/property-scopes.ts';
import type { SearchOutcome } from '../search.ts';
import { shortenRounds } from '../walk/shorten.ts';
import type { Reached } from './reached.ts';
import { noProgress, type EarlyTrace, type SlicedSearch, type Standing } from './sliced-search.ts';
import { workOf } from './work.ts';

/** Continues a climb, and reports its findings once they are shortened and replayed. */
export class ClimbSearch implements SlicedSearch {
  work = 0;
  readonly localSteps = 0;
  readonly #climb: Climb;
  readonly #rest: Pausable<never>;
  readonly #traces: EarlyTrace[] = [];

  /** @param open - Lists the properties that are still undecided. */
  constructor(climb: Climb, reached: Reached, open: () => readonly string[]) {
    this.#climb = climb;
    this.#rest = this.#follow(reached, open);
  }

  advance(): boolean {
    this.#rest.next();
    return true;
  }

  *#follow(reached: Reached, open: () => readonly string[]): Pausable<never> {
    const climb = this.#climb;
    const { findings, system } = climb.runs;
    for (;;) {
      const { work } = climb;
      climb.advance(workOf.slice);
      this.work += Math.max(workOf.slice, climb.work - work);
      reached.addSteps(system.stateSlots);
      for (const finding of dueFindings(climb)) {
        const { about: name, trace: traceOf } = finding;
        if (typeof name !== 'string') throw new SpecError(name, traceOf());
        if (open().includes(name)) {
          const trace = yield* shortenRounds(traceOf(), name, (steps) => (this.work += steps));
          this.#traces.push({ name, trace, isShortest: false });
        }
        findings.splice(findings.indexOf(finding), 1);
      }
      yield;
    }
  }

  progress(): CheckProgress {
    const { stepCount, system } = this.#climb.runs;
    return { ...noProgress, generated: stepCount, bytes: system.bytes };
  }

  standing(): Standing {
    return { states: this.#climb.runs.stepCount, hasFinding: dueFindings(this.#climb).length > 0 };
  }

  newTraces(): readonly EarlyTrace[] {
    return this.#traces.splice(0);
  }

  outcome(): undefined {
    return undefined;
  }
}

/** The findings to report now. Witnesses wait until the end, because another search may find shorter ones. */
export function dueFindings({ runs, isDone }: Climb): readonly ClimbFinding[] {
  const { properties } = runs.system.stateSlots.model;
  return runs.findings.filter(
    ({ about }) => isDone || typeof about !== 'string' || !showsWitness(properties[about]!.kind),
  );
}

/** The climb for a bound that the user has set: it only follows the waits that this bound cuts off. Undefined without any. */
export function climbForWaits(
  { model, bound, properties }: SearchOutcome,
  hasClocks = false,
): Climb | undefined {
  const waiting = properties.filter(({ cutOff }) => cutOff?.suspects !== undefined);
  if (bound === undefined || waiting.length === 0) return undefined;
  // At a horizon, every wait would end.
  const { horizon, ...time } = model.time;
  const asked = Object.fromEntries(waiting.map(({ name }) => [name, model.properties[name]!]));
  return new Climb(
    {
      ...model,
      time,
      properties: asked,
      ...((hasClocks || horizon !== undefined) && { clocks: {} }),
    },
    { only: 'livelocks', eventsMax: bound.max },
  );
}
