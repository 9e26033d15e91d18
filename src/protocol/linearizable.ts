import * as xstate from 'xstate';
import type { EventObject } from 'xstate';
import { FaultlineError } from '../errors.ts';
import {
  isSecondAnswer,
  linearization,
  withAnswer,
  withCall,
  type History,
  type SequentialObject,
} from './history.ts';
import { monitorRules } from './observer.ts';
import { monitor, type Monitor, type MonitorNotes } from './protocol.ts';
import type { MonitorView } from './view.ts';
import { ValueTable } from './values/value-table.ts';
import { canonical } from './plain-data.ts';

/**
 * The part of an operation that an observation reports: its call, its response, or both at the same
 * instant.
 */
export interface Told<Call, Answer> {
  /** The client's name. If it calls again without a response, its earlier call can still take effect, or never. */
  readonly client: string;
  readonly call?: Call;
  readonly answer?: Answer;
}

/**
 * For each type of observation, a function that returns the reported part of an operation, or
 * `undefined` if there is nothing new.
 *
 * Declare the type of each function's parameter, as in `({ from, call }: Received<Called>) => …`.
 */
export type Heard<Call, Answer> = Readonly<
  Record<
    string,
    (observation: never, history: History<Call, Answer>) => Told<Call, Answer> | undefined
  >
>;

/**
 * Declares a monitor that checks linearizability. It records the calls and responses of all
 * clients, and reports a violation when no sequential order of the operations explains the
 * responses, with each operation between its call and its response. A response may be repeated. A second response that
 * differs is a violation, and a response to a client that has never called is an error (`FL107`).
 *
 * @param says - The monitored requirement, as a sentence.
 * @param object - The sequential specification of the object that the processes implement. Its states are plain data, and
 * its results depend on the state and the call only.
 * @param heard - The meaning of each observation. Other observations are ignored.
 *
 * Source: Herlihy & Wing 1990, §2.
 *
 * @example
 * const tickets = {
 *   initial: 0,
 *   invoke: (last: number) => ({ state: last + 1, answer: last + 1 }),
 * };
 * linearizable('tickets are given one after another', tickets, {
 *   called: ({ from }: Received<{ type: 'called' }>) => ({ client: from, call: 'next' }),
 *   given: ({ from, ticket }: Received<{ type: 'given'; ticket: number }>) => ({
 *     client: from,
 *     answer: ticket,
 *   }),
 * });
 */
export function linearizable<State, Call, Answer>(
  says: string,
  object: SequentialObject<State, Call, Answer>,
  heard: Heard<NoInfer<Call>, NoInfer<Answer>>,
  notes: Omit<MonitorNotes, 'input'> = {},
): Monitor {
  const specified = checkedObject(says, object);
  const reportOn = (history: History<Call, Answer>, event: EventObject, key: string) =>
    checkedReport(says, event, heard[key]!(event as never, history));
  const chart = xstate
    .setup({
      types: {
        context: {} as { readonly history: History<Call, Answer> },
        events: {} as EventObject,
        tags: {} as 'violation',
      },
      guards: {
        isRefuted: ({ context: { history } }) => linearization(history, specified) === undefined,
        isAnsweredTwice: ({ context: { history }, event }, key: string) => {
          const report = reportOn(history, event, key);
          if (report === undefined || 'call' in report) return false;
          return isSecondAnswer(history, report.client, report.answer);
        },
      },
      actions: {
        note: xstate.assign({
          history: ({ context: { history }, event }, key: string) => {
            const report = reportOn(history, event, key);
            return report === undefined ? history : withReport(history, report);
          },
        }),
      },
    })
    .createMachine({
      id: 'history',
      context: { history: {} },
      initial: 'watching',
      states: {
        watching: {
          always: { guard: 'isRefuted', target: 'refuted' },
          on: Object.fromEntries(
            // A key can be a wildcard, so it needn't be the type of the event.
            Object.keys(heard).map((key) => [
              key,
              [
                { guard: { type: 'isAnsweredTwice', params: key }, target: 'refuted' },
                { actions: { type: 'note', params: key } },
              ],
            ]),
          ),
        },
        refuted: { tags: 'violation' },
      },
    });
  const rules = { kind: 'history', rules: heard, object, checked: specified };
  monitorRules.set(chart.config, rules as HistoryRules);
  return monitor(says, chart, notes);
}

/** How a monitor made by {@link linearizable} reads observations and judges them. @internal */
export interface HistoryRules {
  readonly kind: 'history';
  readonly rules: Heard<unknown, unknown>;
  /** As its author wrote it. */
  readonly object: SequentialObject<unknown, unknown, unknown>;
  readonly checked: CheckedObject<unknown, unknown, unknown>;
}

/** A sequential object whose states are texts. */
interface CheckedObject<State, Call, Answer> extends SequentialObject<string, Call, Answer> {
  /** Each state in which one of these calls has been tried so far, with that call. */
  readonly invocationsOf: (calls: readonly Call[]) => readonly { state: State; call: Call }[];
  /** Frees the states and results so far. Histories don't refer to them. */
  readonly forget: () => void;
}

/** @throws FaultlineError `FL107` for a report that would record nothing, or record it for no client. */
function checkedReport<Report>(says: string, { type }: EventObject, report: Report): Report {
  if (report === undefined) return report;
  const told = Object(report) as Partial<Told<unknown, unknown>>;
  const hasClient = ['string', 'number'].includes(typeof told.client);
  if (hasClient && ('call' in told || 'answer' in told)) return report;
  throw new FaultlineError(
    'FL107',
    `For "${type}", the monitor "${says}" reports ${JSON.stringify(report)}, which has no ${hasClient ? '"call" and no "answer"' : '"client"'}.`,
    'return { client, call }, { client, answer } or { client, call, answer }; or undefined to ignore the observation.',
  );
}

/**
 * The same object, with its states as text, so that equal states are recognized whatever they contain. The order of keys and
 * items counts, because the object may read it.
 *
 * Its calls throw a FaultlineError `FL202` if the object holds something that is not plain data, and `FL302` if it changes
 * what it is given or keeps a memory.
 */
function checkedObject<State, Call, Answer>(
  says: string,
  object: SequentialObject<State, Call, Answer>,
): CheckedObject<State, Call, Answer> {
  type Result = { readonly state: string; readonly answer: Answer };
  const name = `sequential object of "${says}"`;
  const where = `the ${name}`;
  const states = new Map<string, State>();
  /** The results so far, by state and call, and how often each was used. */
  const results = new Map<string, { result: Result; text: string; uses: number }>();
  let callTexts = new WeakMap<object, string>();
  let values = new ValueTable();
  const source = { where: () => where };
  const exact = (value: unknown) => {
    // This freezes it.
    values.numberOf(value, source);
    return String(values.formOf([value], source));
  };
  const textOf = (state: State): string => {
    const text = exact(state);
    if (!states.has(text)) states.set(text, state);
    return text;
  };
  const callTextOf = (call: Call): string => {
    if (typeof call !== 'object' || call === null) return exact(call);
    const text = callTexts.get(call) ?? exact(call);
    callTexts.set(call, text);
    return text;
  };
  const invoke = (text: string, call: Call): Result => {
    const { state, answer } = attempt(name, () => object.invoke(states.get(text)!, call));
    return { state: textOf(state), answer };
  };
  let initial = textOf(object.initial);
  return {
    get initial() {
      return initial;
    },
    forget: () => {
      [values, callTexts] = [new ValueTable(), new WeakMap()];
      states.clear();
      results.clear();
      initial = textOf(object.initial);
    },
    invocationsOf: (calls) =>
      [...new Map(calls.map((call) => [exact(call), call]))].flatMap(([callText, call]) =>
        [...states].flatMap(([text, state]) =>
          results.has(`${text} ${callText}`) ? { state, call } : [],
        ),
      ),
    invoke: (text, call) => {
      const key = `${text} ${callTextOf(call)}`;
      const known = results.get(key);
      if (known !== undefined) known.uses += 1;
      // The first call is made twice, and then one in 16 is made again.
      if (known !== undefined && known.uses % 16 !== 0) return known.result;
      const result = invoke(text, call);
      const expected = known?.text ?? canonical(invoke(text, call), where);
      if (canonical(result, where) !== expected) {
        throw invalidObject(name, 'gave two results for the same state and call');
      }
      if (known === undefined) results.set(key, { result, text: expected, uses: 0 });
      return result;
    },
  };
}

function attempt<Result>(name: string, invoke: () => Result): Result {
  try {
    return invoke();
  } catch (error) {
    throw invalidObject(name, `threw an error: ${String(error)}`);
  }
}

function invalidObject(name: string, what: string): FaultlineError {
  return new FaultlineError(
    'FL302',
    `The ${name} ${what}.`,
    'let "invoke" return a new state and the answer. It must not change the state or the call, nor use variables outside it.',
  );
}

/**
 * The history that a monitor made by {@link linearizable} has recorded so far. Use it in witnesses,
 * for example that one client reads the value that another has written.
 *
 * @example
 * const { reachable } = propertiesFor<typeof roles>();
 * reachable('two clients have called', (view) => {
 *   const clients = Object.keys(historyIn(view.monitor('linearizable')));
 *   return clients.length > 1;
 * });
 */
export function historyIn({ context }: MonitorView): History {
  return context.history as History;
}

/** The history after a reported call, answer, or both. */
export function withReport<Call, Answer>(
  history: History<Call, Answer>,
  report: Told<Call, Answer>,
): History<Call, Answer> {
  const called = 'call' in report ? withCall(history, report.client, report.call) : history;
  return 'answer' in report ? withAnswer(called, report.client, report.answer) : called;
}
