import { Random } from '../../../src/base/random.ts';
import {
  withAnswer,
  withCall,
  type History,
  type SequentialObject,
} from '../../../src/protocol/history.ts';

/** A call. `n` is different in each call of a history, unless its values are limited. */
export interface Call {
  readonly type: string;
  readonly n?: number;
  readonly old?: number;
}

/** A sequential object, and the calls that its clients choose from. */
export interface Service {
  readonly object: SequentialObject<never, Call, unknown>;
  readonly calls: (n: number) => readonly Call[];
}

function service<State>(
  initial: State,
  calls: Service['calls'],
  invoke: (state: State, call: Required<Call>) => readonly [State, unknown],
): Service {
  const object: SequentialObject<State, Required<Call>, unknown> = {
    initial,
    invoke: (before, call) => {
      const [state, answer] = invoke(before, call);
      return { state, answer };
    },
  };
  return { object: object as never, calls };
}

const putOrGet = (n: number) => [{ type: 'put', n }, { type: 'get' }];
const empty: readonly number[] = [];

/** Common objects, by name. */
export const services = {
  register: service(0, putOrGet, (held, { type, n }) =>
    type === 'put' ? [n, 'ok'] : [held, held],
  ),
  'compare-and-set': service(
    0,
    (n) => [...putOrGet(n % 5), { type: 'swap', old: n % 3, n: n % 5 }],
    (held, { type, n, old }) => {
      if (type === 'get') return [held, held];
      return type === 'put' || held === old ? [n, true] : [held, false];
    },
  ),
  counter: service(
    0,
    () => [{ type: 'next' }],
    (last) => [last + 1, last + 1],
  ),
  sum: service(0, putOrGet, (sum, { type, n }) => (type === 'put' ? [sum + n, 'ok'] : [sum, sum])),
  list: service(
    empty,
    (n) => [{ type: 'put', n }],
    (all, { n }) => [
      [...all, n],
      [...all, n],
    ],
  ),
  log: service(empty, putOrGet, (all, { type, n }) =>
    type === 'put' ? [[...all, n], { at: all.length }] : [all, all],
  ),
  queue: service(empty, putOrGet, (all, { type, n }) =>
    type === 'put' ? [[...all, n], 'ok'] : [all.slice(1), all[0] ?? null],
  ),
  stack: service(empty, putOrGet, (all, { type, n }) =>
    type === 'put' ? [[...all, n], 'ok'] : [all.slice(0, -1), all.at(-1) ?? null],
  ),
  map: service<Readonly<Record<string, number>>>(
    {},
    (n) => [
      { type: 'put', n },
      { type: 'get', old: n % 3 },
    ],
    (all, { type, n, old }) =>
      type === 'put' ? [{ ...all, [n % 3]: n }, 'ok'] : [all, all[old] ?? null],
  ),
} satisfies Record<string, Service>;

/** A call with the times of its start and its answer. */
export interface TimedCall {
  readonly call: Call;
  readonly start: number;
  /** Infinite without an answer. */
  end: number;
  answer?: unknown;
}

interface Workload {
  readonly seed: number;
  readonly callCount: number;
  readonly clientCount: number;
  /** The share of calls that get no answer. Half of them take effect, some of these much later. */
  readonly lost: number;
  /**
   * The share of calls whose effect the server forgets. Without any, the history is linearizable.
   */
  readonly forgotten?: number;
  readonly valuesMax?: number;
}

/**
 * Simulates clients of a service. Returns the history after each answer, and all calls with their
 * times.
 */
export function simulate({ object, calls }: Service, workload: Workload) {
  const { seed, callCount, clientCount, lost, forgotten = 0, valuesMax = Infinity } = workload;
  const random = new Random(seed);
  const pick = (count: number) => Math.floor(random.fraction() * count);
  const timed: TimedCall[] = [];
  const histories: History<Call>[] = [];
  const open = new Map<string, { readonly own: TimedCall; result?: { answer: unknown } }>();
  const late: Call[] = [];
  let history: History<Call> = {};
  let state: never = object.initial;
  const apply = (call: Call) => {
    const result = object.invoke(state, call);
    if (random.fraction() >= forgotten) state = result.state;
    return result;
  };
  for (let now = 0; timed.length < callCount || open.size > 0; now += 1) {
    const client = `client${pick(clientCount)}`;
    const waiting = open.get(client);
    if (late.length > 0 && pick(10) === 0) apply(late.shift()!);
    if (waiting === undefined) {
      if (timed.length === callCount) continue;
      const choices = calls(1 + (timed.length % valuesMax));
      const own = { call: choices[pick(choices.length)]!, start: now, end: Infinity };
      timed.push(own);
      open.set(client, { own });
      history = withCall(history, client, own.call);
    } else if (waiting.result !== undefined) {
      Object.assign(waiting.own, { end: now, answer: waiting.result.answer });
      histories.push((history = withAnswer(history, client, waiting.result.answer)));
      open.delete(client);
    } else if (random.fraction() >= lost) waiting.result = apply(waiting.own.call);
    else {
      const fate = pick(8);
      if (fate === 0) late.push(waiting.own.call);
      else if (fate < 4) apply(waiting.own.call);
      open.delete(client);
    }
  }
  return { histories, history, timed };
}
