import type { Fairness, Protocol } from '#faultline';
import { modelOf } from '#faultline';
import { Reference, type ReferenceState } from '#faultline/internal';
import { naiveView } from './naive-view.ts';
import type { SketchView } from './protocol-from-sketch.ts';

type Action = ReturnType<Reference['successors']>[number]['action'];

/** A state and its steps. A step that leaves the constraint has no target. */
interface Place {
  readonly view: SketchView;
  /** Whether a timer or a message has to come before the next tick. */
  readonly isDue: boolean;
  readonly steps: { readonly action: Action; readonly to: Place | undefined }[];
}

type Places = ReadonlySet<Place>;
type Test = (place: Place) => boolean;

/** The predicates of a liveness property: p, and q for a `leadsTo`. */
export interface Claim {
  readonly p: (view: SketchView) => boolean;
  readonly q: (view: SketchView) => boolean;
  readonly fairness: readonly Fairness[];
}

/**
 * The kinds of liveness property that some fair behavior of a protocol violates. They are decided
 * by definition, in the graph of a naive search: without automata, and with components found by
 * forward and backward reachability.
 */
export function naivelyViolatedKinds(protocol: Protocol, { p, q, fairness }: Claim) {
  const { starts, all } = placesOf(protocol);
  const ids = modelOf(protocol).processes.map(({ id }) => id);
  const messages = new Set(
    all.flatMap(({ steps }) => steps.flatMap(({ action }) => messageOf(action) ?? [])),
  );
  const classes = fairness.flatMap((fair) => classesOf(fair, { ids, messages: [...messages] }));
  const without = (test: (view: SketchView) => boolean) => {
    const isTrue = new Map(all.map((place) => [place, test(place.view)]));
    return (place: Place) => isTrue.get(place) === false;
  };
  const notP = without(p);
  const notQ = without(q);
  const { time } = modelOf(protocol);
  const goesOn = time.timeouts === 'timed' && fairness.some(({ of }) => of.kind === 'tick');
  const lasts = (places: Places, meets: Test = () => true) =>
    hasFairLoop(places, { classes, meets, goesOn, mayTake: () => true });
  return {
    eventually: lasts(reachable(starts, notP)),
    leadsTo: lasts(
      reachable(
        all.filter((place) => !notP(place)),
        notQ,
      ),
    ),
    alwaysEventually: lasts(new Set(all.filter(notP))),
    eventuallyAlways: lasts(new Set(all), notP),
    /**
     * Whether any fair behavior stays within the constraint. If none does, the verdicts say little.
     */
    hasBehavior: lasts(new Set(all)),
  };
}

/**
 * The fewest steps to a state from which no path leads to the goal, by a search from each state.
 * Undefined if there is none.
 */
export function naiveStepsToTrap(protocol: Protocol, isGoal: Claim['p']): number | undefined {
  const { starts } = placesOf(protocol);
  const depths = new Map(starts.map((place) => [place, 0]));
  for (const [place, depth] of depths) {
    if (![...reachable([place], () => true)].some(({ view }) => isGoal(view))) return depth;
    for (const { to } of place.steps) if (to && !depths.has(to)) depths.set(to, depth + 1);
  }
  return undefined;
}

function placesOf(protocol: Protocol) {
  const reference = new Reference(modelOf(protocol));
  const known = new Map<string, Place>();
  const waiting: [Place, ReferenceState][] = [];
  const placeOf = (state: ReferenceState): Place | undefined => {
    const key = reference.key(state);
    const view = naiveView(state);
    if (known.has(key) || protocol.constraint?.(view) === false) return known.get(key);
    const place = { view, isDue: isDue(state, view), steps: [] };
    known.set(key, place);
    waiting.push([place, state]);
    return place;
  };
  const starts = reference.starts().flatMap((state) => placeOf(state) ?? []);
  for (const [{ steps }, from] of waiting) {
    for (const { action, state } of reference.successors(from)) {
      steps.push({ action, to: placeOf(state) });
    }
  }
  const all = [...known.values()];
  const isTimed = modelOf(protocol).time.timeouts === 'timed';
  // Time also passes where a tick changes nothing. These properties can't tell a repeated state
  // from a single one.
  for (const place of all) {
    const hasTick = place.steps.some(({ action }) => action.kind === 'tick' && !action.drift);
    if (isTimed && !place.isDue && !hasTick)
      place.steps.push({ action: { kind: 'tick' }, to: place });
  }
  return { starts, all };
}

function isDue({ processes, inFlight }: ReferenceState, view: SketchView): boolean {
  const awake = processes.filter(({ wake, paused }) => wake === undefined && !paused);
  const isAwake = (id: string) => awake.some(({ declaration }) => declaration.id === id);
  return (
    awake.some(({ ticks }) => Object.values(ticks).some((left) => left <= 0)) ||
    inFlight.some(({ from, to, due }) => due <= 0 && isAwake(to) && view.reaches(from, to))
  );
}

/**
 * A set of actions. One of them must be taken infinitely often if the set is enabled often enough.
 */
interface FairClass {
  readonly isStrong: boolean;
  readonly has: (action: Action) => boolean;
}

/** A delivery as text: sender, receiver and message. */
function messageOf(action: Action): string | undefined {
  if (action.kind !== 'deliver') return undefined;
  return JSON.stringify([action.from, action.process, action.message]);
}

/**
 * A fairness assumption applies to each process separately and, for deliveries, to each message.
 */
function classesOf(
  { kind, of }: Fairness,
  { ids, messages }: { readonly ids: readonly string[]; readonly messages: readonly string[] },
): readonly FairClass[] {
  const isStrong = kind === 'strong' || of.kind === 'tick';
  const { process, from, message, timer, event } = of as Readonly<
    Record<string, string | undefined>
  >;
  const isOfIt = (action: Action) =>
    action.kind === of.kind &&
    (process === undefined || !('process' in action) || action.process === process) &&
    (action.kind !== 'deliver' || from === undefined || action.from === from) &&
    (action.kind !== 'deliver' || message === undefined || action.message.type === message) &&
    (action.kind !== 'timeout' || timer === undefined || action.timer === timer) &&
    (action.kind !== 'stimulus' || event === undefined || action.event.type === event);
  if (of.kind === 'deliver') {
    return messages.map((one) => ({
      isStrong,
      has: (action) => isOfIt(action) && messageOf(action) === one,
    }));
  }
  const isOfWorld = of.kind === 'heal' || of.kind === 'tick';
  return (isOfWorld ? [undefined] : ids).map((id) => ({
    isStrong,
    has: (action) => isOfIt(action) && (!('process' in action) || action.process === id),
  }));
}

/** What the infinite part of a behavior has to satisfy. */
interface Loop {
  readonly classes: readonly FairClass[];
  /** It visits such a place infinitely often. */
  readonly meets: Test;
  /** Whether time goes on, unless deliveries and timeouts alone stop it. */
  readonly goesOn: boolean;
  readonly mayTake: (action: Action) => boolean;
}

/** Whether a fair behavior can stay within these places forever. */
function hasFairLoop(places: Places, loop: Loop): boolean {
  const { classes, meets, goesOn, mayTake } = loop;
  const enables = (place: Place, { has }: FairClass) =>
    place.steps.some(({ action }) => has(action));
  const canStop = (place: Place) => !classes.some((each) => enables(place, each));
  if ([...places].some((place) => meets(place) && canStop(place))) return true;
  return componentsOf(places, mayTake).some((component) => {
    const steps = [...component].flatMap((place) =>
      place.steps.filter(
        ({ to, action }) => to !== undefined && component.has(to) && mayTake(action),
      ),
    );
    if (steps.length === 0 || ![...component].some(meets)) return false;
    const kinds = steps.map(({ action }) => action.kind);
    const isOfCharts = (kind: string) => kind === 'deliver' || kind === 'timeout';
    if (goesOn && !kinds.includes('tick') && !kinds.every(isOfCharts)) {
      return hasFairLoop(component, { ...loop, mayTake: ({ kind }) => isOfCharts(kind) });
    }
    const missed = classes.filter(({ has }) => !steps.some(({ action }) => has(action)));
    const isUnfair = missed.some(
      (each) => !each.isStrong && [...component].every((place) => enables(place, each)),
    );
    if (isUnfair) return false;
    const strong = missed.filter(({ isStrong }) => isStrong);
    const rest = [...component].filter((place) => !strong.some((each) => enables(place, each)));
    return rest.length === component.size || hasFairLoop(new Set(rest), loop);
  });
}

/** The strongly connected components of the graph restricted to these places. */
function componentsOf(places: Places, mayTake: Loop['mayTake']): readonly Places[] {
  const left = new Set(places);
  const isWithin = (place: Place) => places.has(place);
  const reached = new Map(
    [...places].map((place) => [place, reachable([place], isWithin, mayTake)]),
  );
  return [...places].flatMap((place) => {
    if (!left.has(place)) return [];
    const component = [...(reached.get(place) ?? [])].filter((other) =>
      reached.get(other)?.has(place),
    );
    for (const each of component) left.delete(each);
    return [new Set(component)];
  });
}

function reachable(
  from: readonly Place[],
  isAllowed: Test,
  mayTake: Loop['mayTake'] = () => true,
): Places {
  const found = new Set(from.filter(isAllowed));
  for (const { steps } of found) {
    for (const { to, action } of steps)
      if (to !== undefined && isAllowed(to) && mayTake(action)) found.add(to);
  }
  return found;
}
