import type { AnyStateMachine, AnyStateNode, AnyTransitionDefinition } from 'xstate';
import { nodesOf } from './chart.ts';
import { actorEvents, stateDoneType } from '../xstate.ts';

/** A state or a transition of a chart. */
export interface ChartPart {
  readonly kind: 'state' | 'transition';
  /**
   * The path of a state: `working.waiting`. The position of a transition: `prepared.on.commit`,
   * `waiting.after.voteTimeout`. If several transitions are tried in order, an index is added:
   * `starting.always[2]`.
   */
  readonly name: string;
  /** The state itself, or the source of the transition. */
  readonly node: AnyStateNode;
  /** Undefined for a state. */
  readonly transition: AnyTransitionDefinition | undefined;
}

/**
 * Lists every state and transition of a chart in document order. The root is left out because it is
 * always active, and history states because they are never active.
 */
export function partsOf(chart: AnyStateMachine): readonly ChartPart[] {
  return nodesOf(chart).flatMap((node) => [...statePart(node), ...transitionParts(node)]);
}

function statePart(node: AnyStateNode): readonly ChartPart[] {
  if (node.path.length === 0 || node.type === 'history') return [];
  return [{ kind: 'state', name: node.path.join('.'), node, transition: undefined }];
}

function transitionParts(node: AnyStateNode): readonly ChartPart[] {
  const lists = [...node.transitions].map(([descriptor, transitions]) => ({
    place: placeOf(node, descriptor),
    transitions,
  }));
  return [...lists, { place: 'always', transitions: node.always ?? [] }].flatMap(
    ({ place, transitions }) =>
      transitions.map((transition, index): ChartPart => {
        const which = transitions.length > 1 ? `[${index}]` : '';
        const name = [...node.path, `${place}${which}`].join('.');
        return { kind: 'transition', name, node, transition };
      }),
  );
}

/**
 * The position at which the author wrote the transitions that XState stores under this descriptor.
 */
function placeOf(node: AnyStateNode, descriptor: string): string {
  const delayed = node.after.find(({ eventType }) => eventType === descriptor);
  if (delayed !== undefined) return `after.${String(delayed.delay)}`;
  if (descriptor === stateDoneType(node.id)) return 'onDone';
  return invokePlaceOf(node, descriptor) ?? `on.${descriptor}`;
}

/**
 * The position of a transition on an invoked actor's event: `invoke.onDone`, or `invoke[1].onDone`
 * if the state invokes several actors.
 */
function invokePlaceOf(node: AnyStateNode, descriptor: string): string | undefined {
  const places = node.invoke.flatMap((invoked, index) => {
    const types = actorEvents(invoked.id);
    const which = node.invoke.length > 1 ? `[${index}]` : '';
    return (['onDone', 'onError', 'onSnapshot'] as const)
      .filter((key) => types[key] === descriptor && invoked[key] !== undefined)
      .map((key) => `invoke${which}.${key}`);
  });
  return places[0];
}

/**
 * The type of the marker action that reports that a step has entered a state or taken a transition.
 */
const passedType = 'faultline.passed';

/**
 * The transitions that only forbid an event. They get no marker action, because XState would then
 * treat them as doing something.
 */
const forbidding = new WeakMap<AnyTransitionDefinition, ChartPart>();

/**
 * Adds marker actions to a chart, so that its steps report the states that they enter and the
 * transitions that they take: see {@link PassedParts}. It changes the chart, so pass a copy of the
 * user's.
 */
export function reportParts(machine: AnyStateMachine): void {
  for (const part of partsOf(machine)) {
    const { node, transition } = part;
    const effect = { type: passedType, params: part };
    // The lists of effects may belong to the author, so replace them instead of changing them.
    if (transition === undefined) node.entry = [effect, ...node.entry];
    else if (!acts(transition)) forbidding.set(transition, part);
    else Object.assign(transition, { actions: [effect, ...transition.actions] });
  }
}

/** Whether a transition has a target or an action. Otherwise it only forbids an event. */
export function acts({ target, actions }: AnyTransitionDefinition): boolean {
  return target !== undefined || actions.length > 0;
}

/**
 * Collects the states that a step enters and the transitions that it takes, in order. This includes
 * the states that an `always` passes through. Of conflicting transitions in parallel states, only
 * the one that XState takes is included.
 */
export class PassedParts {
  #path = start;
  #hasActed = false;
  /** The last state or transition that a marker action has reported. */
  #last: ChartPart | undefined;

  /**
   * The states and transitions so far, in order. Steps with the same sequence get the same array.
   */
  get all(): readonly ChartPart[] {
    return (this.#path.parts ??= partsOn(this.#path));
  }

  /**
   * The state whose actions are running now: the state that was last entered, or the source of the
   * last transition.
   */
  get state(): string | undefined {
    const path = this.#last?.node.path ?? [];
    return path.length < 2 ? path[0] : path.join('.');
  }

  /** Whether a machine has taken a transition, other than one that only forbids an event. */
  get hasActed(): boolean {
    return this.#hasActed;
  }

  /**
   * Records the state or transition that a marker action reports. Returns false for other actions.
   */
  pass({ type, params }: { readonly type: string; readonly params: unknown }): boolean {
    if (type !== passedType) return false;
    this.#last = params as ChartPart;
    this.#add(this.#last);
    return true;
  }

  /** Notes the transitions of a microstep, which include conflicting ones. */
  take(transitions: readonly AnyTransitionDefinition[]): void {
    for (const transition of transitions) {
      const part = forbidding.get(transition);
      if (part !== undefined) this.#add(part);
      this.#hasActed ||= acts(transition);
    }
  }

  #add(part: ChartPart): void {
    const before = this.#path;
    let path = before.next.get(part);
    if (path === undefined) {
      path = { before, part, next: new WeakMap(), parts: undefined };
      before.next.set(part, path);
    }
    this.#path = path;
  }
}

/** A sequence of states and transitions that some step has visited, as a node of a trie. */
interface Path {
  readonly before?: Path;
  readonly part?: ChartPart;
  readonly next: WeakMap<ChartPart, Path>;
  parts: readonly ChartPart[] | undefined;
}

const start: Path = { next: new WeakMap(), parts: [] };

function partsOn(last: Path): readonly ChartPart[] {
  const parts: ChartPart[] = [];
  for (let path = last; path.before !== undefined; path = path.before) parts.push(path.part!);
  return parts.reverse();
}
