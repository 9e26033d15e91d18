import * as xstate from 'xstate';
import type { AnyStateMachine, AnyStateNode, EventObject } from 'xstate';
import type { MachineEvent, MachineNotes } from '../../protocol/machine.ts';
import {
  refersTo,
  keyOf,
  parseFunction,
  unwrap,
  type ParsedFunction,
  type SyntaxNode,
} from '../../engine/functions/function-source.ts';
import { eventTypesOf } from '../../engine/functions/event-types.ts';
import type { ActorAnswers } from '../../protocol/role.ts';
import { knownKind } from '../../engine/statechart/actor-logic.ts';
import {
  hearsAt,
  invokedLogic,
  nodesOf,
  readyToExplore,
  type ChartRun,
} from '../../engine/statechart/chart.ts';
import { numbered, withFunctions } from './payload-examples.ts';
import { isId, lateLists, calledNames, Payload, payloadOf } from './payload.ts';
import { keyOfInvoke } from './structure.ts';
import { isRecord } from '../../protocol/records.ts';
import { actorEvents, isMachine } from '../../engine/xstate.ts';
import { TrialGuards } from './trial-guards.ts';
import { runProbe, type ProbeResult } from './probe-run.ts';
import { strictPolicy } from '../../protocol/policy.ts';

/** Examples of undeclared data that a machine reads. */
export interface ExamplePayloads {
  readonly events: readonly MachineEvent[];
  /**
   * An example of the machine's input. Undefined if the machine doesn't read its input, or if the
   * user has declared it.
   */
  readonly input?: unknown;
  readonly actors: Readonly<Record<string, ActorAnswers>>;
}

/**
 * The result of {@link examplePayloads}: the examples, and what the trial runs have shown about the
 * machine.
 */
export interface Probed extends Pick<ProbeResult, 'sizes' | 'missesValue'> {
  readonly examples: ExamplePayloads;
  /** Whether the machine reaches its initial state without an error. */
  readonly starts: boolean;
}

/** The most steps of one trial run. */
const stepsMax = 4000;

/** The number of steps with which each example of the input is tried. */
const stepsPerInput = 300;

/**
 * Finds out which payloads a machine expects: runs it with values that record how they are used,
 * and makes examples that can be used in the same way.
 *
 * @param types - The event types that the machine can receive.
 * @param parents - The machines that invoke this one. A machine can invoke itself.
 *
 * Cost: 10-20 µs per step, and a few thousand steps at most.
 */
export function examplePayloads(
  run: ChartRun,
  types: readonly string[],
  notes: MachineNotes,
  parents: readonly AnyStateMachine[] = [],
): Probed {
  if (parents.length === 0) calledNames.clear();
  const probed = probe(run, types, notes, parents);
  if (!isRecord(notes.input) || !probed.missesValue) return probed;
  // A field that the user's `input` leaves out may be optional, so such fields are generated only
  // if the machine fails without them.
  const madeUp = probe(run, types, { ...notes, input: undefined }, parents).examples.input;
  const input = completed(notes.input, madeUp);
  const whole = probe(run, types, { ...notes, input }, parents);
  const isBetter = !whole.missesValue || (whole.starts && !probed.starts);
  return isBetter ? { ...whole, examples: { ...whole.examples, input } } : probed;
}

/**
 * Fills the gaps in a value that the user has declared, such as the machine's input, with the
 * fields of a generated example. Declared fields stay as they are.
 */
function completed(declared: unknown, example: unknown): unknown {
  if (declared === undefined) return example;
  if (!isRecord(declared) || !isRecord(example)) return declared;
  const fields = Object.keys(example).map((key) => [key, completed(declared[key], example[key])]);
  return { ...declared, ...Object.fromEntries(fields) };
}

/**
 * How often a trial run is repeated because its errors have revealed more about a payload, such as
 * a missing method.
 */
const repeatsMax = 4;

function probe(
  { chart, policy }: ChartRun,
  types: readonly string[],
  {
    events = [],
    input,
    actors = {},
    types: declaredTypes,
    isOutOfTime = () => false,
  }: MachineNotes,
  parents: readonly AnyStateMachine[],
): Probed {
  const guards = new TrialGuards();
  const machine = readyToExplore(chart, undefined, (call) => guards.resultOf(call));
  const payloads = new Map<string, Payload>();
  const payloadFor = (kind: 'event' | 'output' | 'error', of: string): Payload => {
    const known = payloads.get(`${kind} ${of}`) ?? new Payload(kind);
    payloads.set(`${kind} ${of}`, known);
    return known;
  };
  const stimuliIn = (known: readonly MachineEvent[]): readonly EventObject[] =>
    types.flatMap((type) => {
      const declared = known.filter((event) => event.type === type);
      return declared.length > 0 ? declared : [payloadFor('event', type).asEvent({ type })];
    });
  const invocations = takeInvocations(machine);
  const answersOf = (node: AnyStateNode, known: ExamplePayloads['actors']) =>
    (invocations.get(node.id) ?? []).flatMap(({ id, key, logic }) => {
      const kind = knownKind(logic);
      const { onDone, onError } = actorEvents(id);
      const answer = (
        outcome: 'done' | 'error',
        type: string,
        field: 'output' | 'error',
      ): readonly EventObject[] => {
        const event = { type, actorId: id };
        const declared = known[key]?.[outcome];
        if (declared !== undefined) return declared.map((value) => ({ ...event, [field]: value }));
        return [payloadFor(field, key).asField(event, field) as EventObject];
      };
      return [
        // Of the actors whose code never runs, only promises have an output.
        ...(kind === 'promise' ? answer('done', onDone, 'output') : []),
        // Only let the actor fail if the machine has an `onError` for it. Otherwise XState itself
        // would read the error to stop the machine, and that would look like a use of the error by
        // the machine.
        ...(hearsAt(node, onError) ? answer('error', onError, 'error') : []),
      ];
    });
  const inputPayload = new Payload('input');
  const firstInput: unknown = input ?? inputPayload.asValue();
  const run = (
    given: unknown,
    known: Pick<ExamplePayloads, 'events' | 'actors'>,
    limit = stepsMax,
  ) => {
    const stimuli = stimuliIn(withFunctions(known.events));
    const answers = withFunctions(known.actors);
    return runProbe(
      { chart: machine, policy },
      payloadOf(given) ? given : withFunctions(given),
      guards,
      {
        isOver: (steps) => steps >= limit || isOutOfTime(),
        eventsFor: (nodes) => [
          ...stimuli,
          ...nodes.flatMap((node) =>
            node.after.map(({ eventType }) => ({ type: String(eventType) })),
          ),
          ...nodes.flatMap((node) => answersOf(node, answers)),
        ],
        inputsFor: (node) => (invocations.get(node.id) ?? []).map((invocation) => invocation.input),
      },
    );
  };
  lateLists.clear();
  let explored = run(firstInput, { events, actors });
  for (let repeat = 0; explored.hasLearned && repeat < repeatsMax; repeat += 1) {
    guards.tryAgain();
    explored = run(firstInput, { events, actors });
  }
  const fromInput = explored.copiesInput
    ? partsRead(chart).filter((part) => !explored.sizes.has(part))
    : [];
  for (const part of fromInput) inputPayload.addField(part);
  if (lateLists.size > 0 || fromInput.length > 0) {
    guards.tryAgain();
    explored = run(firstInput, { events, actors });
  }
  const { listed } = explored;
  const found = (kind: 'event' | 'output' | 'error', name: string) => {
    const payload = payloads.get(`${kind} ${name}`);
    if (payload?.isUsed !== true) return undefined;
    const found = payload.examples();
    // If the machine only passes the event on and reads no field, the event needs no payload.
    if (kind === 'event' && Object.keys(found[0] as object).length === 0) return undefined;
    // If the machine adds the payload to a list, make several with different ids, because it may
    // refuse the same id twice.
    const hasId = listed.has(name) && idIn(found[0]) !== undefined;
    if (kind !== 'event' || found.length > 1 || !hasId) return found;
    return Array.from({ length: itemsNeeded(machine) }, (_, index) =>
      index === 0 ? found[0] : numbered(found[0], index, 2),
    );
  };
  const invoked = [...invocations.values()].flat();
  const keys = [...new Set(invoked.map(({ key }) => key))];
  const children = [
    ...invoked.map(({ key, logic }) => [key, logic] as const),
    ...Object.entries<unknown>(chart.implementations.actors),
  ];
  const examples = {
    events: withListedIds(
      types.flatMap((type) =>
        (found('event', type) ?? []).map((fields) => ({ type, ...(fields as object) })),
      ),
      listed,
    ),
    actors: {
      ...actorsOfChildren(new Map(children), { actors, isOutOfTime, types: declaredTypes }, [
        ...parents,
        chart,
      ]),
      ...Object.fromEntries(
        keys.flatMap((key) => {
          const done = found('output', key);
          const error = found('error', key);
          if (done === undefined && error === undefined) return [];
          return [[key, { ...(done && { done }), ...(error && { error }) }]];
        }),
      ),
    },
  };
  const resultOfRun = ({ sizes, reached, missesValue, ceilingOf }: ProbeResult) => ({
    sizes: new Map(
      [...sizes].map(([part, size]) => [
        part,
        Math.max(size, guards.asWritten(() => ceilingOf(part)) ?? 0),
      ]),
    ),
    starts: reached > 0,
    missesValue,
  });
  if (payloads.size === 0 && !inputPayload.isUsed) return { examples, ...resultOfRun(explored) };
  // Repeat the trial run with the generated examples in place of the proxies for unknown payloads.
  // A concrete value, such as an id, can make the machine read data that it didn't read with a
  // proxy.
  const known = {
    events: [...events, ...examples.events],
    actors: { ...examples.actors, ...actors },
  };
  if (!inputPayload.isUsed) return { examples, ...resultOfRun(run(input, known)) };
  // A check starts the machine with a single input. So take the example with which the machine
  // reaches the most states: an example such as `{ disabled: true }` could keep it from doing
  // anything.
  const inputs = inputPayload.examples();
  const reach = (one: unknown, steps: number) =>
    guards.asWritten(() => run(one, known, steps).reached);
  const reached = inputs.map((one) => reach(one, inputs.length > 1 ? stepsPerInput : 0));
  // If no example lets the machine start, try an empty input: a field with methods can't be
  // generated, but may be optional.
  const isEmptyBetter = Math.max(...reached) === 0 && reach({}, 0) > 0;
  const best = isEmptyBetter ? {} : inputs[reached.indexOf(Math.max(...reached))];
  return { examples: { ...examples, input: best }, ...resultOfRun(run(best, known)) };
}

/** The fields of the context that the code of a machine names, as in `context.limit`. */
function partsRead(chart: AnyStateMachine): readonly string[] {
  return namesInCode(chart, (node, parsed) => {
    if (node.type !== 'MemberExpression' || !refersTo(node.object, 'context')) return undefined;
    const parent = parsed.parentOf(node);
    return parent?.type === 'CallExpression' && parent.callee === node ? undefined : keyOf(node);
  });
}

/**
 * Calls `nameIn` for each syntax node in a machine's guards and actions, and returns the distinct
 * names that it finds.
 */
export function namesInCode(
  { config, implementations }: AnyStateMachine,
  nameIn: (node: SyntaxNode, parsed: ParsedFunction) => string | undefined,
): readonly string[] {
  const parts = new Set<unknown>([config, implementations.guards, implementations.actions]);
  const names = new Set<string>();
  // The loop also visits the nested values that it adds. XState keeps the user's functions in
  // fields of its own objects.
  for (const part of parts) {
    if (Object(part) !== part || payloadOf(part) !== undefined || isMachine(part)) continue;
    for (const inside of Object.values(part as object)) parts.add(inside);
    const parsed = parseFunction(part);
    for (const name of parsed?.nodes.flatMap((node) => nameIn(node, parsed) ?? []) ?? [])
      names.add(name);
  }
  return [...names];
}

/** The id in a payload such as `{ id }` or `{ player: { id } }`. */
function idIn(payload: unknown, depth = 1): unknown {
  const fields = Object.entries((typeof payload === 'object' ? payload : undefined) ?? {});
  const own = fields.find(([name]) => isId(name));
  if (own !== undefined || depth === 0) return own?.[1];
  return fields.map(([, part]) => idIn(part, 0)).find((id) => id !== undefined);
}

/**
 * Gives events such as `{ type: 'ready', playerId }` the ids of the items that other events add to
 * a list.
 */
function withListedIds(
  events: readonly MachineEvent[],
  listed: ReadonlySet<string>,
): readonly MachineEvent[] {
  const ids = events
    .filter(({ type }) => listed.has(type))
    .map((event) => idIn(event))
    .filter((id) => id !== undefined);
  const all = events.flatMap((event) => {
    const field = Object.keys(event).find((name) => isId(name) && event[name] === name);
    if (field === undefined || listed.has(event.type) || ids.length === 0) return [event];
    return [...new Set(ids)].slice(0, itemsMax).map((id) => ({ ...event, [field]: id }));
  });
  return [...new Map(all.map((event) => [JSON.stringify(event), event])).values()];
}

/**
 * Examples for the machines that a machine invokes or spawns, by name: their events, and the
 * results of their actors.
 */
function actorsOfChildren(
  children: ReadonlyMap<string, unknown>,
  notes: MachineNotes,
  parents: readonly AnyStateMachine[],
): ExamplePayloads['actors'] {
  const machines = [...new Set(children.values())].filter(isMachine);
  const found = machines.flatMap((machine) => {
    if (parents.some(({ config }) => config === machine.config)) return [];
    const names = [...children.keys()].filter((name) => children.get(name) === machine);
    const declared = names.flatMap((name) =>
      Object.keys(notes.types?.actors?.[name]?.receives ?? {}),
    );
    const { all, unnamed } = eventTypesOf(machine, declared);
    const { events, actors } = examplePayloads(
      { chart: machine, policy: strictPolicy() },
      all,
      // Leave out the declared TypeScript types: they describe the parent machine's actors, not
      // those of this child.
      { ...notes, types: undefined },
      parents,
    ).examples;
    // The child's chart doesn't name the events that its wildcard transitions handle, so these
    // events are listed even if they have no payload.
    const bare = unnamed.filter((type) => events.every((event) => event.type !== type));
    const receives = [...events, ...bare.map((type) => ({ type }))];
    const own = receives.length === 0 ? [] : names.map((name) => ({ [name]: { receives } }));
    return [actors, ...own];
  });
  return Object.assign({}, ...found) as ExamplePayloads['actors'];
}

interface Invocation {
  readonly id: string;
  /** The name under which an `--events` file declares the actor's results. */
  readonly key: string;
  /** The `input` of the `invoke`: a value, or a function that computes it. */
  readonly input: unknown;
  readonly logic: unknown;
}

/**
 * Lists the invoked actors of a copy of a chart by the id of their state, and replaces them by
 * actors that do nothing. Without any actor, a step that sends an event to one would fail.
 */
function takeInvocations(machine: AnyStateMachine): ReadonlyMap<string, readonly Invocation[]> {
  const idle = xstate.fromTransition(() => undefined, undefined);
  return new Map(
    nodesOf(machine).map((node) => {
      const invoked = node.invoke.map(({ id, src, input }, index) => {
        return {
          id,
          key: keyOfInvoke({ id, src }, node),
          input: input as unknown,
          logic: invokedLogic(machine, node, index),
        };
      });
      Object.defineProperty(node, 'invoke', {
        value: invoked.map(({ id }) => ({ id, src: idle })),
      });
      return [node.id, invoked];
    }),
  );
}

/**
 * How many different items a list may need: as many as a guard compares its length with, such as
 * the players of a game.
 */
function itemsNeeded({ implementations, root }: AnyStateMachine): number {
  const guards = [
    ...Object.values(implementations.guards as Readonly<Record<string, unknown>>),
    ...nodesOf(root.machine as AnyStateMachine).flatMap(({ transitions, always = [] }) =>
      [...[...transitions.values()].flat(), ...always].map(({ guard }) => guard as unknown),
    ),
  ];
  const nodes = guards.flatMap((guard) => parseFunction(guard)?.nodes ?? []);
  const needed = nodes.flatMap((node) => {
    if (node.type !== 'BinaryExpression' || !/^(?:>=?|<|===?)$/.test(node.operator)) return [];
    if (keyOf(unwrap(node.left)) !== 'length') return [];
    const count = node.right.type === 'Literal' ? node.right.value : undefined;
    return typeof count === 'number' ? count + Number(node.operator === '>') : itemsIfComputed;
  });
  return Math.min(itemsMax, Math.max(2, ...needed));
}

/**
 * The most different items that are generated for a list, such as players of a game. More could be
 * added in too many orders.
 */
const itemsMax = 4;

/**
 * How many items a list gets if a guard compares its length with something other than a literal.
 */
const itemsIfComputed = 3;
