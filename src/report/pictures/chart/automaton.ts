/**
 * Computes the automaton of a role as a textbook draws it: the states in which a process rests, and
 * the steps between them, labeled "received / sent". It is built from the steps of a search, so it
 * has no transient states and no unused transitions.
 */
import type { ExploredSteps, RoleStep } from '../../../check/coverage/explored-steps.ts';
import {
  outlineWithCode,
  renamedOutline,
  type ChartOutline,
  type OutlineState,
} from '../../../engine/statechart/chart-outline.ts';
import { modelOf, type Model } from '../../../protocol/model.ts';
import { counted } from '../../text-layout.ts';
import { changedFaultTexts, effectiveParametersText } from '../../text/model-text.ts';
import { largest } from '../geometry.ts';
import { element, type Picture } from '../svg.ts';
import { chartDot, chartMermaid } from './formats.ts';
import type { LayoutEngine } from './graph.ts';
import type { DrawnArrow } from './labels.ts';
import { chartLayout, isDrawable } from './layout.ts';
import { chartPicture } from './picture.ts';
import { conditionOf, rulesOf, type DrawnStep } from './step-guards.ts';

/** An automaton in the form of a flat chart. */
export interface Automaton {
  readonly outline: ChartOutline;
  /** Says for which model the automaton was computed, and whether it may lack steps. */
  readonly caption: string;
  /**
   * The normal case and each subprotocol that the chart names. Together they
   * have all steps. Empty if there is only the normal case.
   */
  readonly parts: readonly ChartOutline[];
}

/** The sentence that a caption gets if the automaton has an effect in parentheses. */
export const parenthesesNote = 'An effect in parentheses occurs only in some of the steps.';

/** Follows the event of an arrow whose condition the guards can't express. */
const dataNote = '(depends on the data)';

/**
 * With more states than this, compound states are drawn as one, so that the picture fits a slide.
 */
const statesMax = 6;

/**
 * The path of the extra box, for a crashed process, at which the arrows of restarts begin. No state
 * has this path, because a key can't contain a dot.
 */
const down = '.down';

/**
 * Computes the automaton of a role from the steps of a search.
 *
 * @param chart - The outline of the role's chart, which has the guards and the descriptions.
 * @param withRestarts - Whether to draw restarts, and the states that only a restart leads to.
 */
export function automatonOf(
  explored: ExploredSteps,
  role: string,
  chart: ChartOutline,
  withRestarts = false,
): Automaton {
  const all = (explored.roleSteps ?? []).filter((step) => step.role === role);
  const wanted = all.flatMap((step) => {
    if (step.cause !== 'restart') return [step];
    return withRestarts ? [{ ...step, from: down }] : [];
  });
  const steps = reachable(wanted);
  const closed = closedStates(steps, chart);
  const outline = flatOutline(withClosed(steps, closed), role, chart);
  const notes = [
    outline.arrows.some(({ effects }) => effects.some((one) => /^(?:send )?\(/.test(one))) &&
      parenthesesNote,
    wanted.length < all.length && 'Restarts are left out.',
    tickNote(explored.model),
  ];
  return {
    outline,
    caption: [scopeText(explored), ...notes].filter(Boolean).join(' '),
    parts: partOutlines(steps, closed, role, chart),
  };
}

/**
 * Divides the steps by the subprotocols of their events. A compound state that the normal case
 * never visits stays open, because its subprotocol has room for it.
 */
function partOutlines(
  steps: readonly RoleStep[],
  closed: readonly string[],
  role: string,
  chart: ChartOutline,
): readonly ChartOutline[] {
  const subprotocols = Object.entries(chart.subprotocols ?? {});
  const parts = Map.groupBy(steps, ({ cause, trigger }) =>
    subprotocols.find(
      ([, events]) =>
        cause !== 'start' && events.some((event) => [event, `after ${event}`].includes(trigger)),
    ),
  );
  if (parts.size < 2) return [];
  const shared = closed.filter((path) =>
    parts.get(undefined)!.some(({ from, to }) => isInside(from, path) || isInside(to, path)),
  );
  const all = withClosed(steps, shared);
  return [undefined, ...subprotocols]
    .filter((part) => parts.has(part))
    .map((part) => {
      const outline = flatOutline(withClosed(parts.get(part)!, shared), role, chart, all);
      return renamedOutline(outline, part?.[0] ?? `${role}: normal case`);
    });
}

/**
 * Makes a chart of some steps.
 *
 * @param all - The steps of the whole automaton, so that a state has the same name in each part.
 */
function flatOutline(
  steps: readonly DrawnStep[],
  role: string,
  chart: ChartOutline,
  all = steps,
): ChartOutline {
  const starts = steps.filter(({ cause }) => cause === 'start');
  const paths = statesIn(steps);
  const names = namesOf(statesIn(all), chart, role);
  // Replace the dots of a path, because the automaton is flat. Keep its words, because the layout
  // recognizes failure states by name.
  const idOf = (path: string) => `${path.replaceAll('.', ' ')} ${paths.indexOf(path)}`;
  const states = paths.map((path): OutlineState => ({
    ...bareState,
    path: idOf(path),
    key: names.get(path)!,
    kind: chart.states.some(
      (state) => state.path === path && state.parent === '' && state.kind === 'final',
    )
      ? 'final'
      : 'atomic',
    description: startNote(path, starts),
  }));
  const root: OutlineState = {
    ...bareState,
    path: '',
    key: role,
    parent: null,
    kind: 'compound',
    initial: starts.length === 0 ? null : idOf(paths[0]!),
  };
  // The main path belongs to the normal case.
  const mainPath = (starts.length === 0 ? [] : (chart.mainPath ?? [])).flatMap((named) =>
    paths
      .filter((path) => isInside(path, named) || isInside(named, path))
      .slice(0, 1)
      .map(idOf),
  );
  const moves = steps.filter(({ cause }) => cause !== 'start');
  const hasOneState = all.every(({ from, to }) => from === to || from === down);
  const arrows = arrowsOf(moves, chart, hasOneState)
    .map((arrow) => ({ ...arrow, source: idOf(arrow.source), targets: arrow.targets.map(idOf) }))
    // The layout follows the first forward arrow of each state, so the arrows of the main path must
    // come first.
    .sort((one, other) => Number(!isOn(mainPath, one)) - Number(!isOn(mainPath, other)));
  return { id: role, states: [root, ...states], arrows, mainPath };
}

/** The states of some steps. A search takes the starts first, so the initial state comes first. */
function statesIn(steps: readonly RoleStep[]): readonly string[] {
  return [...new Set(steps.flatMap(({ from, to }) => [from, to]))];
}

/**
 * The automata of all roles that take a step. Those with one or two states, such as most servers,
 * come last.
 */
export function automataOf(explored: ExploredSteps): readonly Automaton[] {
  // The root counts as a state.
  const isSmall = ({ outline }: Automaton) => Number(outline.states.length <= 3);
  return [...Map.groupBy(explored.model.processes, ({ role }) => role)]
    .filter(([role]) => explored.roleSteps?.some((step) => step.role === role))
    .map(([role, [first]]) => automatonOf(explored, role, outlineWithCode(first!.chart)))
    .filter(({ outline }) => outline.arrows.length > 0 && isDrawable(outline))
    .sort((one, other) => isSmall(one) - isSmall(other));
}

/** Lays out an automaton, and draws it with its caption. Its parts stand one below the other. */
export async function automatonPicture(
  { outline, caption, parts }: Automaton,
  engine: LayoutEngine,
): Promise<Picture> {
  const drawn = parts.length === 0 ? [outline] : parts;
  const pictures: Picture[] = [];
  for (const part of drawn) {
    const layout = await chartLayout(part, engine);
    pictures.push(chartPicture(layout, {}, part === drawn.at(-1) ? caption : undefined));
  }
  let height = 0;
  const content = pictures.flatMap((picture) => {
    const top = height;
    height += picture.height;
    if (top === 0) return picture.content;
    return [element('g', { transform: `translate(0 ${top})` }, picture.content)];
  });
  return {
    ...pictures[0]!,
    title: `Automaton of ${outline.id}`,
    description: pictures.map(({ description }) => description).join(' '),
    width: largest(pictures.map(({ width }) => width)),
    height,
    content,
  };
}

/** An automaton in Mermaid, with its caption as the title. */
export function automatonMermaid({ outline, caption }: Automaton): string {
  return `---\ntitle: ${JSON.stringify(caption)}\n---\n${chartMermaid(outline)}`;
}

/** An automaton for Graphviz, with its caption as the label. */
export function automatonDot({ outline, caption }: Automaton): string {
  return chartDot(outline).replace(/\}\n$/, () => `  label=${JSON.stringify(caption)}\n}\n`);
}

const bareState = { parent: '', initial: null, tags: [], entry: [], exit: [], description: null };

function isOn(path: readonly string[], { targets }: DrawnArrow): boolean {
  return targets.some((target) => path.includes(target));
}

/**
 * A note on the initial state, for what the initial dot can't show: other initial states, and
 * messages sent at the start.
 */
function startNote(path: string, starts: readonly RoleStep[]): string | null {
  const own = starts.filter(({ to }) => to === path);
  const sent = effectsIn(own.map((step) => step.sent));
  if (sent.length > 0) return `at the start / ${sent.join(', ')}`;
  return own.length === 0 || path === starts[0]!.to ? null : 'another start';
}

/** The effects of several steps. Those that only some of the steps have are in parentheses. */
function effectsIn(steps: readonly (readonly string[])[]): readonly string[] {
  return [...new Set(steps.flat())].map((effect) =>
    steps.every((own) => own.includes(effect)) ? effect : `(${effect})`,
  );
}

function scopeText({ model, distinctStates, complete, isExplored }: ExploredSteps): string {
  const { protocol, size, mutation } = model;
  const usual = modelOf(protocol, { size }).parameters;
  const processes = [...Map.groupBy(model.processes, ({ role }) => role)].map(
    ([role, { length }]) => counted(length, role),
  );
  const listed = Object.entries(model.parameters).filter(([name, value]) => value !== usual[name]);
  const choices = [
    ...processes,
    size && `size ${size}`,
    effectiveParametersText(model, listed),
    ...changedFaultTexts(model),
    mutation && `mutation ${mutation}`,
  ].filter(Boolean);
  const name = `${protocol.title} (${choices.join(', ')})`;
  const states = counted(distinctStates, 'state');
  if (isExplored !== true) {
    return `Steps read "received / sent". From the first ${states} of ${name}. The search didn't end, so the picture may lack steps.`;
  }
  return `Steps read "received / sent". From all ${states} of ${name}${complete ? '' : ', within its bounds'}.`;
}

/** A timed search only has steps at whole ticks. */
function tickNote({ time: { timeouts, tick = 1 } }: Model): string | undefined {
  if (timeouts !== 'timed' || tick === 1) return undefined;
  return `Time passes in ticks of ${tick} ms, so the picture may lack steps between two ticks.`;
}

/**
 * Keeps the steps whose source state is reachable from an initial state, using only the given
 * steps.
 */
function reachable(steps: readonly RoleStep[]): readonly RoleStep[] {
  const states = new Set([
    down,
    ...steps.filter(({ cause }) => cause === 'start').map(({ to }) => to),
  ]);
  for (const state of states) {
    for (const { from, to } of steps) if (from === state) states.add(to);
  }
  return steps.filter(({ from }) => states.has(from));
}

/** The compound states to draw as one, so that the automaton has few enough states. */
function closedStates(steps: readonly RoleStep[], chart: ChartOutline): readonly string[] {
  const containers = chart.states
    .filter(({ path, kind }) => path !== '' && (kind === 'compound' || kind === 'parallel'))
    .map(({ path }) => ({
      path,
      interest: interestIn(path, steps, chart),
      depth: path.split('.').length,
    }))
    .sort((one, other) => one.interest - other.interest || other.depth - one.depth)
    .map(({ path }) => path);
  const countWith = (paths: readonly string[]) =>
    new Set(withClosed(steps, paths).map(({ to }) => to)).size;
  const closed: string[] = [];
  for (const path of containers) {
    if (countWith(closed) <= statesMax) break;
    // A compound state that contains most of the chart isn't collapsed.
    if (2 * countWith([...closed, path]) > statesMax) closed.push(path);
  }
  return closed;
}

/** Replaces the states inside some compound states by the outermost of these. */
function withClosed(steps: readonly RoleStep[], closed: readonly string[]): readonly DrawnStep[] {
  const outermostFirst = closed.toSorted((one, other) => one.length - other.length);
  const around = (leaf: string) => outermostFirst.find((path) => isInside(leaf, path)) ?? leaf;
  const close = (state: string) => [...new Set(state.split(', ').map(around))].join(', ');
  return steps.map((step) => ({
    ...step,
    from: close(step.from),
    to: close(step.to),
    ...(close(step.from) !== step.from && { inside: step.from }),
  }));
}

/**
 * How informative the inside of a compound state is: 0 if no step leaves the state, and highest if
 * it sends messages on the main path.
 */
function interestIn(
  path: string,
  steps: readonly RoleStep[],
  { mainPath = [] }: ChartOutline,
): number {
  const own = steps.filter(({ from }) => isInside(from, path));
  if (own.every(({ to }) => isInside(to, path))) return 0;
  const sends = own.some(
    ({ from, to, sent }) => from !== to && isInside(to, path) && sent.length > 0,
  );
  const isOnMainPath = mainPath.some((state) => isInside(state, path));
  return 1 + Number(sends) + Number(isOnMainPath);
}

function isInside(state: string, path: string): boolean {
  return state.split(', ').some((one) => one === path || one.startsWith(`${path}.`));
}

/**
 * The name of each state: its description, or else its key. The only drawn state inside a compound
 * state has the name of that state. If two states would share a name, both keep their paths.
 */
function namesOf(
  states: readonly string[],
  chart: ChartOutline,
  role: string,
): ReadonlyMap<string, string> {
  const leaves = new Set(states.flatMap((state) => state.split(', ')));
  const nameOf = (leaf: string) => {
    const isAlone = (path: string) =>
      [...leaves].every((other) => other === leaf || !isInside(other, path));
    const outermost = chart.states.find(
      ({ path }) => (path !== '' || leaf === '') && isInside(leaf, path) && isAlone(path),
    );
    if (leaf === down) return '(crashed)';
    const own = chart.states.find(({ path }) => path === leaf);
    const description = [own?.description, outermost?.description].find(Boolean);
    return description ?? (leaf === '' ? role : (outermost?.key ?? leaf));
  };
  // The states of parallel regions need their paths. A region that never moves is left out.
  const isConstant = (leaf: string) =>
    states.length > 1 && states.every((state) => state === down || isInside(state, leaf));
  const names = states.map((state) => {
    const regions = state.split(', ');
    return regions.length > 1
      ? regions.filter((leaf) => !isConstant(leaf)).join(', ')
      : nameOf(state);
  });
  const isUnique = (name: string) => names.indexOf(name) === names.lastIndexOf(name);
  return new Map(
    states.map((state, at) => [state, isUnique(names[at]!) || state === down ? names[at]! : state]),
  );
}

/**
 * Merges the steps with the same source, target, guard and effects into one arrow. A step that
 * stays in its state is only drawn if it has an effect.
 *
 * @param hasOneState - Whether the role has only one state. Its guards are then all there is to
 *   see, so the steps are told apart by the first guard that they pass.
 */
function arrowsOf(
  steps: readonly DrawnStep[],
  chart: ChartOutline,
  hasOneState: boolean,
): readonly DrawnArrow[] {
  const placeOf = ({ transitions }: RoleStep) =>
    chart.arrows.findIndex(({ name }) => name === transitions[0]);
  // If the role has only one state, its guards read as alternatives, so they keep the order of the
  // chart.
  const ordered = hasOneState
    ? steps.toSorted((one, other) => placeOf(one) - placeOf(other))
    : steps;
  const outcomes = Map.groupBy(ordered, ({ from, to, trigger, guards }) => {
    const rule = hasOneState && from === to && guards.find(({ isTrue }) => isTrue)?.transition;
    return JSON.stringify([from, to, trigger, rule]);
  });
  const arrows = new Map<string, DrawnArrow>();
  const eventsOf = new Map<string, readonly string[]>();
  for (const own of outcomes.values()) {
    const { from, to, trigger } = own[0]!;
    const rivals = steps.filter(
      (step) => step.from === from && step.trigger === trigger && !own.includes(step),
    );
    const rules = effectsIn(own.map((step) => rulesOf(step, chart)));
    const sent = effectsIn(own.map((step) => step.sent));
    const effects = [...rules, ...sent.map((type) => (rules.length > 0 ? `send ${type}` : type))];
    const isStay = from === to && !hasOneState;
    if (isStay && effects.length === 0) continue;
    const stay = [...rules, ...sent].every((one) => one.startsWith('(')) ? 'idle' : 'stay';
    const condition = conditionOf(own, rivals, chart, isStay ? stay : 'move');
    const guard = condition.kind === 'guard' ? condition.text : null;
    const key = JSON.stringify([from, to, condition, effects]);
    const events = [...(eventsOf.get(key) ?? []), trigger];
    eventsOf.set(key, events);
    const triggers = `${events.join(' or ')}${condition.kind === 'data' ? ` ${dataNote}` : ''}`;
    arrows.set(key, {
      name: `${from} → ${to} on ${triggers}${hasOneState && guard ? ` [${guard}]` : ''}`,
      kind: 'event',
      trigger: triggers,
      guard,
      effects,
      source: from,
      targets: from === to ? [] : [to],
      reenters: false,
      description: null,
      // Don't number the alternatives, because the search has already applied their order.
      choice: { place: 0, guard: guard === null ? '' : `[${guard}]` },
    });
  }
  return [...arrows.values()];
}
