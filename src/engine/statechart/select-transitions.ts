import type {
  AnyMachineSnapshot,
  AnyStateMachine,
  AnyStateNode,
  AnyTransitionDefinition,
  EventObject,
  StateValue,
} from 'xstate';

/** Evaluates the guards for an event, and returns the transitions that XState takes. */
export type SelectTransitions = (
  snapshot: AnyMachineSnapshot,
  event: EventObject,
) => readonly AnyTransitionDefinition[];

/**
 * Selects transitions like XState, but lists the candidates only once for each state and type of event. XState's own
 * search takes longer than most guards, and most events are rejected.
 *
 * Outside parallel states, the first candidate whose guard accepts the event is selected, from the innermost state to the
 * root. All other cases are left to XState: regions, combined guards, parameters, partial wildcards and errors.
 *
 * Source: XState 5.33, `transitionNode` and `StateNode.next`.
 */
export function fastSelection(
  machine: AnyStateMachine,
  byXState: SelectTransitions,
): SelectTransitions {
  const known = new Map<AnyStateNode, CandidatesByType>();
  let lastValue: StateValue | undefined;
  let leaf: AnyStateNode | undefined;
  let byType: CandidatesByType | undefined;
  const candidatesFor = (value: StateValue, type: string) => {
    // A search tries all events in one state before it goes on.
    if (value !== lastValue) {
      lastValue = value;
      leaf = innermostState(machine.root as AnyStateNode, value);
      byType = leaf && known.get(leaf);
      if (leaf !== undefined && byType === undefined) known.set(leaf, (byType = new Map()));
    }
    if (byType === undefined) return null;
    let candidates = byType.get(type);
    if (candidates === undefined) byType.set(type, (candidates = listCandidates(leaf!, type)));
    return candidates;
  };
  return (snapshot, event) => {
    const candidates = candidatesFor(snapshot.value as StateValue, event.type);
    if (candidates === null) return byXState(snapshot, event);
    const context: unknown = snapshot.context;
    try {
      for (const { guard, selected } of candidates) {
        if (guard === undefined || guard({ context, event }, undefined)) return selected;
      }
    } catch (error) {
      // XState's error says where the guard is.
      byXState(snapshot, event);
      throw error;
    }
    return noTransitions;
  };
}

const noTransitions: readonly AnyTransitionDefinition[] = [];

/** Null if XState has to select. */
type CandidatesByType = Map<string, readonly Candidate[] | null>;

interface Candidate {
  readonly guard: ((given: object, params: undefined) => unknown) | undefined;
  readonly selected: readonly [AnyTransitionDefinition];
}

/** Undefined if several regions are active. */
function innermostState(node: AnyStateNode, value: StateValue): AnyStateNode | undefined {
  const [key, ...others] = typeof value === 'string' ? [value] : Object.keys(value);
  if (key === undefined) return node;
  // XState takes such a key for an id.
  if (others.length > 0 || key.startsWith('#')) return undefined;
  const child = node.states[key] as AnyStateNode;
  return typeof value === 'string' ? child : innermostState(child, value[key]!);
}

function listCandidates(leaf: AnyStateNode, type: string): readonly Candidate[] | null {
  const guards = leaf.machine.implementations.guards as Readonly<Record<string, unknown>>;
  const candidates: Candidate[] = [];
  for (let node: AnyStateNode | undefined = leaf; node !== undefined; node = node.parent) {
    const { transitions } = node;
    if ([...transitions.keys()].some((descriptor) => descriptor.endsWith('.*'))) return null;
    for (const transition of [...new Set([type, '*'])].flatMap(
      (key) => transitions.get(key) ?? [],
    )) {
      const given: unknown = transition.guard;
      const guard = typeof given === 'string' ? guards[given] : given;
      const isPlain = typeof guard === 'function' && !('check' in guard);
      if (given !== undefined && !isPlain) return null;
      candidates.push({ guard: guard as Candidate['guard'], selected: [transition] });
    }
  }
  return candidates;
}
