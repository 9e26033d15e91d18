import type { LocalStep } from '../../engine/statechart/local-step.ts';
import { fullLabelOf } from '../../engine/system/action.ts';
import type { Model } from '../../protocol/model.ts';
import { isAlike } from '../../protocol/plain-data.ts';
import { durablePart } from '../../protocol/role.ts';
import { mixBits } from '../../base/random.ts';
import { describeUnseenCrash } from './driven-process.ts';
import {
  expectedStepOf,
  type StepEdge,
  type ExpectedStep,
  type LocalStepGraph,
} from './local-steps.ts';
import { findRestarts, StandaloneChart } from './standalone-chart.ts';

/**
 * A path that goes on after a transition, to show whether the transition has led to the right
 * state.
 */
export interface Continuation {
  readonly steps: readonly ExpectedStep[];
  /**
   * The chart's steps after a restart that the model doesn't declare. Empty if the path has no such
   * restart.
   */
  readonly undeclared: readonly LocalStep[];
  /**
   * For a path with an undeclared restart: the steps that must be possible in the model. These are
   * the steps before the crash, and the step that the crash delays.
   */
  readonly premise?: readonly ExpectedStep[];
}

/** The most self-loops (steps that change nothing) that a continuation takes in one state. */
const loopsMax = 8;
/**
 * The most local states to search for the nearest output, and to compute distinguishing paths for.
 */
const nodesMax = 200;

/**
 * Continues each transition of a process with each step that can follow it, directly and after a
 * crash and a restart. Then the path goes on until the chart emits something. Last come the events
 * that would make other states emit something.
 *
 * A path that only covers a transition may end after it, or overwrite its wrong result. An
 * implementation shows its state only by what it does next, and its disk only after a restart.
 *
 * Source: Chow, "Testing Software Design Modeled by Finite-State Machines", IEEE Transactions on
 * Software Engineering 4(3), 1978: the switch cover and the W-method.
 */
export class Continuations {
  readonly #graph: LocalStepGraph;
  readonly #model: Model;
  readonly #leaving: ReadonlyMap<number, readonly StepEdge[]>;
  readonly #tree: Tree;
  readonly #suffixes = new Map<number, readonly (readonly StepEdge[])[]>();
  /**
   * The distinct shortest paths from a local state to an output. Replaying them shows which state
   * an implementation is in.
   */
  readonly #distinguishingPaths: readonly (readonly StepEdge[])[];
  readonly #toOutput = new Map<number, readonly StepEdge[]>();
  /**
   * Computes the steps after a restart. Only set if the process has durable data but the model
   * never restarts it.
   */
  readonly #standalone: StandaloneChart | undefined;

  /**
   * @param mayLeaveModel - Whether a process with durable data restarts even if the model has no
   *   crashes.
   */
  constructor(graph: LocalStepGraph, model: Model, mayLeaveModel: boolean) {
    const { edges, ignored, declaration } = graph;
    // Steps that emit events reveal the most about the state, so they come first.
    const rank = ({ from, to, step }: StepEdge) =>
      2 * Number(step.emitted.length === 0) + Number(from === to);
    this.#graph = graph;
    this.#model = model;
    this.#leaving = Map.groupBy(
      [...edges, ...ignored].sort((one, other) => rank(one) - rank(other)),
      ({ from }) => from,
    );
    this.#tree = searchTree(0, (node) => this.#leaving.get(node) ?? [], Infinity);
    const ways = [...this.#tree.keys()].slice(0, nodesMax).map((node) => this.#findOutput(node));
    this.#distinguishingPaths = [
      ...new Map(ways.map((way) => [way.map(({ step }) => step.label).join(), way])).values(),
    ];
    const isImplied = mayLeaveModel && findRestarts(model, declaration) === 'implied';
    this.#standalone = isImplied ? new StandaloneChart(declaration) : undefined;
  }

  /** Lists the first continuation of every transition, then the second, and so on. */
  *[Symbol.iterator](): Generator<Continuation> {
    let open = this.#graph.edges
      .filter((edge) => this.#tree.has(edge.from) && edge.from !== edge.to && !isCrash(edge))
      // Shuffle, so that transitions far from the start are also tested if the test stops early.
      .map((edge, at) => ({ edge, rank: mixBits(at) }))
      .sort((one, other) => one.rank - other.rank);
    for (let round = 0; open.length > 0; round += 1) {
      const next = [];
      for (const item of open) {
        const found = this.#continue([...pathIn(this.#tree, item.edge.from), item.edge], round);
        if (found.length > 0) next.push(item);
        yield* found;
      }
      open = next;
    }
  }

  #continue(path: readonly StepEdge[], round: number): readonly Continuation[] {
    const last = path.at(-1)!;
    const restart = this.#findRestart(last);
    const found = [path, ...(restart ? [[...path, ...restart]] : [])].flatMap(
      (prefix): Continuation[] => {
        const suffix = this.#listSuffixes(prefix.at(-1)!.to)[round];
        return suffix
          ? [{ steps: this.#reveal([...prefix, ...suffix], round), undeclared: [] }]
          : [];
      },
    );
    const exit = this.#listExits(last.to)[round];
    return this.#standalone && (exit || round === 0)
      ? [...found, this.#restartAlone(path, exit)]
      : found;
  }

  /**
   * The paths to append at a node: each single outgoing edge, and then each distinguishing path
   * that can be followed from there.
   */
  #listSuffixes(node: number): readonly (readonly StepEdge[])[] {
    const follow = (way: readonly StepEdge[]) => {
      const own: StepEdge[] = [];
      for (const { step } of way) {
        const like = this.#leaving
          .get(own.at(-1)?.to ?? node)
          ?.find((edge) => edge.step.label === step.label);
        if (like === undefined) return [];
        own.push(like);
      }
      return own.length > 1 ? [own] : [];
    };
    return this.#suffixes.getOrInsertComputed(node, () => {
      const exits = this.#listExits(node).map((exit) => [exit]);
      return exits.length === 0 ? [[]] : [...exits, ...this.#distinguishingPaths.flatMap(follow)];
    });
  }

  #listExits(node: number): readonly StepEdge[] {
    return this.#leaving.get(node)?.filter((edge) => !isCrash(edge)) ?? [];
  }

  /**
   * The two edges that crash the process after the given edge and restart it with its durable data,
   * if the model has them.
   */
  #findRestart({ to, step }: StepEdge): readonly StepEdge[] | undefined {
    const durable = durablePart(
      step.state!.context as Record<string, unknown>,
      this.#graph.declaration.durable,
    );
    for (const crash of this.#leaving.get(to)?.filter(isCrash) ?? []) {
      const restart = this.#listExits(crash.to).find((edge) =>
        isAlike(inputOf(edge)?.recovered, durable),
      );
      if (restart !== undefined) return [crash, restart];
    }
    return undefined;
  }

  #reveal(path: readonly StepEdge[], round: number): readonly ExpectedStep[] {
    const { to } = path.at(-1)!;
    const loops = this.#listExits(to).filter((edge) => edge.to === to);
    const first = loops.length > loopsMax ? (round * loopsMax) % loops.length : 0;
    return [...path, ...loops.slice(first, first + loopsMax), ...this.#findOutput(to)].map(
      ({ step }) => step,
    );
  }

  /**
   * A shortest path that leaves a node and ends with a step that emits an event. Empty if no such
   * step is near.
   */
  #findOutput(start: number): readonly StepEdge[] {
    return this.#toOutput.getOrInsertComputed(start, () => {
      const tree = searchTree(start, (node) => this.#listExits(node), nodesMax);
      for (const node of tree.keys()) {
        const output = this.#listExits(node).find(
          ({ from, to, step }) => (from !== start || to !== start) && step.emitted.length > 0,
        );
        if (output !== undefined) return [...pathIn(tree, node), output];
      }
      return [];
    });
  }

  /**
   * Continues a path with a crash and a restart that the model doesn't have. Afterwards the process
   * gets only stimuli, and at most one message that was in flight before the crash.
   */
  #restartAlone(path: readonly StepEdge[], exit: StepEdge | undefined): Continuation {
    const chart = this.#standalone!;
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

/**
 * A breadth-first search tree: maps each node, nearest first, to the last edge of a shortest path
 * to it.
 */
type Tree = ReadonlyMap<number, StepEdge | undefined>;

function searchTree(
  start: number,
  listFrom: (node: number) => readonly StepEdge[],
  sizeMax: number,
): Tree {
  const tree = new Map<number, StepEdge | undefined>([[start, undefined]]);
  for (const node of tree.keys()) {
    if (tree.size >= sizeMax) break;
    for (const edge of listFrom(node)) if (!tree.has(edge.to)) tree.set(edge.to, edge);
  }
  return tree;
}

function pathIn(tree: Tree, node: number): readonly StepEdge[] {
  const way: StepEdge[] = [];
  for (let edge = tree.get(node); edge !== undefined; edge = tree.get(edge.from)) way.push(edge);
  return way.reverse();
}

function isCrash({ step }: StepEdge): boolean {
  return step.cause.kind === 'crash';
}

function inputOf({ step: { cause } }: StepEdge): { readonly recovered?: unknown } | undefined {
  return cause.kind === 'start' ? (cause.input as object | undefined) : undefined;
}
