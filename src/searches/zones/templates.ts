/**
 * Turns local states and messages into templates: data with a variable in place of each time and
 * each counter. Equal templates are stored once.
 */
import { messageKey } from '../../engine/reference/reference-network.ts';
import type { Context, ReferenceMessage } from '../../engine/reference/reference-state.ts';
import { withActorData } from '../../engine/statechart/actor-step.ts';
import type { LocalState } from '../../engine/statechart/local-state.ts';
import type { Model, MonitorDeclaration } from '../../protocol/model.ts';
import type { ProcessDeclaration } from '../../protocol/process-declarations.ts';
import { collectionWith } from '../../protocol/values/copies.ts';
import { isCollection, isDate, isPlain, membersOf } from '../../protocol/values/object-kinds.ts';
import { isObject } from '../../protocol/records.ts';
import { emptyDisk } from '../../protocol/role.ts';
import { queueIndex } from '../../protocol/server.ts';
import type { ZoneVariable } from './cases.ts';
import { isNumeral, type Operators } from './code/operators.ts';
import type { Fields } from './counter-fields.ts';
import { withShortHistory } from './server-histories.ts';
import {
  isSymbolic,
  isSymbolicDate,
  isSymbol,
  replaceSymbols,
  startOfSecond,
  valueMax,
  type Term,
} from './terms.ts';

/**
 * Data with a variable in place of each time and counter. Equal templates have the same `id` and
 * the same variables.
 */
export interface Template<Data> {
  readonly id: number;
  readonly data: Data;
  readonly variables: readonly ZoneVariable[];
  /** For each of the `variables`, the time or counter that it has replaced in the data. */
  readonly terms: readonly Term[];
}

/**
 * A message with a variable in place of each time and counter. All copies of the message in flight
 * share its `id`.
 */
export interface MessageTemplate extends Pick<Template<unknown>, 'id' | 'terms'> {
  /**
   * The key by which a state sorts its messages. Messages with the same key, such as those of one
   * queue, keep the order in which they were sent.
   */
  readonly rank: number;
  /**
   * The message with separate variables for the `index`-th of its copies in flight. If the model
   * has a `delayMax`, the last variable is the deadline for the delivery.
   */
  readonly copy: (index: number) => Pick<Template<ReferenceMessage>, 'data' | 'variables'>;
}

/**
 * In a discrete state, this placeholder stands for any positive delay that was computed from times,
 * such as `until - Date.now()`. No real delay is a fraction.
 */
export const symbolicDelay = 0.5;

/**
 * The most that one step may add to a counter. With larger increments, a counter could soon pass
 * `valueMax`, which the search assumes that no counter reaches.
 */
const counterStepMax = 1e6;

/**
 * Replaces the times and counters in local states, durable data and messages with variables, and
 * stores equal results once. It is only valid as long as the same fields are treated as counters.
 */
export class Templates {
  readonly #model: Model;
  readonly #operators: Operators;
  readonly #fields: Fields;
  readonly #historyLength: number;
  readonly #ids = new Map<string, number>();
  readonly #locals = new WeakMap<object, Template<LocalState>>();
  readonly #interned: LocalState[] = [];
  readonly #messages = new WeakMap<object, MessageTemplate>();
  readonly #copies = new Map<number, MessageTemplate['copy']>();

  constructor(model: Model, operators: Operators, fields: Fields, historyLength: number) {
    this.#historyLength = historyLength;
    this.#model = model;
    this.#operators = operators;
    this.#fields = fields;
  }

  #idOf(key: string): number {
    return this.#ids.getOrInsertComputed(key, () => this.#ids.size);
  }

  /**
   * The local state of a process or a monitor, with a variable in place of each time and counter.
   */
  local(owner: ProcessDeclaration | MonitorDeclaration, state: LocalState): Template<LocalState> {
    return this.#locals.getOrInsertComputed(state, () => {
      const role = 'role' in owner ? owner.role : owner.id;
      const { toTemplate, variables, terms } = this.#templateMaker(
        `${'role' in owner} ${owner.id}`,
        'context',
      );
      const made = withActorData(owner, state, {
        data: (data, actor) =>
          toTemplate(
            'server' in owner
              ? withShortHistory(owner, data as Context, this.#historyLength)
              : data,
            actor === '' ? role : `${role}.${actor}`,
          ),
        timer: ({ id, event, delay }) => ({
          id,
          event: toTemplate(event, `${role}.${event.type}`),
          delay: isSymbol(delay) ? symbolicDelay : delay,
        }),
      });
      const id = this.#idOf(`${'role' in owner} ${owner.id} ${made.form}`);
      this.#interned[id] ??= made;
      return { id, data: this.#interned[id], variables, terms };
    });
  }

  /**
   * The durable data of a process that is down, with a variable in place of each time and counter.
   */
  disk(owner: ProcessDeclaration, recovered: Context): Template<Context> {
    const { id, role } = owner;
    const { toTemplate, variables, terms } = this.#templateMaker(`disk ${id}`, 'context');
    const data =
      recovered === emptyDisk
        ? emptyDisk
        : toTemplate(withShortHistory(owner, recovered, this.#historyLength), role);
    return {
      id: this.#idOf(`disk ${data === emptyDisk} ${orderedText(data)}`),
      data,
      variables,
      terms,
    };
  }

  /** A message in flight, with a variable in place of each time and counter. */
  message({ from, to, message }: ReferenceMessage): MessageTemplate {
    return this.#messages.getOrInsertComputed(message, () => {
      const { toTemplate, terms } = this.#templateMaker('message', 'message');
      const template = toTemplate(message, message.type);
      const id = this.#idOf(`message ${from} ${to} ${orderedText(template)}`);
      const queue = queueIndex(this.#model, { type: message.type, from, to });
      const copies: ReturnType<MessageTemplate['copy']>[] = [];
      const copy = this.#copies.getOrInsertComputed(id, () => (index) => {
        copies[index] ??= this.#copy({ from, to, message: template }, index);
        return copies[index];
      });
      return {
        id,
        terms,
        rank: queue === undefined ? id : this.#idOf(`queue ${from} ${to} ${queue}`),
        copy,
      };
    });
  }

  #copy(
    { from, to, message: sent }: Pick<ReferenceMessage, 'from' | 'to' | 'message'>,
    index: number,
  ) {
    // The variables are named after the message's content, not its id. Ids change when the search
    // starts again, but the cached steps that receive the message are kept, and refer to these
    // variables.
    const name = `${from} ${to} ${orderedText(sent)} ${index}`;
    const { toTemplate, variables } = this.#templateMaker(name, 'copy');
    const message = toTemplate(sent, sent.type);
    const { timeouts, delayMax } = this.#model.time;
    const due =
      timeouts === 'timed' && delayMax !== undefined
        ? [this.#operators.terms.variable(name, 'time', '')]
        : [];
    const key = messageKey(from, to, message);
    return {
      data: { from, to, message, key, due: due[0]?.symbol ?? Infinity, isReceived: false },
      variables: [...variables, ...due],
    };
  }

  /**
   * Makes a function that copies data with a new variable for each time and counter, and the lists
   * in which that function collects the variables and their values. With the kind `copy`, the data
   * is a message that has been converted before, so its ordinary numbers stay as they are.
   */
  #templateMaker(owner: string, kind: 'context' | 'message' | 'copy') {
    const isContext = kind === 'context';
    const variables: ZoneVariable[] = [];
    const terms: Term[] = [];
    const copies = new Map<object, unknown>();
    const replaceByVariable = (value: number, field: string) => {
      const term = this.#storedTerm(value, field);
      if (isSymbol(value)) this.#fields.noteCopy(field, term, isContext);
      terms.push(term);
      variables.push(
        this.#operators.terms.variable(`${owner} ${terms.length}`, term.plus.kind, field),
      );
      return this.#shownLike(value, variables.at(-1)!);
    };
    const toTemplate = (data: unknown, field: string): unknown => {
      if (isSymbolic(data))
        return replaceSymbols(data, (symbol) => replaceByVariable(symbol, field));
      if (!isObject(data)) {
        if (
          kind === 'copy' ||
          !isWhole(data) ||
          !this.#fields.isCounter(field, Number(data), isContext)
        )
          return data;
        const symbol = replaceByVariable(Number(data), field);
        return typeof data === 'string' ? this.#operators.text(symbol) : symbol;
      }
      // A reference to an actor contains an index, which must not be mistaken for a counter.
      if ('xstate$$type' in data) return data;
      this.#fields.noteSize(field, membersOf(data).length);
      // Constant objects of the user's code are copied, too. Otherwise a state with such a constant
      // and a state with an equal object would count as different.
      return copies.getOrInsertComputed(data, () => {
        if (isSymbolicDate(data))
          return replaceSymbols(data, (symbol) => replaceByVariable(symbol, field));
        if (isCollection(data)) return collectionWith(data, (part) => toTemplate(part, field));
        if (Array.isArray(data)) return Object.freeze(data.map((item) => toTemplate(item, field)));
        const entries = Object.entries(data).map(([key, part]) => [
          key,
          toTemplate(part, `${field}.${key}`),
        ]);
        return Object.freeze(
          Object.setPrototypeOf(
            Object.fromEntries(entries),
            Object.getPrototypeOf(data) as object | null,
          ) as object,
        );
      });
    };
    return {
      toTemplate: toTemplate as <Data>(data: Data, field: string) => Data,
      variables,
      terms,
    };
  }

  /**
   * The value to assign to the variable that replaces a stored time or counter. For a time that was
   * rounded to whole seconds, this is the time before rounding.
   */
  #storedTerm(value: number, field: string): Term {
    const { terms } = this.#operators;
    const term = terms.termOf(value);
    terms.site = { text: `the field ${field}` };
    if (term.minus !== terms.zero) terms.refuse('holds the distance to', value);
    if (isSymbol(value) && term.plus.kind === 'counter' && Math.abs(term.offset) > counterStepMax)
      terms.refuse('gets a huge number added to', value);
    const { rounds } = term.plus;
    return rounds === undefined
      ? term
      : this.#storedTerm(terms.add(rounds, startOfSecond(term.offset)), field);
  }

  /**
   * The placeholder to store instead of a time or a counter. It stands for the new variable, but is
   * rounded and formatted like the value that it replaces, for example as whole seconds.
   */
  #shownLike(value: number, { symbol }: ZoneVariable): number {
    const { terms } = this.#operators;
    const { plus, offset, format } = terms.termOf(value);
    if (plus.rounds === undefined) return terms.inFormat(symbol, format);
    return terms.inFormat(
      terms.add(terms.roundedDown(symbol), offset - startOfSecond(offset)),
      format,
    );
  }
}

/**
 * Whether a value is an integer that a variable could replace as a counter. Strings of digits
 * qualify, because Redis stores counters that way.
 */
function isWhole(value: unknown): boolean {
  const number = typeof value === 'string' && isNumeral(value) ? Number(value) : value;
  return (
    Number.isInteger(number) && Math.abs(number as number) < valueMax / 10 && !Object.is(number, -0)
  );
}

/**
 * Serializes data for use as a key. Objects whose keys are in a different order get different
 * texts.
 */
export function orderedText(data: unknown): string {
  if (typeof data === 'string') return JSON.stringify(data);
  if (!isObject(data)) return `${String(data)}${typeof data === 'bigint' ? 'n' : ''}`;
  if (Array.isArray(data)) return `[${data.map(orderedText).join()}]`;
  if (!isPlain(data))
    return isDate(data)
      ? `@${(data as Date).getTime()}`
      : `${(data as object).constructor.name}${orderedText(membersOf(data))}`;
  let text = '{';
  for (const key of Object.keys(data)) text += `${key.length}:${key}${orderedText(data[key])},`;
  return `${text}}`;
}
