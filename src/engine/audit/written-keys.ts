/**
 * Determines which keys and strings a protocol can write, with any parameters or mutation. It reads
 * the declarations, their helpers and their constants, so it also knows the steps that are never
 * taken. If in doubt, a key counts as written.
 *
 * Cost: up to 100 ms to make all charts, and more to parse them. So ask only about a key that the
 * search hasn't seen.
 */
import { memoize } from '../../base/maps.ts';
import { chartsEver, modelsEver } from '../../protocol/model-variants.ts';
import type { Model } from '../../protocol/model.ts';
import { monitorRules } from '../../protocol/observer.ts';
import { isObject, isPlainObject } from '../../protocol/records.ts';
import { expressionsOf } from '../../protocol/send.ts';
import { scriptsOfFunctions } from '../functions/function-internals.ts';
import {
  isCallOf,
  keyOf,
  parseFunction,
  stringIn,
  type ParsedFunction,
  type SyntaxNode,
} from '../functions/function-source.ts';
import { outerValuesOf } from '../functions/called-functions.ts';
import { trustedScripts } from '../functions/saved-clock.ts';
import { matchesType } from '../statechart/chart.ts';
import { isMachine } from '../xstate.ts';
import { callAgain } from './known-calls.ts';
import { unnumbered, type Spelling } from './spelling.ts';

/** The keys of one object that a protocol's code can create. */
interface Shape {
  /**
   * A `context` is an initial context or an update of one, an `event` has a `type`, and a `value`
   * is any other object. The keys of `any` may end up in objects of all these kinds: they are added
   * to an existing object, or they are strings that can become computed keys.
   */
  readonly kind: 'context' | 'event' | 'value' | 'any';
  /** The keys of the object. Undefined stands for a spread or a computed key. */
  readonly keys: readonly (string | undefined)[];
  /** The type of an event, unless it is computed. */
  readonly type?: string | undefined;
}

/** Whether the context of one of these roles or monitors can have a key. */
export function canBeInContext(model: Model, key: string, owners: readonly string[]): boolean {
  const shapes = owners.flatMap((owner) => shapesOf(model, owner));
  return shapes.some((shape) => shape.kind !== 'event' && has(shape, key));
}

/**
 * Whether a message or an observation with one of these types can have a field. The types may be
 * wildcards.
 */
export function canBeInEvent(model: Model, key: string, types: readonly string[]): boolean {
  const shapes = shapesOf(model, 'of processes');
  const events = shapes.filter(
    ({ kind, type }) =>
      kind === 'event' && (type === undefined || types.some((one) => matchesType(one, type))),
  );
  const isOpen = events.length === 0 || events.some(({ keys }) => keys.includes(undefined));
  return shapes.some(
    (shape) => has(shape, key) && (isOpen || shape.kind === 'any' || events.includes(shape)),
  );
}

/**
 * Whether a record inside a value can have a key.
 *
 * @param known - The keys that the record has had. If a context or an event has one of them, the
 *   record may be its copy.
 */
export function canBeInValue(
  model: Model,
  spelling: Spelling,
  key: string,
  known: readonly string[],
): boolean {
  // A program has no declarations that show its data.
  if (model.processes.some(({ program }) => program !== undefined)) return spelling.knowsName(key);
  const shapes = allShapes(model).filter((shape) => has(shape, key));
  if (shapes.length === 0) return spelling.isInData(key);
  return shapes.some(
    (shape) => ['value', 'any'].includes(shape.kind) || known.some((one) => has(shape, one)),
  );
}

/** Whether a process can send, emit or handle a type of event, or a monitor can raise it. */
export function canBeType(model: Model, type: string): boolean {
  return (
    shapesOf(model, 'of processes').some((shape) => has(shape, type)) ||
    allShapes(model).some((shape) => shape.type === type)
  );
}

/** Whether a name occurs as a key or a string anywhere in the protocol's code. */
export function isWritten(model: Model, name: string): boolean {
  return allShapes(model).some((shape) => has(shape, name));
}

/**
 * Whether a node is an operand of `===` or a similar operator, and isn't compared with the result
 * of `typeof`.
 */
export function isCompared(parsed: ParsedFunction, node: SyntaxNode): boolean {
  const parent = parsed.parentOf(node);
  if (parent?.type !== 'BinaryExpression' || !/^[!=]==?$/.test(parent.operator)) return false;
  return parent.left.type !== 'UnaryExpression' && parent.right.type !== 'UnaryExpression';
}

function has({ keys }: Shape, key: string): boolean {
  const wanted = unnumbered(key);
  return keys.some((one) => one !== undefined && unnumbered(one) === wanted);
}

function allShapes(model: Model): readonly Shape[] {
  const owners = ['of processes', ...model.monitors.map(({ id }) => id)];
  return owners.flatMap((owner) => shapesOf(model, owner));
}

const knownShapes = memoize((_: Model) => new Map<string, readonly Shape[]>());

/**
 * The objects that the code of a role or a monitor can create.
 *
 * @param owner - A role, a monitor, or `of processes` for all roles.
 */
function shapesOf(model: Model, owner: string): readonly Shape[] {
  return knownShapes(model).getOrInsertComputed(owner, () => {
    const role = owner === 'of processes' ? undefined : owner;
    const roots: unknown[] = [];
    const add = ({ processes, monitors, parameters }: Model) => {
      // Include the inputs and stimuli of all processes, because a chart may store what it
      // receives, and a monitor what it observes.
      const given = processes.map((one) => [one.id, one.inputs, one.stimuli, one.actors]);
      const charts = processes.map((one) => (one.role === (role ?? one.role) ? one.chart : []));
      const own = monitors.filter(({ id }) => id === owner).map((one) => [one.chart, one.input]);
      const choices = processes.map(({ chooseStimuli }) => chooseStimuli);
      const programs = processes.map(({ program }) => (role === undefined ? program : []));
      roots.push(given, charts, programs, own, choices, Object.values(parameters));
    };
    add(model);
    callAgain(() => roots.push(...chartsEver(model.protocol, role)));
    callAgain(() => modelsEver(model.protocol).forEach(add));
    return shapesIn(roots);
  });
}

/** The most functions whose helpers are looked up. A package can have thousands. */
const followedMax = 2000;

function shapesIn(declarations: unknown): readonly Shape[] {
  const scriptOf = scriptsOfFunctions();
  const shapes: Shape[] = [];
  const contexts = new Set<unknown>();
  const followed = new Set<object>();
  const found = new Set([declarations]);
  // The set grows during the loop.
  for (const data of found) {
    const kind = contexts.has(data) ? 'context' : undefined;
    if (typeof data === 'string') shapes.push({ kind: 'any', keys: [data] });
    if (isPlainObject(data)) shapes.push(shapeOf(Object.keys(data), data.type, kind));
    if (typeof data === 'function' && !trustedScripts.test(scriptOf?.(data)?.path ?? '')) {
      const parsed = parseFunction(data);
      shapes.push(...(parsed?.nodes.flatMap((node) => shapeAt(parsed, node, kind)) ?? []));
      if (followed.add(data).size <= followedMax)
        for (const { value } of outerValuesOf(data)) found.add(value);
    }
    if (isMachine(data)) contexts.add(data.config.context);
    if (typeof data === 'function') contexts.add(Reflect.get(data, 'assignment'));
    for (const part of partsOf(data)) found.add(part);
  }
  return shapes;
}

function partsOf(data: unknown): Iterable<unknown> {
  if (typeof data === 'function') return [expressionsOf(data), Object.values(data)];
  if (!isObject(data)) return [];
  if (Array.isArray(data) || data instanceof Set || data instanceof Map) return data;
  if (!isMachine(data)) return isPlainObject(data) ? Object.values(data) : [];
  const given = monitorRules.get(data.config);
  if (given === undefined) return [data.config, data.implementations];
  return [data.config.context as unknown, given.rules, given.kind === 'history' && given.object];
}

function shapeOf(keys: Shape['keys'], type: unknown, kind: 'context' | undefined): Shape {
  if (kind !== undefined) return { kind, keys };
  if (!keys.includes('type')) return { kind: keys.includes(undefined) ? 'any' : 'value', keys };
  return { kind: 'event', keys, type: typeof type === 'string' ? type : undefined };
}

/** @param ofResults - The kind of the objects that the function returns, if that is known. */
function shapeAt(
  parsed: ParsedFunction,
  node: SyntaxNode,
  ofResults: 'context' | undefined,
): Shape | readonly [] {
  const parent = parsed.parentOf(node);
  if (node.type === 'ObjectExpression') {
    const type = node.properties.find((one) => keyOf(one) === 'type');
    const isResult = ofResults !== undefined && parsed.results.includes(node);
    const kind = isResult || isCallOf(parent!, 'assign') ? 'context' : undefined;
    const isMerged = parent?.type === 'CallExpression' && parent.arguments.length > 1;
    const keys = node.properties.map(keyOf);
    if (kind !== undefined && isMerged) return { kind: 'any', keys };
    return shapeOf(keys, type?.type === 'Property' && stringIn(type.value), kind);
  }
  if (node.type === 'AssignmentExpression') return { kind: 'any', keys: [keyOf(node.left)] };
  const text = stringIn(node);
  return text === undefined || isOnlyRead(parsed, node) ? [] : { kind: 'any', keys: [text] };
}

/**
 * Whether a string literal is only compared or used for a lookup, so that it can't become a key.
 */
function isOnlyRead(parsed: ParsedFunction, node: SyntaxNode): boolean {
  const parent = parsed.parentOf(node)!;
  const isTested = parent.type === 'BinaryExpression' && parent.operator === 'in';
  if (isTested || parent.type === 'MemberExpression') return true;
  return isCompared(parsed, node) || isCallOf(parent, 'has', 'get');
}
