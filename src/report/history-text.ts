import { eventText, type EventData } from '../engine/system/action.ts';
import { isRecord } from '../protocol/records.ts';
import { areOverlapping, type CallInterval } from '../traces/simulation/call-history.ts';
import type { StepTextOptions } from './step-text.ts';
import { fittedValueText, valueText } from './value-text.ts';
import { glyphsFor, hang, onOneLine, widthOf, wrap } from './text-layout.ts';

/** The maximum number of calls in a brief text, which lists the last ones. */
const briefCallsMax = 12;

/**
 * Lists the calls of a history with their answers and overlaps, and names the answer that violates
 * linearizability.
 */
export function historyLines(
  calls: readonly CallInterval[],
  { columns, palette, unicode, isBrief = false }: StepTextOptions,
): readonly string[] {
  if (calls.length === 0) return [];
  const { arrow, bad } = glyphsFor(unicode);
  const skipped = isBrief ? Math.max(0, calls.length - briefCallsMax) : 0;
  const rows = calls.flatMap((one, at) => {
    const isWrong = isWrongAnswer(one);
    if (at < skipped && !isWrong) return [];
    const others = calls.flatMap((other, index) =>
      other.called !== one.called && other.status !== 'secondAnswer' && areOverlapping(one, other)
        ? `#${index + 1}`
        : [],
    );
    const overlaps =
      others.length === 0 || one.status === 'secondAnswer' ? '' : `, overlaps ${others.join(', ')}`;
    const number = calls.findIndex(({ called }) => called === one.called) + 1;
    const text = `${one.client}: ${callText(one, arrow)} (${callStepsText(one)}${overlaps})`;
    const lines = hang(`${isWrong ? bad : ' '} #${number} `, onOneLine(text), columns);
    return isWrong ? lines.map(palette.bad) : lines;
  });
  const more = skipped === 0 ? '' : ' (--verbose has the earlier ones)';
  const reason = historyViolationText(calls);
  return [
    ...wrap(`The calls and their answers${more}:`, columns),
    ...rows,
    ...(reason === undefined ? [] : wrap(reason, columns)),
  ];
}

/** Whether the answer to a call violates linearizability. */
export function isWrongAnswer({ status }: CallInterval): boolean {
  return status === 'unexplained' || status === 'secondAnswer';
}

/** A call and its answer: `put(value=7) → ok`. */
export function callText({ call, answer, status }: CallInterval, arrow: string): string {
  const isOpen = status === 'pending' || status === 'abandoned';
  return onOneLine(`${dataText(call)}${isOpen ? `, ${status}` : ` ${arrow} ${dataText(answer)}`}`);
}

/** The steps during which a call is open: `steps 1 to 3`. */
export function callStepsText({ called, answered }: CallInterval): string {
  if (answered === undefined) return `from step ${called.step} on`;
  return called.step === answered.step
    ? `step ${called.step}`
    : `steps ${called.step} to ${answered.step}`;
}

/** Why a history isn't linearizable, as a sentence. Undefined if it is. */
export function historyViolationText(calls: readonly CallInterval[]): string | undefined {
  const wrong = calls.find(isWrongAnswer);
  if (wrong === undefined) return undefined;
  const { client, call, answer, answered, status } = wrong;
  const both = `${dataText(answer)} to ${dataText(call)}`;
  // A long call and answer are only referred to by their step, because the list of calls shows them
  // in full.
  const what = widthOf(both) <= dataWidth ? both : `in step ${answered!.step}`;
  return onOneLine(
    status === 'secondAnswer'
      ? `${client} gets a second, different answer ${what}.`
      : `No order of the calls explains why ${client} gets the answer ${what}.`,
  );
}

/** A call or an answer that is wider than this many columns is printed without quotes. */
const dataWidth = 60;

function dataText(value: unknown): string {
  const isEvent = isRecord(value) && typeof value.type === 'string';
  // `eventText` would leave out the fields `from` and `to`.
  const text =
    isEvent && !('from' in value || 'to' in value)
      ? eventText(value as EventData)
      : valueText(value);
  return fittedValueText(text, Infinity, '', dataWidth);
}
