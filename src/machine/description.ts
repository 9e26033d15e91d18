import type { AnyStateMachine } from 'xstate';
import { knownKind, type ActorKind } from '../engine/statechart/actor-logic.ts';
import { nodesOf } from '../engine/statechart/chart.ts';
import {
  invokedBy,
  outlineWithCode,
  renamedOutline,
  type ChartOutline,
} from '../engine/statechart/chart-outline.ts';
import { descriptorsOf } from '../engine/statechart/event-types.ts';
import { isMachine } from '../engine/statechart/xstate.ts';
import { groupedBy } from './transitions.ts';

/** What a page says about a machine, as plain data. None of it comes from running the machine. */
export interface MachineDescription {
  /** Identifies the machine, also if several files import it. */
  readonly key: string;
  /** Its id, or its name if it has none. */
  readonly title: string;
  readonly outline: ChartOutline;
  /** The event types and wildcards that it handles. */
  readonly events: readonly string[];
  readonly actors: readonly DescribedActor[];
  readonly notes: AuthorNotes;
}

/** An actor that a machine invokes, or can spawn. */
export interface DescribedActor {
  readonly name: string;
  /** Undefined if the program provides it, or if its logic is the author's own. */
  readonly kind?: ActorKind | undefined;
  /** The paths of the states that invoke it. */
  readonly states: readonly string[];
  /** The key of its description, if it is a machine. */
  readonly machine?: string | undefined;
}

/** What only the source text says about a machine. */
export interface AuthorNotes {
  /** The doc comment of the machine. */
  readonly about?: string | undefined;
  /** The doc comments of its parts, by kind and name: `state form.editing`, `transition form.on.send`, `guard isPaid`. */
  readonly comments: Readonly<Record<string, string>>;
  /** The fields of each event type, as they are declared: `code: string`. */
  readonly payloads: Readonly<Record<string, readonly string[]>>;
}

/** What is known of a machine besides the machine itself. */
export type MachineIdentity = Pick<MachineDescription, 'key' | 'title'> & {
  readonly notes?: AuthorNotes | undefined;
};

/**
 * Describes a machine, and all machines that it invokes or can spawn.
 *
 * @param identify - Gets a machine, and its name as an actor of another one.
 * @returns The machine itself first.
 * @throws FaultlineError `FL211` when an initial state does not exist.
 */
export function describeMachines(
  first: AnyStateMachine,
  identify: (machine: AnyStateMachine, actor: string | undefined) => MachineIdentity,
): readonly MachineDescription[] {
  // The map grows while it is visited.
  const family = new Map([[first.config, { machine: first, ...identify(first, undefined) }]]);
  const descriptions: MachineDescription[] = [];
  for (const { machine, key, title, notes = { comments: {}, payloads: {} } } of family.values()) {
    const actors = actorsOf(machine).map(({ name, logic, states }): DescribedActor => {
      if (!isMachine(logic)) return { name, states, kind: knownKind(logic) };
      const child = family.get(logic.config) ?? { machine: logic, ...identify(logic, name) };
      family.set(logic.config, child);
      return { name, states, kind: 'machine', machine: child.key };
    });
    const outline = renamedOutline(outlineWithCode(machine), title);
    const events = [...new Set(descriptorsOf(machine.root))];
    descriptions.push({ key, title, outline, events, actors, notes });
  }
  return descriptions;
}

/** Each logic that a machine invokes or names, under each of its names. */
function actorsOf(machine: AnyStateMachine) {
  const named = Object.entries<unknown>(machine.implementations.actors);
  const uses = [
    ...nodesOf(machine).flatMap((node) =>
      invokedBy(node).map((actor) => ({ ...actor, states: [node.path.join('.')] })),
    ),
    ...named.map(([name, logic]) => ({ name, logic, states: [] })),
  ];
  return [...groupedBy(uses, ({ name }) => name).values()]
    .flatMap((sameName) => [...groupedBy(sameName, ({ logic }) => logic).values()])
    .map((same) => ({ ...same[0]!, states: [...new Set(same.flatMap(({ states }) => states))] }));
}
