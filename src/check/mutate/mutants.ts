import type { AnyStateMachine, AnyStateNode } from 'xstate';
import { nodesOf } from '../../engine/statechart/chart.ts';
import { effectText, guardText } from '../../engine/statechart/chart-outline.ts';
import { codeText } from '../../engine/functions/code-text.ts';
import { changedChart, type ChartPatch } from '../../protocol/chart-change.ts';
import type { Model } from '../../protocol/model.ts';
import type { ProcessDeclaration } from '../../protocol/process-declarations.ts';
import { isRecord } from '../../protocol/records.ts';
import { expressionsOf } from '../../protocol/send.ts';

/** A protocol with a change in one place. */
export interface Mutant {
  /**
   * The name for `--mutant` and `survivors`:
   * `participant:working.voting.on.chooseYes:without-logYes`.
   */
  readonly name: string;
  /** The role whose chart or durable data is changed. */
  readonly role: string;
  /**
   * The change: a guard is forced to true or false, or an action, a transition, a timer or a
   * durable key is removed.
   */
  readonly kind: MutantKind;
  /**
   * The change in the words of the chart:
   * `action logYes removed (transition on chooseYes in working.voting)`.
   */
  readonly says: string;
  /**
   * The state or transition that is changed, as the coverage report names it. Undefined for the
   * chart's root state, and for a change that isn't in a single state or transition, such as a
   * forgotten durable key.
   */
  readonly part: string | undefined;
  /** The change of the role's chart, as a mutation declares it. */
  readonly chart?: ChartPatch;
  /** For a mutant that forgets a durable key: the role's remaining durable keys. */
  readonly durable?: readonly string[];
}

/** What a mutant changes. */
export type MutantKind =
  'guard true' | 'guard false' | 'action' | 'transition' | 'timer' | 'durable';

/**
 * Lists the mutants of each role that has a process, in the order of its chart. Monitors are
 * properties, and stay as they are. So do the machines that a chart invokes or spawns.
 *
 * A transition with a guard isn't left out, because that is the same as a guard that is always
 * false.
 *
 * Source: DeMillo, Lipton & Sayward, "Hints on Test Data Selection", 1978 (mutation testing).
 */
export function mutantsOf({ processes }: Model): readonly Mutant[] {
  const roles = new Map(processes.map((process) => [process.role, process]));
  return [...roles].flatMap(([role, { chart, durable }]) => {
    const changes = [
      ...nodesOf(chart).flatMap(changesOfState),
      ...changesOfOperands(chart),
      ...durable.map((key): Change => ({
        name: `durable.${key}:forgotten`,
        kind: 'durable',
        says: `durable key ${key} lost in a crash`,
        part: undefined,
        durable: durable.filter((other) => other !== key),
      })),
    ];
    const names = numbered(
      changes.map(({ name }) => `${role}:${name}`.replaceAll(/[\s,]/g, '_')),
      (name, count) => `${name}-${count}`,
    );
    const texts = numbered(
      changes.map(({ says }) => says),
      (says, count) => `${says} (number ${count})`,
    );
    return changes.map((change, at) => ({ ...change, role, name: names[at]!, says: texts[at]! }));
  });
}

/**
 * The processes of a mutant. Those of other roles are the same objects as before.
 *
 * @throws FaultlineError `FL211` if XState doesn't accept the changed chart.
 */
export function mutatedProcesses(
  { processes }: Model,
  mutant: Mutant,
): readonly ProcessDeclaration[] {
  const original = processes.find(({ role }) => role === mutant.role)!;
  const chart = mutant.chart ? changedChart(original.chart, mutant.chart) : original.chart;
  const durable = mutant.durable ?? original.durable;
  return processes.map((one) => (one.role === mutant.role ? { ...one, chart, durable } : one));
}

type Change = Omit<Mutant, 'role'>;

/** Makes texts unique: the second and later occurrences get their number. */
function numbered(texts: readonly string[], add: (text: string, count: number) => string) {
  const counts = new Map<string, number>();
  return texts.map((text) => {
    const count = (counts.get(text) ?? 0) + 1;
    counts.set(text, count);
    return count === 1 ? text : add(text, count);
  });
}

/**
 * A location in the XState configuration of a state that a mutant can change, such as its `entry`
 * or one transition.
 */
interface Place {
  readonly node: AnyStateNode;
  /**
   * The keys that lead from the state's configuration to this location, such as
   * `['on', 'prepare', 0]`.
   */
  readonly keys: readonly (string | number)[];
  readonly part: string | undefined;
  /**
   * Says when the code at this location runs: `transition on prepare in waiting`,
   * `on entering committed`.
   */
  readonly when: string;
}

type Config = Readonly<Record<string, unknown>>;

function changesOfState(node: AnyStateNode): readonly Change[] {
  const config = node.config as Config;
  const part = node.path.length === 0 ? undefined : node.path.join('.');
  const state = part ?? 'the chart';
  const at = (when: string, ...keys: Place['keys']): Place => ({ node, keys, part, when });
  const first = isRecord(config.initial) ? config.initial.actions : undefined;
  return [
    ...withoutActions(at(`on entering ${state}`, 'entry'), config.entry),
    ...withoutActions(at(`on leaving ${state}`, 'exit'), config.exit),
    ...withoutActions(at(`initial transition of ${state}`, 'initial'), first, 'actions'),
    ...transitionLists(node).flatMap(changesOfList),
  ];
}

/** The transitions that a state tries in order, as the author has written them: one, or a list. */
interface TransitionList extends Place {
  readonly part: string;
  readonly written: unknown;
}

function transitionLists(node: AnyStateNode): readonly TransitionList[] {
  const { on = {}, after = {}, always, onDone, invoke = [] } = node.config as Config;
  const inState = node.path.length === 0 ? '' : ` in ${node.path.join('.')}`;
  const list = (written: unknown, when: string, keys: Place['keys'], place = keys.join('.')) => {
    return { node, keys, written, when: when + inState, part: [...node.path, place].join('.') };
  };
  const invoked = listOf(invoke) as readonly Config[];
  return [
    // `undefined` under an event is a transition, too: it keeps the parent from handling the event.
    ...Object.entries(on as Config).map(([type, one]) =>
      list(one ?? {}, `transition on ${type}`, ['on', type]),
    ),
    ...Object.entries(after as Config).map(([delay, one]) =>
      list(one, `transition after ${delay}`, ['after', delay]),
    ),
    list(always, 'eventless transition', ['always']),
    list(onDone, 'onDone transition', ['onDone']),
    ...invoked.flatMap((actor, index) =>
      ['onDone', 'onError', 'onSnapshot'].map((key) => {
        const name = [actor.id, actor.src].find((one) => typeof one === 'string') ?? 'the actor';
        const keys = Array.isArray(invoke) ? ['invoke', index, key] : ['invoke', key];
        const place = `invoke${invoked.length > 1 ? `[${index}]` : ''}.${key}`;
        return list(actor[key], `${key} transition of ${name}`, keys, place);
      }),
    ),
  ];
}

function changesOfList(list: TransitionList): readonly Change[] {
  const { node, keys, written } = list;
  const transitions = listOf(written);
  const isOnly = transitions.length === 1;
  const isTimer = keys[0] === 'after';
  const changes = transitions.flatMap((transition, index) => {
    const { guard, actions } = isRecord(transition) ? transition : ({} as Config);
    const place = {
      node,
      keys: Array.isArray(written) ? [...keys, index] : keys,
      part: isOnly ? list.part : `${list.part}[${index}]`,
      when: list.when,
    };
    const condition = guard === undefined ? 'else' : guardText(guard, codeText);
    const branch = isOnly ? place : { ...place, when: `${list.when} [${condition}]` };
    const own = withoutActions(branch, actions, 'actions');
    if (guard !== undefined) return [...withConstantGuard(place, condition), ...own];
    // Removing a timer's only transition is the same as the mutant in which the timer never fires.
    if (isTimer && isOnly) return own;
    const says = `${branch.when} removed`;
    return [changeAt(isOnly ? list : place, { kind: 'transition', word: 'without', says }), ...own];
  });
  if (!isTimer) return changes;
  const says = `timer ${list.when.slice('transition after '.length)} never fires`;
  const timer = { ...list, part: isOnly ? list.part : undefined };
  return [changeAt(timer, { kind: 'timer', word: 'never', says }), ...changes];
}

const constants = { true: () => true, false: () => false } as const;
const truthValues = ['true', 'false'] as const;

function withConstantGuard(place: Place, guard: string): readonly Change[] {
  return truthValues.map((value) => {
    const says = `guard ${guard} forced to ${value} (${place.when})`;
    return changeAt(
      place,
      { kind: `guard ${value}`, word: value, says },
      { guard: constants[value] },
    );
  });
}

/**
 * One mutant for each action in `written`, which removes that action. `key` names the field of
 * `place` that holds the actions, unless `place` is the list of actions itself.
 */
function withoutActions(place: Place, written: unknown, key?: string): readonly Change[] {
  return listOf(written).map((action, index) => {
    const name = nameOf(action) ?? `action${index + 1}`;
    const says = `action ${actionText(action)} removed (${place.when})`;
    const rest = Array.isArray(written) ? { [index]: undefined } : undefined;
    return changeAt(
      place,
      { kind: 'action', word: `without-${name}`, says },
      key ? { [key]: rest } : rest,
    );
  });
}

function actionText(action: unknown): string {
  // For `send`, `reply` and `broadcast`, the action's code is Faultline's own. So describe the
  // action by its message, which the user has written.
  const { event = action } = action as { readonly event?: unknown };
  const message = typeof event === 'function' ? expressionsOf(event)?.at(-1) : undefined;
  if (message === undefined) return effectText(action, codeText);
  const written = typeof message === 'function' ? codeText(message as () => unknown) : message;
  return isRecord(written) && typeof written.type === 'string' ? `send ${written.type}` : 'send';
}

/**
 * The mutant that merges `value` into a location of the chart, or removes that location if there is
 * no value. `word` ends the mutant's name.
 */
function changeAt(
  place: Place,
  { kind, word, says }: Pick<Change, 'kind' | 'says'> & { readonly word: string },
  value?: unknown,
) {
  const { node, keys, part } = place;
  const { path } = node;
  const states = path.some((key) => key.includes('.')) ? path : [path.join('.')].filter(Boolean);
  const chart = [...states.flatMap((key) => ['states', key]), ...keys].reduceRight<unknown>(
    (inside, key) => ({ [key]: inside }),
    value,
  ) as ChartPatch;
  return { name: `${[...path, ...keys].join('.')}:${word}`, kind, says, part, chart };
}

/**
 * The mutants that force a named guard inside `and([…])` or `or([…])` to true or false. They
 * replace the guard's implementation, because a change to the chart's configuration can't reach
 * inside such a combined guard.
 */
function changesOfOperands(chart: AnyStateMachine): readonly Change[] {
  const names = new Set<string>();
  const visit = (guard: unknown, isOperand: boolean): void => {
    const name = nameOf(guard);
    if (name === undefined) {
      const { guards = [] } = (guard ?? {}) as { readonly guards?: readonly unknown[] };
      for (const operand of guards) visit(operand, isOperand || guards.length > 1);
    } else if (!names.has(name)) {
      if (isOperand) names.add(name);
      visit(chart.implementations.guards[name], isOperand);
    }
  };
  for (const { transitions, always = [] } of nodesOf(chart)) {
    for (const { guard } of [...transitions.values(), always].flat()) visit(guard, false);
  }
  return [...names].flatMap((name) =>
    truthValues.map((value): Change => ({
      name: `guards.${name}:${value}`,
      kind: `guard ${value}`,
      says: `guard ${name} forced to ${value} (wherever it is used)`,
      part: undefined,
      chart: { guards: { [name]: constants[value] } },
    })),
  );
}

/** The name of an action or a guard, with or without parameters. Undefined for inline code. */
function nameOf(used: unknown): string | undefined {
  const name = isRecord(used) ? used.type : used;
  return typeof name === 'string' ? name : undefined;
}

function listOf(written: unknown): readonly unknown[] {
  if (written === undefined) return [];
  return Array.isArray(written) ? written : [written];
}
