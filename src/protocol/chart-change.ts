import type { AnyStateMachine, ContextFrom, InputFrom } from 'xstate';
import { FaultlineError, requireKeys, type Keys } from '../base/errors.ts';
import { isRecord } from './records.ts';

/**
 * A change to a chart's configuration, merged into it key by key. `undefined` removes a key. In
 * `states`, a path such as `'trying.asking'` leads to a state inside another one. Items of a list
 * are changed by their index: `actions: { 1: undefined }` removes the second action.
 */
export interface ChartPatch {
  readonly [key: string]: unknown;
}

/**
 * What a mutation changes in a chart: guards, actions, actors and delays by name, as in XState's
 * `chart.provide(…)`, and parts of the configuration, as in {@link alterChart}.
 */
export type ChartChange<Chart extends AnyStateMachine = AnyStateMachine> = Omit<
  Provided<Chart>,
  'actions'
> & {
  readonly actions?: {
    readonly [Name in keyof Actions<Chart>]?: Actions<Chart>[Name] | MadeBeforehand;
  };
  readonly context?: (args: { readonly input: InputFrom<Chart> }) => ContextFrom<Chart>;
  readonly initial?: string | ChartPatch;
  readonly entry?: unknown;
  readonly exit?: unknown;
  readonly on?: ChartPatch;
  readonly always?: unknown;
  readonly after?: ChartPatch;
  readonly invoke?: unknown;
  readonly states?: ChartPatch;
};

type Provided<Chart extends AnyStateMachine> = Parameters<Chart['provide']>[0];
type Actions<Chart extends AnyStateMachine> = NonNullable<Provided<Chart>['actions']>;

/**
 * Matches an action such as `assign({})`, whose type TypeScript infers before it knows the chart.
 */
interface MadeBeforehand {
  readonly _out_TActor?: unknown;
}

const changeKeys: Keys<ChartChange> = {
  actions: true,
  actors: true,
  delays: true,
  guards: true,
  context: true,
  initial: true,
  entry: true,
  exit: true,
  on: true,
  always: true,
  after: true,
  invoke: true,
  states: true,
};

/**
 * The chart with the change of a mutation.
 *
 * @throws FaultlineError `FL108` for an unknown key, `FL211` when XState does not accept the
 *   result.
 */
export function changedChart(
  chart: AnyStateMachine,
  change: ChartChange | ((chart: AnyStateMachine) => AnyStateMachine),
): AnyStateMachine {
  if (typeof change === 'function') return change(chart);
  requireKeys(`The change of chart "${chart.id}"`, change, changeKeys);
  const { actions = {}, actors = {}, delays = {}, guards = {}, ...patch } = change;
  const provided = { actions: actions as Actions<AnyStateMachine>, actors, delays, guards };
  return alterChart(chart.provide(provided), patch);
}

/**
 * Copies a chart with part of its configuration changed, for example to add an option to a
 * protocol.
 *
 * To replace only the implementation of an effect, guard or delay, use XState's `chart.provide(…)`.
 *
 * @param patch - Merged into the configuration record by record. Any other value replaces the old
 * one.
 * @throws FaultlineError `FL211` when XState does not accept the result, for example because of an
 * unknown target.
 *
 * @example
 * alterChart(participant, { states: { prepared: { after: { decisionTimeout: 'aborted' } } } });
 */
export function alterChart<Chart extends AnyStateMachine>(chart: Chart, patch: ChartPatch): Chart {
  // The chart may come from another copy of XState than ours, so the copy is made by the chart's
  // own class.
  const Machine = chart.constructor as new (config: unknown, implementations: unknown) => Chart;
  try {
    const config = withPathKept(merge(chart.config, patch), chart.config);
    return new Machine(config, chart.implementations);
  } catch (error) {
    if (error instanceof FaultlineError) throw error;
    const message = error instanceof Error ? error.message : String(error);
    throw new FaultlineError(
      'FL211',
      `XState does not accept chart "${chart.id}" as altered: ${message.replace(/\s*\n\s*/g, ' ')}`,
      'correct the patch: a target is the name of a sibling state, ".child", or "#id".',
      { cause: error },
    );
  }
}

/**
 * Takes the states that a patch has removed out of the chart's `mainPath`, a hint for its layout.
 * Drawing the chart would fail on an unknown state.
 */
function withPathKept(config: unknown, before: unknown): unknown {
  const { meta } = config as { meta?: { faultline?: { mainPath?: unknown } } };
  const path = meta?.faultline?.mainPath;
  if (!Array.isArray(path)) return config;
  const has = (root: unknown, name: unknown) =>
    String(name)
      .split('.')
      .reduce((node, key) => (node as { states?: ChartPatch } | undefined)?.states?.[key], root) !==
    undefined;
  const mainPath = path.filter((name) => has(config, name) || !has(before, name));
  return merge(config, { meta: { faultline: { mainPath } } });
}

function merge(base: unknown, patch: unknown, areStates = false): unknown {
  if (Array.isArray(base) && isByIndex(patch)) return mergeItems(base, patch);
  if (!isRecord(base) || !isRecord(patch)) return patch;
  const merged: Record<string, unknown> = { ...base };
  for (const [key, value] of Object.entries(patch)) {
    const dot = areStates && !Object.hasOwn(base, key) ? key.indexOf('.') : -1;
    const parent = key.slice(0, Math.max(dot, 0));
    if (Object.hasOwn(base, parent)) {
      merged[parent] = merge(merged[parent], { states: { [key.slice(dot + 1)]: value } });
    } else if (value === undefined) Reflect.deleteProperty(merged, key);
    else merged[key] = merge(merged[key], value, key === 'states');
  }
  return merged;
}

function isByIndex(patch: unknown): patch is ChartPatch {
  const keys = isRecord(patch) ? Object.keys(patch) : [];
  return keys.length > 0 && keys.every((key) => /^\d+$/.test(key));
}

function mergeItems(items: readonly unknown[], patch: ChartPatch): readonly unknown[] {
  const missing = Object.keys(patch).find((index) => !Object.hasOwn(items, index));
  if (missing !== undefined) {
    throw new FaultlineError(
      'FL211',
      `A patch of a chart changes item ${missing} of a list, but the length of the list is ${items.length}.`,
      'count the items from 0, or give the whole list.',
    );
  }
  return items.flatMap((item, index) => {
    if (!Object.hasOwn(patch, index)) return [item];
    return patch[index] === undefined ? [] : [merge(item, patch[index])];
  });
}
