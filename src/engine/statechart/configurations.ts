import type { AnyMachineSnapshot, AnyStateNode, AnyTransitionDefinition } from 'xstate';
import { placesIn } from '../xstate.ts';

/** The active states, the history and the status of a snapshot as texts. */
interface PlaceTexts {
  /** In XState's order. */
  readonly entered: string;
  /** The same, but with the active states in document order. */
  readonly visible: string;
  /** All in document order. */
  readonly sorted: string;
}

/**
 * A list of states, such as the active ones, with what is known about it. XState makes a new list in each step that has a
 * target, but equal lists have the same configuration.
 */
interface Configuration {
  /** The configurations with one more state. */
  readonly longer: WeakMap<AnyStateNode, Configuration>;
  /** Whether any of its states has `always`, or is inside one that has. */
  readonly hasAlways: boolean;
  /** The texts of a running chart without history. */
  texts: PlaceTexts | undefined;
  /** For each type of event, whether it has a transition. */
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

/** After entering a history state, XState may leave a parent out of the active states, but still searches it. */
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

/** Writes the places of a snapshot. */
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
