import type { LocalStep } from '../../engine/statechart/local-step.ts';
import { fullLabelOf } from '../../engine/system/action.ts';
import type { Model } from '../../protocol/model.ts';
import { isAlike } from '../../protocol/plain-data.ts';
import { durablePart } from '../../protocol/role.ts';
import { mixBits } from '../../base/random.ts';
import { describeUnseenCrash } from './driven-process.ts';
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
  /** With such a restart, the path that the model must have: the steps before the crash, and the one that the crash delays. */
  readonly premise?: readonly ExpectedStep[];
}

/** The most steps without a change that a continuation takes in one state. */
const loopsMax = 8;
/** How many states are searched for the nearest output, and how many are told apart by the way to theirs. */
const placesMax = 200;

/**
 * Continues each transition of a process with each step that can follow it, directly and after a crash and a restart. Then
 * the path goes on until the chart emits something. Last come the events that would make other states emit something.
 *
 * A path that only covers a transition may end after it, or overwrite its wrong result. An implementation shows its state
 * only by what it does next, and its disk only after a restart.
 *
 * Source: Chow, "Testing Software Design Modeled by Finite-State Machines", IEEE Transactions on Software Engineering 4(3),
 * 1978: the switch cover and the W-method.
 */
export class Continuations {
  readonly #graph: LocalStepGraph;
  readonly #model: Model;
  readonly #leaving: ReadonlyMap<number, readonly Arrow[]>;
  readonly #tree: Tree;
  readonly #sequels = new Map<number, readonly (readonly Arrow[])[]>();
  /** The distinct ways from states to their nearest output. */
  readonly #telltales: readonly (readonly Arrow[])[];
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
    this.#leaving = Map.groupBy(
      [...arrows, ...ignored].sort((one, other) => rank(one) - rank(other)),
      ({ from }) => from,
    );
    this.#tree = searchTree(0, (place) => this.#leaving.get(place) ?? [], Infinity);
    const ways = [...this.#tree.keys()].slice(0, placesMax).map((place) => this.#findOutput(place));
    this.#telltales = [
      ...new Map(ways.map((way) => [way.map(({ step }) => step.label).join(), way])).values(),
    ];
    const isImplied = mayLeaveModel && findRestarts(model, declaration) === 'implied';
    this.#lone = isImplied ? new LoneChart(declaration) : undefined;
  }

  /** Lists the first continuation of every transition, then the second, and so on. */
  *[Symbol.iterator](): Generator<Continuation> {
    let open = this.#graph.arrows
      .filter((arrow) => this.#tree.has(arrow.from) && arrow.from !== arrow.to && !isCrash(arrow))
      // If the test stops early, deep transitions have had their share.
      .map((arrow, at) => ({ arrow, rank: mixBits(at) }))
      .sort((one, other) => one.rank - other.rank);
    for (let round = 0; open.length > 0; round += 1) {
      const next = [];
      for (const item of open) {
        const found = this.#continue([...wayIn(this.#tree, item.arrow.from), item.arrow], round);
        if (found.length > 0) next.push(item);
        yield* found;
      }
      open = next;
    }
  }

  #continue(path: readonly Arrow[], round: number): readonly Continuation[] {
    const last = path.at(-1)!;
    const restart = this.#findRestart(last);
    const found = [path, ...(restart ? [[...path, ...restart]] : [])].flatMap(
      (stem): Continuation[] => {
        const sequel = this.#listSequels(stem.at(-1)!.to)[round];
        return sequel ? [{ steps: this.#reveal([...stem, ...sequel], round), undeclared: [] }] : [];
      },
    );
    const exit = this.#listExits(last.to)[round];
    return this.#lone && (exit || round === 0) ? [...found, this.#restartAlone(path, exit)] : found;
  }

  /** Each step from a place, and then the telltales whose events can arrive there. */
  #listSequels(place: number): readonly (readonly Arrow[])[] {
    const follow = (way: readonly Arrow[]) => {
      const own: Arrow[] = [];
      for (const { step } of way) {
        const like = this.#leaving
          .get(own.at(-1)?.to ?? place)
          ?.find((arrow) => arrow.step.label === step.label);
        if (like === undefined) return [];
        own.push(like);
      }
      return own.length > 1 ? [own] : [];
    };
    return this.#sequels.getOrInsertComputed(place, () => {
      const exits = this.#listExits(place).map((exit) => [exit]);
      return exits.length === 0 ? [[]] : [...exits, ...this.#telltales.flatMap(follow)];
    });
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
    return [...path, ...loops.slice(first, first + loopsMax), ...this.#findOutput(to)].map(
      ({ step }) => step,
    );
  }

  /** A shortest way that leaves a place, and ends with an output. Empty if none is near. */
  #findOutput(start: number): readonly Arrow[] {
    return this.#toOutput.getOrInsertComputed(start, () => {
      const tree = searchTree(start, (place) => this.#listExits(place), placesMax);
      for (const place of tree.keys()) {
        const output = this.#listExits(place).find(
          ({ from, to, step }) => (from !== start || to !== start) && step.emitted.length > 0,
        );
        if (output !== undefined) return [...wayIn(tree, place), output];
      }
      return [];
    });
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
    return {
      steps,
      undeclared,
      premise: [...path, ...(exit ? [exit] : [])].map(({ step }) => step),
    };
  }
}

/** Places, the nearest first, each with the last arrow of a shortest way to it. */
type Tree = ReadonlyMap<number, Arrow | undefined>;

function searchTree(
  start: number,
  listFrom: (place: number) => readonly Arrow[],
  sizeMax: number,
): Tree {
  const tree = new Map<number, Arrow | undefined>([[start, undefined]]);
  for (const place of tree.keys()) {
    if (tree.size >= sizeMax) break;
    for (const arrow of listFrom(place)) if (!tree.has(arrow.to)) tree.set(arrow.to, arrow);
  }
  return tree;
}

function wayIn(tree: Tree, place: number): readonly Arrow[] {
  const way: Arrow[] = [];
  for (let arrow = tree.get(place); arrow !== undefined; arrow = tree.get(arrow.from))
    way.push(arrow);
  return way.reverse();
}

function isCrash({ step }: Arrow): boolean {
  return step.cause.kind === 'crash';
}

function inputOf({ step: { cause } }: Arrow): { readonly recovered?: unknown } | undefined {
  return cause.kind === 'start' ? (cause.input as object | undefined) : undefined;
}
