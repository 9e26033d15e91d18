import type { History } from '../../protocol/history.ts';
import { isAnsweredTwice, withReport, type HistoryRules } from '../../protocol/linearizable.ts';
import { monitorRules } from '../../protocol/observer.ts';
import { searchOrder } from '../../protocol/order-search.ts';
import { jsonData } from '../../protocol/plain-data.ts';
import { matchesType } from '../../engine/statechart/chart.ts';
import type { Trace } from '../../engine/verdict/trace.ts';
import { observationsIn } from './observations.ts';

/** When a call or an answer happened. */
export interface CallMoment {
  /** The number of the step. It is 0 for the initial state. */
  readonly step: number;
  /** The position among all calls and answers, from 0. One step can have several. */
  readonly index: number;
}

/** A call of a client, from its start to its answer. */
export interface CallInterval {
  /** The name of the client. */
  readonly client: string;
  /** The operation that the client has called. */
  readonly call?: unknown;
  /** When the call began. */
  readonly called: CallMoment;
  /**
   * `unexplained` is the first answer that no order explains, and `secondAnswer` is another answer
   * to the client's last call. A call without an answer is `pending`, or `abandoned` if the client
   * has called again.
   */
  readonly status: 'answered' | 'unexplained' | 'secondAnswer' | 'pending' | 'abandoned';
  /** The answer, if there is one. */
  readonly answer?: unknown;
  /** When the answer arrived. */
  readonly answered?: CallMoment | undefined;
}

/**
 * The calls that a `linearizable` monitor observes along a trace, in the order of their starts, up
 * to the violation.
 *
 * @param name - The name of a property.
 * @returns Nothing for any other property.
 *
 * Cost: one replay of the trace, and one search for an order after each answer.
 */
export function callHistory(trace: Trace, name: string | undefined): readonly CallInterval[] {
  const chart = trace.model.monitors.find(({ id }) => id === name)?.chart;
  const rules = chart && monitorRules.get(chart.config);
  if (rules?.kind !== 'history') return [];
  const calls: CallInterval[] = [];
  let history: History = {};
  let index = 0;
  for (const { step, event } of observationsIn(trace, Object.keys(rules.rules))) {
    const report = rules.rules[ruleKeyFor(rules, event.type)!]!(event as never, history);
    if (report === undefined) continue;
    const client = String(report.client);
    const lastCall = () => calls.findLastIndex((one) => one.client === client);
    if ('call' in report) {
      const open = calls[lastCall()];
      if (open?.status === 'pending') calls[lastCall()] = { ...open, status: 'abandoned' };
      const called = { step, index: index++ };
      calls.push({ client, call: jsonData(report.call), called, status: 'pending' });
    }
    const last = calls[lastCall()]!;
    const answer = jsonData(report.answer);
    if (isAnsweredTwice(history, report)) {
      return [...calls, { ...last, status: 'secondAnswer', answer, answered: { step, index } }];
    }
    history = withReport(history, report);
    if (!('answer' in report) || last.status !== 'pending') continue;
    const status = searchOrder(history, rules.table) === 'none' ? 'unexplained' : 'answered';
    calls[lastCall()] = { ...last, status, answer, answered: { step, index: index++ } };
    if (status === 'unexplained') break;
  }
  return calls;
}

/** Whether two calls were open at the same time. A call without an answer stays open. */
export function areOverlapping(one: CallInterval, other: CallInterval): boolean {
  const isBefore = ({ answered }: CallInterval, { called }: CallInterval) =>
    answered !== undefined && answered.index < called.index;
  return !isBefore(one, other) && !isBefore(other, one);
}

/**
 * The key of the rule for a type of observation. As in XState, it is the type itself, or else the
 * longest wildcard.
 */
export function ruleKeyFor({ rules }: HistoryRules, type: string): string | undefined {
  if (Object.hasOwn(rules, type)) return type;
  const keys = Object.keys(rules).sort((one, other) => other.length - one.length);
  return keys.find((one) => matchesType(one, type));
}
