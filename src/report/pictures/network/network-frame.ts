import { memoize } from '../../../base/maps.ts';
import type { ProcessLook } from '../../../protocol/looks.ts';
import type { Model } from '../../../protocol/model.ts';
import { begin, selectedNode } from '../../../traces/simulation/run.ts';
import type { StateLooks, Step } from '../../../traces/simulation/step.ts';
import { ModelStepper } from '../../../traces/simulation/stepper.ts';
import type { ProcessRecord } from '../../../engine/system/state-record.ts';
import type { Box } from '../geometry.ts';
import { onOneLine } from '../../text-layout.ts';
import { logOf, peersWithLogs } from './log-grid.ts';
import { processLayout, type DrawingArea, type ProcessLayout } from './network-layout.ts';
import type { ShownThing } from './primitives.ts';
import { drawingOf, type DrawnThing } from './process-look.ts';
import { ticksText } from '../../step-words.ts';

/** What all pictures of a run have in common. */
export interface FrameOptions {
  /** The available space. By default, that of a picture in a file. */
  readonly room?: DrawingArea | undefined;
  /**
   * Returns how the processes are drawn after a step. By default, as the protocol's `looks`
   * declare.
   */
  readonly looksAt?: ((step: Step) => StateLooks) | undefined;
  /**
   * Where the logs of peers are: in a grid beside the processes, next to each process (the
   * default), or elsewhere.
   */
  readonly logs?: 'grid' | 'beside' | 'elsewhere' | undefined;
  /**
   * All steps that will be pictured, if they are known. Then everything has exactly the room that
   * it needs.
   */
  readonly run?: readonly Step[] | undefined;
  /** The ids of the processes and resources to draw, for a close-up. All by default. */
  readonly only?: readonly string[] | undefined;
}

/** The layout that all pictures of a run share, so that nothing jumps between steps. */
interface Frame {
  readonly layout: ProcessLayout;
  /** The area for the grid of logs. */
  readonly gridBox: Box | undefined;
  /** The pairs of processes that communicate. Each key is their two ids, sorted and joined. */
  readonly partners: ReadonlySet<string>;
}

const usualArea: DrawingArea = { width: 768, height: 480, isTouched: false };

/**
 * Caches the shared layouts of each run or model, because they take longer to compute than the rest
 * of a picture.
 */
const frames = new WeakMap<object, Map<string, Frame>>();

/**
 * Finds fixed positions at which the processes have room for everything that they show during a
 * run.
 *
 * @param isOutgrown - Whether the step needs more room than was foreseen.
 */
export function frameOf(step: Step, options: FrameOptions, isOutgrown = false): Frame {
  const { room = usualArea, run, looksAt = ({ looks }) => looks, logs } = options;
  const start = run?.[0] ?? step.path[0] ?? step;
  const drawnAt = (one: Step) => drawingOf(one, looksAt(one)).things;
  const first = drawnAt(start);
  const known = frames.get(run ?? step.model) ?? new Map<string, Frame>();
  frames.set(run ?? step.model, known);
  const key = JSON.stringify([
    room.width,
    room.height,
    logs,
    options.only,
    first,
    isOutgrown && drawnAt(step),
  ]);
  const found = known.get(key);
  if (found !== undefined) return found;
  const steps = run ?? [start, ...laterSteps(step, first, isOutgrown)];
  const drawings = steps.map((one) => drawingOf(one, looksAt(one)));
  const all = steps.map((one, at) =>
    shownThings(one, drawings[at]?.things ?? [], looksAt(one), options),
  );
  const mayFreeze = Number(step.model.faults.pause?.max) > 0;
  const members = membersOf(all, run === undefined ? { mayFreeze } : undefined);
  const hasEntries = (one: Step) => drawnAt(one).some((thing) => logOf(thing)?.items[0]);
  const hasGrid = logs === 'grid' && (run?.some(hasEntries) ?? true);
  const pairs = steps.flatMap((one, at) => [...one.state.messages, ...(drawings[at]?.links ?? [])]);
  const frame = {
    ...framed(members, room, hasGrid ? peersWithLogs(first).length : 0),
    partners: partnersOf(first, pairs),
  };
  // Limit the cache, because resizing a window asks for a layout at each size.
  if (known.size > 8) known.clear();
  known.set(key, frame);
  return frame;
}

/**
 * The pairs of processes that communicate, given some messages and links. If a process talks to
 * every process of a role, its peers are assumed to do so too.
 */
function partnersOf(
  things: readonly DrawnThing[],
  pairs: readonly { readonly from: string; readonly to: string }[],
) {
  const peersOf = (id: string) => {
    const role = things.find((thing) => thing.id === id)?.role;
    return things.flatMap((thing) => (thing.role === role ? thing.id : []));
  };
  const keyOf = (one: string, other: string) => [one, other].sort().join();
  const seen = new Set(pairs.map(({ from, to }) => keyOf(from, to)));
  const joined = (one: string, other: string) => {
    const isToAll = peersOf(other).every((id) => seen.has(keyOf(one, id)));
    return (isToAll ? peersOf(one) : [one]).map((id) => keyOf(id, other));
  };
  return new Set(pairs.flatMap(({ from, to }) => [...joined(from, to), ...joined(to, from)]));
}

/**
 * Whether the processes are drawn as discs on a ring. Their notes then point outward, and need no
 * reserved room.
 */
function isRing(things: readonly DrawnThing[]): boolean {
  return things.length > 2 && things.every(({ shape }) => shape === 'disc');
}

/**
 * Sample steps from which to estimate the room for each process, if the run isn't known in advance.
 */
function laterSteps(
  step: Step,
  first: readonly DrawnThing[],
  isOutgrown: boolean,
): readonly Step[] {
  return [...(isRing(first) ? [] : sampleRun(step.model)), ...(isOutgrown ? [step] : [])];
}

/**
 * For each process, its initial drawing and every drawing that its role has in the given steps, so
 * that the layout can reserve room for all.
 *
 * @param unknown - What else can happen, if the steps are only a sample.
 */
function membersOf(
  steps: readonly (readonly ShownThing[])[],
  unknown?: { readonly mayFreeze: boolean },
) {
  const [first = []] = steps;
  return first.map((thing) => {
    const peers = steps.flat().filter(({ role }) => role === thing.role);
    const own = peers.map((peer) => ({ ...peer, id: thing.id, name: thing.name, hue: 0 }));
    const badge = thing.badge ?? { text: 'term 10', hue: 0 };
    const later = [...new Map(own.map((one) => [JSON.stringify(one), one])).values()];
    // Only clients reserve room for the ice that shows a pause. Processes on a ring have that room
    // anyway.
    const isClient = thing.shape === 'tile' && first.some(({ role }) => role !== thing.role);
    return [
      thing,
      ...later,
      ...(isClient && unknown?.mayFreeze ? later.map((one) => ({ ...one, isFrozen: true })) : []),
      ...(unknown && isRing(first) ? [{ ...thing, badge }] : []),
    ] as const;
  });
}

/** The minimum width of a picture, in pixels, that has the grid of logs beside the processes. */
export const gridBesideFrom = 800;

/**
 * @param rows - The number of logs in the grid, which is beside the processes or, without room,
 *   below it.
 */
function framed(members: Parameters<typeof processLayout>[0], room: DrawingArea, rows: number) {
  const isBeside = rows > 0 && room.width >= gridBesideFrom;
  const width = isBeside ? Math.max(530, Math.round(room.width * 0.62)) : room.width;
  const layout = processLayout(members, { ...room, width });
  const left = isBeside ? layout.width + 14 : 0;
  const gridBox = {
    x: left,
    y: isBeside ? 0 : layout.height + 10,
    width: room.width / layout.scale - left,
    height: isBeside ? Math.max(layout.height, 90 + 30 * rows) : 88 + 30 * rows,
  };
  return { layout, gridBox: rows === 0 ? undefined : gridBox };
}

const sampleLength = 30;

/**
 * A run without faults, from which to estimate how large the shapes of a model get. It has its own
 * stepper, so that it doesn't affect the user's run.
 */
const sampleRun = memoize((model: Model): readonly Step[] => {
  let step = selectedNode(begin(new ModelStepper(model)));
  for (let count = 0; count < sampleLength; count += 1) {
    const choices = step.enabled.filter(({ isIdle }) => !isIdle);
    const next = ['deliver', 'answer', 'stimulus', 'timeout', 'tick']
      .map((kind) => choices.filter(({ action }) => action.kind === kind))
      .find(({ length }) => length > 0);
    const taken = next?.[count % next.length];
    if (taken === undefined) break;
    step = step.after(step.enabled.indexOf(taken), taken);
  }
  return step.path;
});

/**
 * Prepares processes for drawing: removes the logs that are drawn elsewhere, and adds the running
 * timers of roles for which the protocol declares no `looks`.
 */
export function shownThings(
  { state, model }: Step,
  things: readonly DrawnThing[],
  { processes }: StateLooks,
  { logs = 'beside', only }: FrameOptions,
): readonly ShownThing[] {
  const hasLogs = logs === 'beside' || peersWithLogs(things).length === 0;
  const all = things.map((thing, index) => ({
    ...thing,
    cells: thing.cells.map((row) =>
      hasLogs || row !== logOf(thing) ? row : { ...row, items: [] },
    ),
    isMarked: false,
    timers: hasPrimitives(processes[thing.id]) ? '' : timersText(model, state.processes[index]),
  }));
  return all.filter(({ id }) => only?.includes(id) ?? true);
}

function hasPrimitives(look: ProcessLook = {}): boolean {
  return ['shape', 'group', 'fill', 'bar', 'cells', 'value', 'links'].some(
    (primitive) => primitive in look,
  );
}

function timersText(model: Model, { timers = [], ticks }: Partial<ProcessRecord> = {}): string {
  const texts = timers.map((name) => {
    const left = ticks?.[name];
    return left === undefined ? name : `${name}: ${ticksText(left, model)}`;
  });
  return onOneLine(texts.join(', '));
}
