import type { LocalStep } from '../../engine/statechart/local-step.ts';
import { fullLabelOf } from '../../engine/system/action.ts';
import { getOrMake, groupedBy } from '../../maps.ts';
import type { Model } from '../../protocol/model.ts';
import { isAlike } from '../../protocol/plain-data.ts';
import { durablePart } from '../../protocol/role.ts';
import { describeUnseenCrash } from './implementation.ts';
import {
  expectedStepOf,
  type Arrow,
  type ExpectedStep,
  type LocalStepGraph,
} from './local-steps.ts';
import { findRestarts, LoneChart } from './lone-chart.ts';

/** A path that goes on after a transition, to show whether the transition has led to the right state. */
export interface Continuation {
  readonly steps: readonly ExpectedStep[];
  /** The steps of the chart after a restart that the model doesn't have. Otherwise empty. */
  readonly undeclared: readonly LocalStep[];
}

/** The most steps without a change that a continuation takes in one state. */
const loopsMax = 8;

/**
 * Continues each transition of a process with each step that can follow it, directly and after a crash and a restart. Then
 * the path goes on until the chart emits something.
 *
 * A path that only covers a transition may end after it, or overwrite its wrong result. An implementation shows its state
 * only by what it does next, and its disk only after a restart.
 *
 * Source: Chow, "Testing Software Design Modeled by Finite-State Machines", IEEE Transactions on Software Engineering 4(3),
 * 1978: the switch cover.
 */
export class Continuations {
  readonly #graph: LocalStepGraph;
  readonly #model: Model;
  readonly #leaving: ReadonlyMap<number, readonly Arrow[]>;
  readonly #ways: ReadonlyMap<number, readonly Arrow[]>;
  readonly #toOutput = new Map<number, readonly Arrow[]>();
  /** Present if the process restarts although the model doesn't say so. */
  readonly #lone: LoneChart | undefined;

  /** @param mayLeaveModel - Whether a process with durable data restarts even if the model has no crashes. */
  constructor(graph: LocalStepGraph, model: Model, mayLeaveModel: boolean) {
    const { arrows, ignored, declaration } = graph;
    // Steps that emit something tell most, so they come first.
    const rank = ({ from, to, step }: Arrow) =>
      2 * Number(step.emitted.length === 0) + Number(from === to);
    this.#graph = graph;
    this.#model = model;
    this.#leaving = groupedBy(
      [...arrows, ...ignored].sort((one, other) => rank(one) - rank(other)),
      ({ from }) => from,
    );
    this.#ways = new Map(this.#listWays(0, () => true));
    const isImplied = mayLeaveModel && findRestarts(model, declaration) === 'implied';
    this.#lone = isImplied ? new LoneChart(declaration) : undefined;
  }

  /** Lists them in rounds. Each round has the next continuation of every transition. */
  *listRounds(): Generator<readonly (() => Continuation)[]> {
    let stems = this.#graph.arrows.flatMap((arrow) => {
      const way = this.#ways.get(arrow.from);
      return way === undefined || arrow.from === arrow.to || isCrash(arrow)
        ? []
        : this.#listStems([...way, arrow]);
    });
    for (let round = 0; stems.length > 0; round += 1) {
      yield stems.map(
        ({ exits, goOn }) =>
          () =>
            goOn(exits[round], round),
      );
      stems = stems.filter(({ exits }) => round + 1 < exits.length);
    }
  }

  #listStems(path: readonly Arrow[]): readonly Stem[] {
    const inModel = (stem: readonly Arrow[]): Stem => ({
      exits: this.#listExits(stem.at(-1)!.to),
      goOn: (exit, round) => ({
        steps: this.#reveal(exit ? [...stem, exit] : stem, round),
        undeclared: [],
      }),
    });
    const direct = inModel(path);
    if (this.#lone !== undefined)
      return [direct, { ...direct, goOn: (exit) => this.#restartAlone(path, exit) }];
    const restart = this.#findRestart(path.at(-1)!);
    return restart === undefined ? [direct] : [direct, inModel([...path, ...restart])];
  }

  #listExits(place: number): readonly Arrow[] {
    return this.#leaving.get(place)?.filter((arrow) => !isCrash(arrow)) ?? [];
  }

  /** A crash between two steps, and a restart with the durable data. */
  #findRestart({ to, step }: Arrow): readonly Arrow[] | undefined {
    const durable = durablePart(
      step.state!.context as Record<string, unknown>,
      this.#graph.declaration.durable,
    );
    for (const crash of this.#leaving.get(to)?.filter(isCrash) ?? []) {
      const restart = this.#listExits(crash.to).find((arrow) =>
        isAlike(inputOf(arrow)?.recovered, durable),
      );
      if (restart !== undefined) return [crash, restart];
    }
    return undefined;
  }

  #reveal(path: readonly Arrow[], round: number): readonly ExpectedStep[] {
    const { to } = path.at(-1)!;
    const loops = this.#listExits(to).filter((arrow) => arrow.to === to);
    const first = loops.length > loopsMax ? (round * loopsMax) % loops.length : 0;
    const rest = getOrMake(this.#toOutput, to, () => {
      for (const [place, way] of this.#listWays(to, (arrow) => !isCrash(arrow))) {
        const output = this.#listExits(place).find(
          (arrow) => arrow.to !== to && arrow.step.emitted.length > 0,
        );
        if (output !== undefined) return [...way, output];
      }
      return [];
    });
    return [...path, ...loops.slice(first, first + loopsMax), ...rest].map(({ step }) => step);
  }

  /** The places that can be reached from one, the nearest first, each with a shortest way. */
  *#listWays(
    start: number,
    isAllowed: (arrow: Arrow) => boolean,
  ): Generator<[number, readonly Arrow[]]> {
    const ways = new Map<number, readonly Arrow[]>([[start, []]]);
    for (const [place, way] of ways) {
      yield [place, way];
      for (const arrow of this.#leaving.get(place) ?? []) {
        if (isAllowed(arrow) && !ways.has(arrow.to)) ways.set(arrow.to, [...way, arrow]);
      }
    }
  }

  /** The model doesn't know what can arrive after this restart, except for stimuli, and a message that was in flight before it. */
  #restartAlone(path: readonly Arrow[], exit: Arrow | undefined): Continuation {
    const chart = this.#lone!;
    const { id: process } = chart.declaration;
    const { state } = path.at(-1)!.step;
    const { now } = (exit ?? path.at(-1)!).step;
    const steps = [...path.map(({ step }) => step), describeUnseenCrash(process)];
    const undeclared: LocalStep[] = [];
    const take = ({ label, cause }: Pick<ExpectedStep, 'label' | 'cause'>) => {
      const step = chart.take(undeclared.at(-1)?.next, cause, now);
      if (
        step === undefined ||
        (!step.taken && cause.kind === 'receive' && this.#model.network.ignored === 'deferred')
      )
        return;
      undeclared.push(step);
      steps.push(expectedStepOf(chart, { label, cause, now }, step));
    };
    take({
      label: `restart ${process}`,
      cause: chart.describeRestart(inputOf(path[0]!), state!.context),
    });
    if (exit?.step.label.startsWith('deliver ') === true) take(exit.step);
    for (let count = 0; count < loopsMax && undeclared.length > 0; count += 1) {
      const stimuli = chart.listStimuli(undeclared.at(-1)!.next).map((event) => ({
        label: fullLabelOf({ kind: 'stimulus', process, event }),
        cause: { kind: 'receive', event } as const,
      }));
      const first = Math.max(
        0,
        stimuli.findIndex(({ label }) => label === exit?.step.label),
      );
      if (count < stimuli.length) take(stimuli[(first + count) % stimuli.length]!);
      else break;
    }
    return { steps, undeclared };
  }
}

/** A path up to a transition, or up to the restart after it. */
interface Stem {
  /** The steps that can follow. */
  readonly exits: readonly Arrow[];
  readonly goOn: (exit: Arrow | undefined, round: number) => Continuation;
}

function isCrash({ step }: Arrow): boolean {
  return step.cause.kind === 'crash';
}

function inputOf({ step: { cause } }: Arrow): { readonly recovered?: unknown } | undefined {
  return cause.kind === 'start' ? (cause.input as object | undefined) : undefined;
}
