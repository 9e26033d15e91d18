import { runFunctionsIn } from '../functions/outer-variables.ts';
import { hearsIn, matchesType, nodesOf } from '../statechart/chart.ts';
import type { EventData } from '../system/action.ts';
import { contextsIn } from './found-values.ts';
import type { ProcessTable } from '../system/process-table.ts';
import type { StateSlots } from '../system/state-slots.ts';
import type { ProcessDeclaration } from '../../protocol/process-declarations.ts';
import { closestName } from '../../protocol/nearest.ts';
import { isObject } from '../../protocol/records.ts';
import { confirmAbsent, keyKindsIn, keysBeside } from './absent-keys.ts';
import { knownCalls, MissedKeys, repeaterOf } from './known-calls.ts';

/** A field that a chart reads in the replies of a ready-made server, and that none of them has. */
export interface AbsentReplyField {
  /** The role of the chart. */
  readonly role: string;
  /** The role of the server. */
  readonly server: string;
  /** The type of the replies. */
  readonly reply: string;
  /** The name of the field, with its path: `paths[].sequence`. */
  readonly name: string;
  /** The most similar field that the replies have. */
  readonly nearest: string | null;
  /** Whether servers send a field of this name only if a request or an option asks for it. */
  readonly isOptional: boolean;
}

/**
 * Finds the fields that charts read from the replies and notifications of ready-made servers, but
 * that these never have. Without type checks, such a field is just undefined, so a guard is false
 * and the search misses every state behind that guard.
 *
 * @param isExplored - Whether the search is complete. If not, fields that a later reply may have
 * are left out.
 *
 * Cost: each distinct local step on a server's message once more. Nothing without servers.
 */
export function findAbsentReplyFields(
  stateSlots: StateSlots,
  isExplored: boolean,
): readonly AbsentReplyField[] {
  const { processes } = stateSlots;
  if (processes.every(({ declaration }) => declaration.server === undefined)) return [];
  const replies = repliesIn(stateSlots);
  const roles = Map.groupBy(processes, ({ declaration }) => declaration.role);
  return [...roles].flatMap(([role, receivers]) => {
    const { chart } = receivers[0]!.declaration;
    const data = () => [
      processes.map(({ declaration }) => declaration.id),
      receivers.map((process) => [...contextsIn(stateSlots, processes.indexOf(process))]),
      [...replies.keys()],
    ];
    const kinds = keyKindsIn(chart, data);
    return [...repeatSteps(receivers, replies)].flatMap(([{ server, type, events }, copies]) =>
      [...copies.paths].flatMap((missed) => {
        const absent = confirmAbsent(missed, () => events, kinds);
        if (absent === undefined) return [];
        const { name, known, similar } = absent;
        const path = missed.slice(1);
        const mayComeLater = varyingFields.some((field) => path.includes(field));
        if (!isExplored && similar === undefined && mayComeLater) return [];
        const owners = [...Map.groupBy(eventsTo(receivers, stateSlots), (event) => event.type)]
          .filter(([, some]) => keysBeside(some, path) === undefined)
          .map(([owner]) => owner);
        if (owners.length > 0 && !isInOwnCode(chart, path.at(-1)!, type, owners)) return [];
        const isOptional = optionalFields.includes(name);
        const fields = known.filter((key) => key !== 'type' && key !== 'from');
        const nearest = isOptional ? undefined : closestName(name, fields);
        return { role, server, reply: type, name, nearest: nearest ?? null, isOptional };
      }),
    );
  });
}

/**
 * The reply fields that a server only sends if a request or an option asks for them: see
 * `docs/reference/servers.md`.
 */
const optionalFields = ['call', 'fields', 'version', 'czxid', 'mzxid', 'ephemeralOwner'];

/** The fields whose presence or contents can differ between two replies of one type. */
const varyingFields = ['call', 'fields', 'value', 'changes', 'results'];

/** All messages of one type that the servers of one role have sent. */
interface Replies {
  readonly server: string;
  readonly type: string;
  readonly events: readonly object[];
}

/**
 * Maps each message of a server to the group of all messages with the same type and server role.
 */
function repliesIn({ messageTable, model }: StateSlots): ReadonlyMap<object, Replies> {
  const sent = messageTable.messages.flatMap(({ event, from }) => {
    const { role, server } = model.processes[from]!;
    return server === undefined ? [] : { role, event };
  });
  const replies = new Map<object, Replies>();
  for (const some of Map.groupBy(sent, ({ role, event }) => `${role} ${event.type}`).values()) {
    const events = some.map(({ event }) => event);
    const alike = { server: some[0]!.role, type: events[0]!.type, events };
    for (const event of events) replies.set(event, alike);
  }
  return replies;
}

/**
 * Repeats each step that handles a server's reply, and collects the missing keys that it reads from
 * the event.
 */
function repeatSteps(
  receivers: readonly ProcessTable[],
  replies: ReadonlyMap<object, Replies>,
): ReadonlyMap<Replies, MissedKeys> {
  const missed = new Map<Replies, MissedKeys>();
  for (const receiver of receivers) {
    if (receiver.declaration.server !== undefined) continue;
    const repeat = repeaterOf(receiver);
    for (const { state, trigger } of knownCalls(receiver)) {
      const alike = trigger?.kind === 'event' ? replies.get(trigger.event) : undefined;
      if (alike === undefined) continue;
      const from = receiver.states.stateAt(state);
      if (!hearsIn(from.snapshot, alike.type)) continue;
      repeat(
        from,
        trigger!,
        missed.getOrInsertComputed(alike, () => new MissedKeys(['event'])),
      );
    }
  }
  return missed;
}

/** The messages and stimuli that some processes get. */
function eventsTo(
  receivers: readonly ProcessTable[],
  { messageTable, processes }: StateSlots,
): readonly EventData[] {
  const messages = messageTable.messages.filter(({ to }) => receivers.includes(processes[to]!));
  return [...messages, ...receivers.flatMap(({ stimuli }) => stimuli)].map(({ event }) => event);
}

type Chart = ProcessDeclaration['chart'];

/**
 * Whether a field is read by name in code that handles the event `type` and that handles none of
 * the event types in `owners`, which do have the field. Shared code, such as the guard of a
 * wildcard, may well read a field that only some of its events have.
 */
function isInOwnCode(chart: Chart, field: string, type: string, owners: readonly string[]) {
  const shared = new Set(owners.flatMap((owner) => functionsFor(chart, owner)));
  const own = functionsFor(chart, type).filter((code) => !shared.has(code));
  return keyKindsIn(own, () => []).isField(field);
}

/**
 * The guards and actions of the transitions for a type of event, and the entry actions of their
 * targets.
 */
function functionsFor(chart: Chart, type: string): readonly object[] {
  const named = (kind: 'guards' | 'actions', given: unknown): unknown => {
    const name: unknown = isObject(given) ? given.type : given;
    return [given, typeof name === 'string' && chart.implementations[kind][name]];
  };
  const code = nodesOf(chart)
    .flatMap(({ transitions }) => [...transitions])
    .flatMap(([descriptor, transitions]) => (matchesType(descriptor, type) ? transitions : []))
    .map(({ guard, actions, target = [] }) => ({
      guard: named('guards', guard),
      actions: [...actions, ...target.flatMap(({ entry }) => entry)].map((one) =>
        named('actions', one),
      ),
    }));
  return runFunctionsIn(code);
}
