import type { AnyMachineSnapshot, AnyStateNode, AnyTransitionDefinition } from 'xstate';
import { placesIn } from '../xstate.ts';

/** The active states, the history and the status of a snapshot as texts. */
interface PlaceTexts {
  /** The text with all states in the order in which XState entered them. */
  readonly entered: string;
  /** The text with the active states in document order, and the history in the order of entry. */
  readonly visible: string;
  /** The text with all states in document order. */
  readonly sorted: string;
}

/**
 * An interned list of states, such as the active ones, with cached facts about it. XState creates a
 * new array in each step that has a target, but equal arrays have the same `Configuration`.
 */
interface Configuration {
  /** The configurations that extend this one by one state, as in a trie. */
  readonly longer: WeakMap<AnyStateNode, Configuration>;
  /**
   * Whether any state in the list has an `always` transition, or is inside a state that has one.
   */
  readonly hasAlways: boolean;
  /** The texts for a running chart that has these active states and no history. */
  texts: PlaceTexts | undefined;
  /** For each event type, whether any of the states has a transition for it. */
  heard: Map<string, boolean> | undefined;
  /** The transitions that XState selects for each type of event. Null if guards decide. */
  selections: Map<string, readonly AnyTransitionDefinition[] | null> | undefined;
}

const empty = newConfiguration(false);
let last = { nodes: [] as readonly AnyStateNode[], configuration: empty };

/** The configuration of these states, in this order. */
export function configurationOf(nodes: readonly AnyStateNode[]): Configuration {
  if (nodes === last.nodes) return last.configuration;
  let configuration = empty;
  for (let at = 0; at < nodes.length; at += 1) {
    const { longer, hasAlways } = configuration;
    const node = nodes[at]!;
    const known = longer.get(node);
    configuration = known ?? newConfiguration(hasAlways || isUnderAlways(node));
    if (known === undefined) longer.set(node, configuration);
  }
  last = { nodes, configuration };
  return configuration;
}

/**
 * Whether a state or an ancestor has an `always` transition. After entering a history state, XState
 * may leave a parent out of the active states, but still searches it for transitions.
 */
function isUnderAlways({ always = [], parent }: AnyStateNode): boolean {
  return always.length > 0 || (parent !== undefined && isUnderAlways(parent));
}

function newConfiguration(hasAlways: boolean): Configuration {
  return {
    longer: new WeakMap(),
    hasAlways,
    texts: undefined,
    heard: undefined,
    selections: undefined,
  };
}

/** The active states, the history and the status of a snapshot, as texts. */
export function placeTexts(snapshot: AnyMachineSnapshot): PlaceTexts {
  const { active, history } = placesIn(snapshot);
  const own = textsOf(active);
  const ids = Object.keys(history);
  if (ids.length === 0 && snapshot.status === 'active') return own;
  let entered: string = snapshot.status;
  let sorted: string = snapshot.status;
  for (const id of ids.sort()) {
    const left = textsOf(history[id] ?? []);
    entered += JSON.stringify(id) + left.entered;
    sorted += JSON.stringify(id) + left.sorted;
  }
  return {
    entered: own.entered + entered,
    visible: own.sorted + entered,
    sorted: own.sorted + sorted,
  };
}

function textsOf(nodes: readonly AnyStateNode[]): PlaceTexts {
  const configuration = configurationOf(nodes);
  if (configuration.texts !== undefined) return configuration.texts;
  const sorted = `[${sortedPositionsOf(nodes).join()}]`;
  return (configuration.texts = {
    entered: `[${positionsOf(nodes).join()}]`,
    visible: sorted,
    sorted,
  });
}

/** The positions of the nodes in document order, which are unique within a chart. */
export function positionsOf(nodes: readonly AnyStateNode[]): readonly number[] {
  return nodes.map(({ order }) => order);
}

/** The positions of the nodes, ascending, whatever the order in which they were entered. */
export function sortedPositionsOf(nodes: readonly AnyStateNode[]): readonly number[] {
  return positionsOf(nodes).toSorted((left, right) => left - right);
}
