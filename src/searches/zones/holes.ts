/** Gives each time and each counter in a local state or a message a variable of its own, and interns what is left. */
import {
  messageKey,
  type Context,
  type ReferenceMessage,
} from '../../engine/reference/reference-steps.ts';
import { withActorData } from '../../engine/statechart/actor-step.ts';
import type { LocalState } from '../../engine/statechart/local-state.ts';
import { getOrMake } from '../../base/maps.ts';
import type { Model, MonitorDeclaration, ProcessDeclaration } from '../../protocol/model.ts';
import { collectionWith } from '../../protocol/values/copies.ts';
import { isCollection, isDate, isPlain, membersOf } from '../../protocol/values/object-kinds.ts';
import { isObject } from '../../protocol/records.ts';
import { emptyDisk } from '../../protocol/role.ts';
import { queueIndex } from '../../protocol/server.ts';
import type { ZoneVariable } from './cases.ts';
import { isNumeral, type Operators } from './code/operators.ts';
import type { Fields } from './fields.ts';
import { withShortHistory } from './histories.ts';
import {
  isOpen,
  isOpenDate,
  isSymbol,
  replaceSymbols,
  startOfSecond,
  valueMax,
  type Term,
} from './terms.ts';

/** Some data with holes. Equal data has the same `id` and the same variables. */
export interface Holed<Data> {
  readonly id: number;
  readonly data: Data;
  readonly variables: readonly ZoneVariable[];
  /** What was in the holes. */
  readonly terms: readonly Term[];
}

/** A message with holes. */
export interface HoledMessage extends Pick<Holed<unknown>, 'id' | 'terms'> {
  /** Messages with the same rank keep the order in which they were sent. */
  readonly rank: number;
  /** The message with the variables for one of its copies in flight. With `delayMax`, its deadline is the last variable. */
  readonly copy: (index: number) => Pick<Holed<ReferenceMessage>, 'data' | 'variables'>;
}

/** In a shape, the delay of a timer that was computed from times. It is positive. */
export const openDelay = 0.5;

/** With larger steps, a counter could soon pass `valueMax`. */
const counterStepMax = 1e6;

/** The local states, disks and messages of one choice of counters. */
export class Holes {
  readonly #model: Model;
  readonly #operators: Operators;
  readonly #fields: Fields;
  readonly #historyLength: number;
  readonly #ids = new Map<string, number>();
  readonly #locals = new WeakMap<object, Holed<LocalState>>();
  readonly #interned: LocalState[] = [];
  readonly #messages = new WeakMap<object, HoledMessage>();
  readonly #copies = new Map<number, HoledMessage['copy']>();

  constructor(model: Model, operators: Operators, fields: Fields, historyLength: number) {
    this.#historyLength = historyLength;
    this.#model = model;
    this.#operators = operators;
    this.#fields = fields;
  }

  #idOf(key: string): number {
    return getOrMake(this.#ids, key, () => this.#ids.size);
  }

  /** The state of a process or a monitor. */
  local(owner: ProcessDeclaration | MonitorDeclaration, state: LocalState): Holed<LocalState> {
    return getOrMake(this.#locals, state, () => {
      const role = 'role' in owner ? owner.role : owner.id;
      const { punch, variables, terms } = this.#puncher(
        `${'role' in owner} ${owner.id}`,
        'context',
      );
      const made = withActorData(owner, state, {
        data: (data, actor) =>
          punch(
            'server' in owner
              ? withShortHistory(owner, data as Context, this.#historyLength)
              : data,
            actor === '' ? role : `${role}.${actor}`,
          ),
        timer: ({ id, event, delay }) => ({
          id,
          event: punch(event, `${role}.${event.type}`),
          delay: isSymbol(delay) ? openDelay : delay,
        }),
      });
      const id = this.#idOf(`${'role' in owner} ${owner.id} ${made.form}`);
      return { id, data: (this.#interned[id] ??= made), variables, terms };
    });
  }

  /** The durable data of a process that is down. */
  disk(owner: ProcessDeclaration, recovered: Context): Holed<Context> {
    const { id, role } = owner;
    const { punch, variables, terms } = this.#puncher(`disk ${id}`, 'context');
    const data =
      recovered === emptyDisk
        ? emptyDisk
        : punch(withShortHistory(owner, recovered, this.#historyLength), role);
    return {
      id: this.#idOf(`disk ${data === emptyDisk} ${orderedText(data)}`),
      data,
      variables,
      terms,
    };
  }

  /** A message in flight. */
  message({ from, to, message }: ReferenceMessage): HoledMessage {
    return getOrMake(this.#messages, message, () => {
      const { punch, terms } = this.#puncher('message', 'message');
      const holed = punch(message, message.type);
      const id = this.#idOf(`message ${from} ${to} ${orderedText(holed)}`);
      const queue = queueIndex(this.#model, { type: message.type, from, to });
      const copies: ReturnType<HoledMessage['copy']>[] = [];
      const copy = getOrMake(
        this.#copies,
        id,
        () => (index) => (copies[index] ??= this.#copy({ from, to, message: holed }, index)),
      );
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
    // The name outlasts this choice of counters, and so do the steps that receive the message.
    const name = `${from} ${to} ${orderedText(sent)} ${index}`;
    const { punch, variables } = this.#puncher(name, 'copy');
    const message = punch(sent, sent.type);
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

  /** Makes a function that copies data with holes, and lists them. The `copy` of a message gets no further holes. */
  #puncher(owner: string, kind: 'context' | 'message' | 'copy') {
    const isContext = kind === 'context';
    const variables: ZoneVariable[] = [];
    const terms: Term[] = [];
    const copies = new Map<object, unknown>();
    const hole = (value: number, field: string) => {
      const term = this.#storedTerm(value, field);
      if (isSymbol(value)) this.#fields.noteCopy(field, term, isContext);
      terms.push(term);
      variables.push(
        this.#operators.terms.variable(`${owner} ${terms.length}`, term.plus.kind, field),
      );
      return this.#shownLike(value, variables.at(-1)!);
    };
    const punch = (data: unknown, field: string): unknown => {
      if (isOpen(data)) return replaceSymbols(data, (symbol) => hole(symbol, field));
      if (!isObject(data)) {
        if (
          kind === 'copy' ||
          !isWhole(data) ||
          !this.#fields.isCounter(field, Number(data), isContext)
        )
          return data;
        const symbol = hole(Number(data), field);
        return typeof data === 'string' ? this.#operators.text(symbol) : symbol;
      }
      // The index in a reference to an actor is no counter.
      if ('xstate$$type' in data) return data;
      this.#fields.noteSize(field, membersOf(data).length);
      // Constants are copied, too. Otherwise a constant and an equal object would make two shapes.
      return getOrMake(copies, data, () => {
        if (isOpenDate(data)) return replaceSymbols(data, (symbol) => hole(symbol, field));
        if (isCollection(data)) return collectionWith(data, (part) => punch(part, field));
        if (Array.isArray(data)) return Object.freeze(data.map((item) => punch(item, field)));
        const entries = Object.entries(data).map(([key, part]) => [
          key,
          punch(part, `${field}.${key}`),
        ]);
        return Object.freeze(
          Object.setPrototypeOf(
            Object.fromEntries(entries),
            Object.getPrototypeOf(data) as object | null,
          ) as object,
        );
      });
    };
    return { punch: punch as <Data>(data: Data, field: string) => Data, variables, terms };
  }

  /** What the variable for a value gets. For a rounded time, that is the time before rounding. */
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

  /** The symbol that replaces a stored value: its variable, with the rounding and the format of the value. */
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

/** Redis keeps its counters as digits. */
function isWhole(value: unknown): boolean {
  const number = typeof value === 'string' && isNumeral(value) ? Number(value) : value;
  return (
    Number.isInteger(number) && Math.abs(number as number) < valueMax / 10 && !Object.is(number, -0)
  );
}

/** A text for some data that also tells the order of its keys. */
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
