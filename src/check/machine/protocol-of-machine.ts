import * as xstate from 'xstate';
import type { AnyStateMachine, AnyStateNode } from 'xstate';
import { FaultlineError } from '../../base/errors.ts';
import { dottedName, type SyntaxNode } from '../../engine/functions/function-source.ts';
import {
  itemsIn,
  type MachineEvent,
  type MachineNotes,
  type SingleMachine,
} from '../../protocol/machine.ts';
import { descriptorsOf, eventTypesOf } from '../../engine/functions/event-types.ts';
import { defineProtocol, type Protocol } from '../../protocol/protocol.ts';
import { role, type RoleOptions } from '../../protocol/role.ts';
import { transitionsLost } from './machine-from-json.ts';
import { madeUpArguments, readWhileMade } from './machine-factories.ts';
import { withFunctions } from './payload-examples.ts';
import { examplePayloads, namesInCode } from './payload-probe.ts';
import { requireXStateInside, routeType } from '../../engine/xstate.ts';
import { implementMissing } from './missing-names.ts';
import { fitExamples } from './typed-examples.ts';
import { MachinePolicy } from './machine-policy.ts';
import { nodesOf } from '../../engine/statechart/chart.ts';
import { stepperOf } from '../../engine/statechart/chart-stepper.ts';

/**
 * Makes a protocol of a single machine, so that everything that takes a protocol takes the machine
 * as it is. One process runs it and receives each of its own event types at any moment.
 *
 * If the machine reads payloads that `notes` doesn't declare, examples are generated.
 * `protocol.machine.assumed` lists them. `Date.now()` and `Math.random()` return constants.
 * Actions, delays and actors that the machine names but doesn't implement are replaced: see
 * `implementMissing`.
 *
 * @param chart - A machine made by XState's `createMachine`.
 * @throws FaultlineError `FL106` for an event that the machine handles in none of its states.
 *
 * @example
 * const toggle = createMachine({
 *   initial: 'off',
 *   states: { off: { on: { flip: 'on' } }, on: { on: { flip: 'off' } } },
 * });
 * const { verdict } = checkSync(protocolOfMachine(toggle));
 * console.log(verdict); // holds
 */
export function protocolOfMachine(chart: AnyStateMachine, notes: MachineNotes = {}): Protocol {
  requireXStateInside(xstate);
  const origin = { madeWith: madeUpArguments(chart), lacks: transitionsLost(chart) };
  const machine = implementMissing(chart);
  const read = [...readWhileMade(chart), ...namesInCode(machine, environmentVariableIn)];
  return probeMachine(machine, notes, origin, read);
}

/**
 * How a machine was obtained: the generated arguments of its factory, and the transitions that it
 * may have lost as JSON.
 */
type Origin = Pick<SingleMachine, 'madeWith' | 'lacks'>;

/**
 * Generates the payloads that a machine reads, and declares its protocol.
 *
 * @param read - The outside sources, such as `Date.now()`, that the machine is already known to
 *   read.
 */
function probeMachine(
  chart: AnyStateMachine,
  notes: MachineNotes,
  origin: Origin,
  read: Iterable<string>,
): Protocol {
  const policy = new MachinePolicy();
  for (const name of read) policy.fixedSources.add(name);
  const { all } = eventTypesOf(chart, declaredEventTypes(notes));
  const known = withRoutes(chart, notes);
  const { examples, sizes } = examplePayloads({ chart, policy }, all, known);
  const probed = { ...origin, sizes, lacksPayloads: notes.isOutOfTime?.(), trial: policy };
  return declareMachine(chart, known, fitExamples(examples, notes), probed);
}

/**
 * Declares the machine of a protocol again, with more possible results of its actors. Its payloads
 * aren't generated a second time, which can take seconds.
 *
 * @param answers - The further results, in objects whose keys are the names of the actors.
 */
export function protocolAssuming(
  { chart, assumed, ...probed }: SingleMachine,
  notes: MachineNotes,
  answers: readonly NonNullable<MachineNotes['actors']>[],
): Protocol {
  const actors = { ...assumed.actors };
  for (const [name, answer] of answers.flatMap((one) => Object.entries(one))) {
    const receives = [...(actors[name]?.receives ?? []), ...(answer.receives ?? [])];
    actors[name] = { ...answer, ...actors[name], ...(receives.length > 0 && { receives }) };
  }
  return declareMachine(chart, withRoutes(chart, notes), { ...assumed, actors }, probed);
}

/**
 * Declares the machine of a protocol again, with generated payloads that fit the machine's
 * TypeScript types.
 */
export function protocolWithTypes(
  { chart, assumed, ...probed }: SingleMachine,
  notes: MachineNotes,
): Protocol {
  const hasChildEvents = Object.values(assumed.actors ?? {}).some(({ receives }) => receives);
  // If event types were made up for wildcard transitions, or the machine's children get events,
  // generate the payloads again: the TypeScript types may name further events, whose payloads no
  // trial run has seen.
  if (probed.guessedTypes.length > 0 || hasChildEvents)
    return probeMachine(chart, notes, probed, probed.trial.fixedSources);
  return declareMachine(chart, withRoutes(chart, notes), fitExamples(assumed, notes), probed);
}

function declaredEventTypes({ types }: MachineNotes): readonly string[] {
  return Object.keys(types?.events ?? {});
}

/**
 * For each state that has a `route`, adds the event that navigates to that state to the events that
 * the machine receives.
 */
function withRoutes(chart: AnyStateMachine, notes: MachineNotes): MachineNotes {
  const routes = nodesOf(chart).flatMap(({ config }) => {
    const { route, id } = config as { readonly route?: unknown; readonly id?: string };
    return route === undefined || id === undefined ? [] : { type: routeType, to: `#${id}` };
  });
  return { ...notes, events: [...routes, ...(notes.events ?? [])] };
}

/**
 * How many items a field of the context may gain before the check stops exploring its further
 * growth. Nested items count, too.
 */
const itemsToGrow = 16;

type Context = Readonly<Record<string, unknown>>;

/**
 * Declares a protocol with one process, which runs a machine and receives each of its own event
 * types at any moment.
 *
 * @param assumed - The generated examples of data that the machine reads, and that the user hasn't
 *   declared.
 * @throws FaultlineError `FL106` for an event that the machine handles in none of its states.
 */
function declareMachine(
  machine: AnyStateMachine,
  notes: MachineNotes,
  assumed: MachineNotes,
  {
    sizes,
    lacksPayloads,
    trial,
    madeWith,
    lacks,
    untyped,
  }: Origin & Pick<SingleMachine, 'sizes' | 'lacksPayloads' | 'trial' | 'untyped'>,
): Protocol {
  const events = [...(notes.events ?? []), ...(assumed.events ?? [])];
  const input = assumed.input ?? notes.input;
  const actors = Object.fromEntries(
    Object.entries({ ...assumed.actors, ...notes.actors }).map(([key, declared]) => {
      const answers = { ...assumed.actors?.[key], ...declared };
      // If the user declares one event for a child machine, the events that were generated for the
      // child's wildcard transitions must still be sent.
      const { receives = [] } = answers;
      const missing = new Set(assumed.actors?.[key]?.receives?.map(({ type }) => type));
      for (const { type } of receives) missing.delete(type);
      if (missing.size === 0) return [key, answers];
      const bare = [...missing].map((type) => ({ type }));
      return [key, { ...answers, receives: [...receives, ...bare] }];
    }),
  );
  const name = processName(notes.name ?? machine.id);
  const { all: types, named, unnamed, guessed } = eventTypesOf(machine, declaredEventTypes(notes));
  for (const { type } of events) requireHandled(machine, type, named);
  const stimuli = types.flatMap((type): readonly MachineEvent[] => {
    const declared = events.filter((event) => event.type === type);
    return declared.length > 0 ? declared : [{ type }];
  });
  const others = events.filter(({ type }) => !types.includes(type));
  const options = withFunctions({
    stimuli: [...stimuli, ...others],
    ...(input !== undefined && { input }),
    ...(Object.keys(actors).length > 0 && { actors }),
  }) as RoleOptions<AnyStateMachine, undefined>;
  // The context may take in all items of a generated payload at once, so the limit on the items of
  // a field must leave room for them.
  const payloadMax = itemsIn([events, actors]);
  const makePolicy = () => new MachinePolicy(trial);
  const first = initialSizes(machine, name, withFunctions({ input, actors }), makePolicy());
  const itemsMax = (part: string) =>
    Math.max(sizes.get(part) ?? 0, first.get(part) ?? 0) + payloadMax + itemsToGrow;
  const protocol = defineProtocol({
    id: protocolId(name),
    title: notes.name ?? machine.id,
    roles: () => ({ [name]: { ...role(machine, options), makePolicy } }),
    constraint: ({ processes }) =>
      Object.entries((processes[0] as { readonly context: Context }).context).every(
        ([part, value]) => itemsIn(value) <= itemsMax(part),
      ),
  });
  return {
    ...protocol,
    machine: {
      chart: machine,
      process: name,
      assumed,
      sizes,
      lacksPayloads,
      itemsMax,
      unnamedTypes: unnamed,
      guessedTypes: guessed,
      madeWith,
      unloaded: notes.unloaded,
      lacks,
      eventTypes: notes.types?.events,
      untyped,
      trial,
    },
  };
}

/**
 * The number of items in each field of the machine's initial context. The trial runs can count
 * fewer: they don't run the machine's actors, and fail to start a machine that needs them.
 */
function initialSizes(
  machine: AnyStateMachine,
  name: string,
  { input, actors = {} }: Pick<MachineNotes, 'input' | 'actors'>,
  policy: MachinePolicy,
): ReadonlyMap<string, number> {
  try {
    const stepper = stepperOf(machine, { name }).as(name, { actors, policy });
    const { snapshot } = stepper.once(undefined, { kind: 'start', input }).next;
    const parts = Object.entries((snapshot.context ?? {}) as Context);
    return new Map(parts.map(([part, value]) => [part, itemsIn(value)]));
  } catch {
    // The machine has failed to start. Ignore the error here: the check starts the machine, too,
    // and reports it.
    return new Map();
  }
}

function requireHandled(machine: AnyStateMachine, type: string, named: readonly string[]): void {
  const descriptors = descriptorsOf(machine.root as AnyStateNode);
  const isHandled = descriptors.some(
    (descriptor) =>
      descriptor === type ||
      (descriptor.endsWith('*') && `${type}.`.startsWith(descriptor.slice(0, -1))),
  );
  if (isHandled) return;
  throw new FaultlineError(
    'FL106',
    `Your list of events contains "${type}", but the machine "${machine.id}" never handles that event.`,
    named.length === 0 ? 'leave it out.' : `use one of its own types: ${named.join(', ')}.`,
  );
}

/** A name that can appear in commands, labels and links: letters, digits, `_` and `-`. */
export function processName(name: string): string {
  const words = name.replaceAll(/[^\w-]+/g, '-').replaceAll(/^[^A-Za-z]+|-+$/g, '');
  return words === '' ? 'machine' : words;
}

/** Converts a name to the kebab case of a protocol's id: `fetchUser` becomes `fetch-user`. */
export function protocolId(name: string): string {
  const words = name.replaceAll(/([a-z0-9])([A-Z])/g, '$1-$2').toLowerCase();
  return words.replaceAll(/[^a-z0-9]+/g, '-').replaceAll(/^-+|-+$/g, '');
}

/** If a syntax node reads an environment variable, its text, such as `process.env.PORT`. */
function environmentVariableIn(node: SyntaxNode): string | undefined {
  return /\bprocess\.env\.\w+$/.exec(dottedName(node) ?? '')?.[0];
}
