/** What the climb adds to the result of a search with a bound: see ADR 33. */
import { Climb } from '../climb/climb.ts';
import { verdictOn, type PropertyResult } from '../engine/verdict/verdict.ts';
import type { SearchOutcome } from './search.ts';
import type { EarlyTrace } from './searches/sliced-search.ts';

/** The climb for a bound that the user has set: it only follows the waits that this bound cuts off. Undefined without any. */
export function climbForWaits(
  { model, bound, properties }: SearchOutcome,
  hasClocks = false,
): Climb | undefined {
  const waiting = properties.filter(({ cutOff }) => cutOff?.suspects !== undefined);
  if (bound === undefined || waiting.length === 0) return undefined;
  // At a horizon, every wait would end.
  const { horizon, ...time } = model.time;
  const asked = Object.fromEntries(waiting.map(({ name }) => [name, model.properties[name]!]));
  return new Climb(
    {
      ...model,
      time,
      properties: asked,
      ...((hasClocks || horizon !== undefined) && { clocks: {} }),
    },
    { only: 'livelocks', eventsMax: bound.max },
  );
}

/** Withholds the pass from each property whose wait had no ceiling. The other waits that the bound has cut off are then settled. */
export function withLivelocks(outcome: SearchOutcome, climb: Climb): SearchOutcome {
  const properties = outcome.properties.map((own): PropertyResult => {
    const found = climb.livelockOf(own.name);
    if (found === undefined || own.trace !== undefined || own.verdict === 'holds') {
      const { cutOff, ...settled } = own;
      return cutOff?.suspects === undefined ? own : settled;
    }
    const why = found.livelock!.mayEnd
      ? "a long, fair run hasn't reached the goal yet, although it may be counting down to it"
      : "a long, fair run doesn't reach the goal, which looks like a livelock, unless it is an even longer job";
    return { ...own, verdict: 'unknown', why, cutOff: found };
  });
  const searches = outcome.searches?.map((one) => ({
    ...one,
    decided: one.decided.filter(
      (name) => !properties.some((own) => own.name === name && own.cutOff?.livelock),
    ),
  }));
  return { ...outcome, properties, ...(searches && { searches }) };
}

/** An outcome with a counterexample or witness that only the climb has found. */
export function withClimbedTrace(
  outcome: SearchOutcome,
  { name, trace }: EarlyTrace,
  { runs }: Climb,
): SearchOutcome {
  const { model, properties, searches = [] } = outcome;
  const verdict = verdictOn(model.properties[name]!, true, { complete: false, bounded: true });
  const decided = [...(searches.find((one) => one.name === 'climb')?.decided ?? []), name];
  return {
    ...outcome,
    traces: 'as found',
    properties: properties.map((own) => {
      const { why: _, cutOff: __, ...rest } = own;
      return own.name === name ? { ...rest, verdict, trace } : own;
    }),
    searches: [
      ...searches
        .filter((one) => one.name !== 'climb')
        .map((one) => ({ ...one, decided: one.decided.filter((other) => other !== name) })),
      { name: 'climb', states: runs.stepCount, decided, maybeLonger: decided },
    ],
  };
}
