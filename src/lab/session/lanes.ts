import type { StateRecord } from '../../engine/system/view.ts';
import type { Trace } from '../../engine/verdict/trace.ts';

/** The reader's arrangement of the lanes in the space-time diagram, by process id. */
export interface Arrangement {
  /** From left to right. Processes that are not listed come last. */
  readonly order: readonly string[];
  readonly hidden: ReadonlySet<string>;
}

/** The visible lanes from left to right, and the hidden ones. */
export interface Lanes {
  readonly shown: readonly string[];
  readonly hidden: readonly string[];
}

/** Applies an arrangement. At least one lane stays visible. */
export function lanesOf(ids: readonly string[], { order, hidden }: Arrangement): Lanes {
  const placeOf = (id: string) => (order.includes(id) ? order.indexOf(id) : order.length);
  const sorted = [...ids].sort((one, other) => placeOf(one) - placeOf(other));
  const shown = sorted.filter((id) => !hidden.has(id));
  if (shown.length === 0) return { shown: sorted, hidden: [] };
  return { shown, hidden: sorted.filter((id) => hidden.has(id)) };
}

/** Moves a lane among the visible ones, as far as possible. */
export function withMoved(
  ids: readonly string[],
  arrangement: Arrangement,
  { id, by }: { readonly id: string; readonly by: number },
): Arrangement {
  const { shown, hidden } = lanesOf(ids, arrangement);
  const from = shown.indexOf(id);
  if (from < 0) return arrangement;
  const to = Math.min(Math.max(from + by, 0), shown.length - 1);
  const others = shown.filter((one) => one !== id);
  return { ...arrangement, order: [...others.slice(0, to), id, ...others.slice(to), ...hidden] };
}

/** Reorders the processes of a trace, which sets the order of its lanes. */
export function withLaneOrder(trace: Trace, { shown, hidden }: Lanes): Trace {
  const order = [...shown, ...hidden];
  if (trace.start.processes.every(({ id }, place) => id === order[place])) return trace;
  const inOrder = (record: StateRecord): StateRecord => ({
    ...record,
    processes: order.flatMap((id) => record.processes.filter((process) => process.id === id)),
  });
  const steps = trace.steps.map((step) => ({ ...step, state: inOrder(step.state) }));
  return { ...trace, start: inOrder(trace.start), steps };
}

/** The number of process colors. Further processes reuse them. */
const coloursMax = 8;

/** Gives the lanes of a picture the colors that their processes have elsewhere. */
export function withProcessColors(
  svg: string,
  ids: readonly string[],
  { shown, hidden }: Lanes,
): string {
  const order = [...shown, ...hidden];
  // With more lanes than colors, a color does not identify a lane.
  if (ids.length > coloursMax || ids.every((id, place) => id === order[place])) return svg;
  return svg.replace(/\bprocess-(\d)(?=")/g, (_, lane: string) => {
    return `process-${ids.indexOf(order[Number(lane) - 1] as string) + 1}`;
  });
}
