import * as xstate from 'xstate';
import type { AnyStateMachine, EventObject } from 'xstate';
import { FaultlineError } from '../base/errors.ts';
import {
  isSecondAnswer,
  withAnswer,
  withCall,
  type History,
  type SequentialObject,
} from './history.ts';
import { monitorRules } from './observer.ts';
import { monitor, type Monitor, type MonitorNotes } from './monitor.ts';
import type { MonitorView } from './view.ts';
import { quickWorkMax, searchOrder, workMax, type Placed } from './order-search.ts';
import { ResultTable } from './result-table.ts';
import type { Fixed } from './records.ts';

/**
 * The part of an operation that an observation reports: its call, its response, or both at the same
 * instant.
 */
export interface Told<Call, Answer> {
  /**
   * The client's name. If the client calls again without a response, its earlier call may take
   * effect at any later time, or never.
   */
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
 * responses, with each operation between its call and its response. A response may be repeated. A
 * second response that differs is a violation, and a response to a client that has never called is
 * an error (`FL107`). If a history has too many orders to try, the verdict is `unknown`.
 *
 * @param says - The monitored requirement, as a sentence.
 * @param object - The sequential specification of the object that the processes implement. Its
 *   states are plain data, and its results depend on the state and the call only.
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
  heard: Heard<Fixed<Call>, Fixed<Answer>>,
  notes: Omit<MonitorNotes, 'input'> = {},
): Monitor {
  const table = new ResultTable(object, `sequential object of "${says}"`);
  const rules = { kind: 'history', says, rules: heard, object, table };
  return monitor(says, historyChart(rules as HistoryRules), notes);
}

/**
 * The chart of a monitor made by {@link linearizable}. Its guard throws `FL309` if a history has
 * too many orders to try.
 * @internal
 */
export function historyChart(rules: HistoryRules): AnyStateMachine {
  const { says, rules: heard, table, whyUnknown } = rules;
  const isRefuted = (history: History) => {
    const limit = whyUnknown === undefined ? workMax : quickWorkMax;
    const order = searchOrder(history, table, (work) => work <= limit);
    if (order === 'unknown' && whyUnknown === undefined)
      throw undecidedError(monitorClaim(says), history);
    return order === 'none';
  };
  const reportOn = (history: History, event: EventObject, key: string) =>
    checkedReport(says, event, heard[key]!(event as never, history));
  const chart = xstate
    .setup({
      types: {
        context: {} as { readonly history: History },
        events: {} as EventObject,
        tags: {} as 'violation',
      },
      guards: {
        isRefuted: ({ context: { history } }) => isRefuted(history),
        isAnsweredTwice: ({ context: { history }, event }, key: string) => {
          const report = reportOn(history, event, key);
          return report !== undefined && isAnsweredTwice(history, report);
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
            // A key can be a wildcard, so it may differ from the type of the event.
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
  monitorRules.set(chart.config, rules);
  return chart;
}

/** How a monitor made by {@link linearizable} reads observations and judges them. @hidden */
export interface HistoryRules {
  readonly kind: 'history';
  readonly says: string;
  readonly rules: Heard<unknown, unknown>;
  readonly object: SequentialObject<unknown, unknown, unknown>;
  readonly table: ResultTable<unknown, unknown, unknown>;
  /**
   * Why the verdict is unknown, once the search for a linearization has given up on a history. The
   * monitor then accepts histories that are too hard to decide, so it can find violations but can't
   * prove their absence.
   */
  readonly whyUnknown?: string;
}

/**
 * Validates the call or response that the user's function reports for an observation, and returns
 * it.
 *
 * @throws FaultlineError `FL107` for a report that would record nothing, or record it for no
 *   client.
 * @internal
 */
export function checkedReport<Report>(says: string, { type }: EventObject, report: Report): Report {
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
 * Finds a sequential order of all operations that explains their responses, with each operation
 * between its call and its response. The history is linearizable if there is one.
 *
 * @param history - A pending operation can take effect at any time after its call, or never.
 * @returns One such order, or `undefined` if there is none.
 * @throws FaultlineError `FL309` if the history has too many orders to try.
 *
 * Cost: exponential in the number of concurrent operations in the worst case.
 * Source: Herlihy & Wing 1990.
 *
 * @example
 * const register = {
 *   initial: 0,
 *   invoke: (value: number, call: { write?: number }) => {
 *     const { write = value } = call;
 *     return { state: write, answer: write };
 *   },
 * };
 * const history = {
 *   writer: [{ call: { write: 1 }, answer: 1, after: {} }],
 *   reader: [{ call: {}, answer: 0, after: {} }],
 * };
 * const order = linearization(history, register)?.map(({ client }) => client);
 * console.log(order?.join(', ')); // reader, writer
 */
export function linearization<State, Call, Answer>(
  history: History<Call, Answer>,
  object: SequentialObject<State, Call, Answer>,
): readonly Placed<Call, Answer>[] | undefined {
  const order = searchOrder(history, new ResultTable(object, 'sequential object', new Set()));
  if (order === 'unknown') throw undecidedError('the history is linearizable', history);
  return order === 'none' ? undefined : order;
}

/**
 * Why a property is unknown after the search has given up on a history, and what helps.
 *
 * @param isOutOfTime - Whether the time was over before the limit was reached.
 * @internal
 */
export function limitText(history: History, isOutOfTime: boolean): string {
  return `${limitCause(history, isOutOfTime)}; ${limitFix}`;
}

/**
 * The {@link limitText} in an error, if the monitor described by `says` threw the error because a
 * history had too many orders to try.
 * @internal
 */
export function whyGivenUp({ code, problem }: FaultlineError, says: string): string | undefined {
  const start = undecidedStart(monitorClaim(says));
  const isOwn = code === 'FL309' && problem.startsWith(start);
  return isOwn ? `${problem.slice(start.length, -1)}; ${limitFix}` : undefined;
}

const limitFix =
  'make fewer calls in a run, use fewer different values, or give each key its own monitor';
const monitorClaim = (says: string) => `${JSON.stringify(says)} holds`;
const undecidedStart = (claim: string) => `It is unknown whether ${claim}: `;

function limitCause(history: History, isOutOfTime = false): string {
  const limit = isOutOfTime
    ? 'the time that was left'
    : `the limit of ${workMax / 1e6} million tries`;
  const operations = Object.values(history).flat();
  const openCount = operations.filter((operation) => !('answer' in operation)).length;
  return `a history of ${operations.length} calls, ${openCount} of them without an answer, has too many possible orders for ${limit}`;
}

function undecidedError(claim: string, history: History): FaultlineError {
  const problem = `${undecidedStart(claim)}${limitCause(history)}.`;
  return new FaultlineError('FL309', problem, `${limitFix}.`);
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

/** Whether a report gives the last call of a client a second, different answer. */
export function isAnsweredTwice(history: History, report: Told<unknown, unknown>): boolean {
  return !('call' in report) && isSecondAnswer(history, report.client, report.answer);
}

/** The history after a reported call, answer, or both. */
export function withReport<Call, Answer>(
  history: History<Call, Answer>,
  report: Told<Call, Answer>,
): History<Call, Answer> {
  const called = 'call' in report ? withCall(history, report.client, report.call) : history;
  return 'answer' in report ? withAnswer(called, report.client, report.answer) : called;
}
