/**
 * How a check or a walk goes on after a `linearizable` monitor has reached its limit. The monitor's
 * error ends the first search. A second search skips the histories that are too hard to decide, so
 * it still finds violations and decides the other properties.
 */
import type { PropertyResult } from '../engine/verdict/verdict.ts';
import { FaultlineError } from '../base/errors.ts';
import { historyChart, whyGivenUp } from '../protocol/linearizable.ts';
import type { Model } from '../protocol/model.ts';
import { monitorRules } from '../protocol/observer.ts';

/**
 * The model for a second search, in which the `linearizable` monitors skip the histories that are
 * too hard to decide.
 *
 * @param error - What the first search has thrown.
 * @throws The same error, unless it is the limit of a monitor whose property the model has.
 */
export function skippingHardHistories(model: Model, error: unknown): Model {
  const { monitors, properties, protocol } = model;
  const lenient = new Map(
    monitors.flatMap(({ id, chart }) => {
      const rules = monitorRules.get(chart.config);
      if (rules?.kind !== 'history' || rules.whyUnknown !== undefined) return [];
      const whyUnknown = error instanceof FaultlineError && whyGivenUp(error, rules.says);
      const isAsked = Object.hasOwn(properties, id);
      return whyUnknown && isAsked ? [[id, historyChart({ ...rules, whyUnknown })] as const] : [];
    }),
  );
  if (lenient.size === 0) throw error;
  const change = <Declared extends Pick<Model['monitors'][number], 'chart'>>(
    id: string,
    declared: Declared,
  ) => ({ ...declared, chart: lenient.get(id) ?? declared.chart });
  return {
    ...model,
    monitors: monitors.map((declared) => change(declared.id, declared)),
    // The protocol gets the new monitors, too, because some searches make their own models from it.
    protocol: {
      ...protocol,
      monitorsFor: (parameters) =>
        Object.fromEntries(
          Object.entries(protocol.monitorsFor(parameters)).map(([id, one]) => [
            id,
            change(id, one),
          ]),
        ),
    },
  };
}

/**
 * Why the monitor with this name can't show that its property holds. Undefined unless the monitor
 * skips hard histories.
 */
export function whySkipping({ monitors }: Model, name: string): string | undefined {
  const chart = monitors.find(({ id }) => id === name)?.chart;
  const rules = chart && monitorRules.get(chart.config);
  return rules?.kind === 'history' ? rules.whyUnknown : undefined;
}

/**
 * Makes the result for a property `unknown` if its monitor skips hard histories and has found no
 * violation.
 */
export function unlessSkipping<Result extends PropertyResult>(
  model: Model,
  result: Result,
): Result {
  const why = result.verdict === 'violated' ? undefined : whySkipping(model, result.name);
  return why === undefined ? result : { ...result, verdict: 'unknown', why };
}
