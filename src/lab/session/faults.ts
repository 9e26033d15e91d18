import { centerOf } from '../../report/pictures/network/pieces.ts';
import {
  allFaultKinds,
  budgetOf,
  faultKinds,
  isCounted,
  isInScope,
  isMessageFault,
  repairOf,
  type FaultKind,
  type Partition,
} from '../../protocol/faults.ts';
import { modelOf, type Model } from '../../protocol/model.ts';
import type { Protocol } from '../../protocol/protocol.ts';
import type { FaultCounts } from '../../protocol/view.ts';
import type { Box, Point } from '../../report/pictures/geometry.ts';
import { chartOutline, type OutlineArrow } from '../../engine/statechart/chart-outline.ts';
import { partitionText, type Action, type ActionKind } from '../../engine/system/action.ts';
import { budgetsOf, linkedBudgets, choicesKey, type BudgetName } from '../../traces/files/link.ts';
import type { Enabled } from '../../traces/simulation/stepper.ts';

/** A kind of failure or repair, as the Failures pane lists it. */
export interface FailureKind {
  readonly kind: ActionKind;
  readonly title: string;
  /** The budget; undefined for a repair. */
  readonly max: number | 'unbounded' | undefined;
  /** How often it has happened. */
  readonly used: number;
  /** The reason why no action of this kind is enabled. */
  readonly whyNot: string;
}

/** The failures and repairs of a model, with their budgets. */
export function failuresOf(model: Model, counts: FaultCounts): readonly FailureKind[] {
  const declared = failuresIn(model, counts).filter(({ max }) => max !== undefined);
  const repairs = allFaultKinds.flatMap((kind): readonly FailureKind[] => {
    const entry = faultKinds[kind];
    const isDeclared = budgetOf(model, kind) !== undefined;
    if (!('repair' in entry) || !isDeclared || repairOf(model, kind) === undefined) return [];
    const { action, title, whyNot } = entry.repair;
    return [{ kind: action, title, whyNot, max: undefined, used: 0 }];
  });
  return [...declared, ...repairs];
}

/** All kinds of failures. Those that the model does not declare have no maximum. */
function failuresIn(model: Model, counts: FaultCounts): readonly FailureKind[] {
  return allFaultKinds.flatMap((kind): readonly FailureKind[] => {
    const entry = faultKinds[kind];
    if (!('cause' in entry)) return [];
    const { action, counter, cause } = entry;
    // States don't count the failures of a kind that has no limit.
    const used = isCounted(model, kind) ? counts[counter] : 0;
    return [{ kind: action, ...cause, max: budgetOf(model, kind)?.max, used }];
  });
}

/** The remaining budget, in words. */
export function remainingText({ max, used }: FailureKind): string {
  if (max === undefined) return '';
  if (max === 'unbounded') return 'unlimited';
  return `${Math.max(0, max - used)} of ${max} left`;
}

/** Explains why no action of a kind is possible now. */
export function whyNotPossible({
  max,
  used,
  whyNot,
}: Pick<FailureKind, 'max' | 'used' | 'whyNot'>): string {
  if (max === 0) return 'not allowed in this model';
  return typeof max === 'number' && used >= max ? 'the budget is used up' : whyNot;
}

/** Explains why a failure is not possible now; undefined if the kind is not a failure. */
export function whyNoFailureOf(
  model: Model,
  counts: FaultCounts,
  kind: string,
): string | undefined {
  const failure = failuresIn(model, counts).find((one) => one.kind === kind);
  return failure && whyNotPossible({ ...failure, max: failure.max ?? 0 });
}

/**
 * Says that a failure isn't possible even with a higher budget, and which roles it is limited to.
 */
export function refusalText(model: Model, name: BudgetName): string {
  return `This is not possible now. ${scopeLimitText(model, name)}`.trim();
}

/**
 * Explains why no budget lets a failure affect a process; undefined if it can. A failure of a
 * message counts at its receiver.
 */
export function whyOutOfScope(model: Model, name: BudgetName, id: string): string | undefined {
  const process = model.processes.find((one) => one.id === id)!;
  const scope = budgetOf(model, kindOfBudget(name)) ?? {};
  return isInScope(scope, process) ? undefined : scopeLimitText(model, name);
}

/** A sentence on the processes that a failure is limited to. Empty if it has no limit. */
function scopeLimitText(model: Model, name: BudgetName): string {
  const kind = kindOfBudget(name);
  const { roles, processes } = budgetOf(model, kind) ?? {};
  if (roles === undefined && processes === undefined) return '';
  const scope = [...(roles ?? []), ...(processes ?? [])].join(', ');
  const [, failures] = faultKinds[kind].noun;
  return scope === ''
    ? `This protocol doesn’t model ${failures}.`
    : `In this model, ${failures} are limited to: ${scope}.`;
}

function kindOfBudget(name: BudgetName): FaultKind {
  return linkedBudgets.find((one) => one.name === name)!.kind;
}

/** A failure that a model can allow, with its budget. */
export interface FaultBudget {
  readonly name: BudgetName;
  readonly title: string;
  /** The name of a single occurrence. */
  readonly one: string;
  readonly max: number | 'unbounded';
  /** The reason why it cannot occur in this model; undefined if it can. */
  readonly whyNot: string | undefined;
}

/** All failures with a budget, including those that the protocol does not declare. */
export function faultBudgets(model: Model): readonly FaultBudget[] {
  const declared = budgetsOf(model);
  return linkedBudgets.map(({ name, kind }) => {
    const [one, title] = faultKinds[kind].noun;
    return {
      name,
      one,
      title: title.charAt(0).toUpperCase() + title.slice(1),
      max: declared[name] ?? 0,
      whyNot: whyNoBudget(model, kind),
    };
  });
}

function whyNoBudget({ network: { order, delivery } }: Model, kind: FaultKind) {
  const needs = isMessageFault(kind) && faultKinds[kind].needs;
  if (delivery === 'keeps' && needs === 'consumes') {
    return 'in this model, any message may be delivered repeatedly or never';
  }
  if (order !== 'fifo' && needs === 'fifo') return 'messages are unordered in this model';
  return undefined;
}

type Chart = Model['processes'][number]['chart'];

/** What a mutation changes in the charts, as phrases that start with the role. */
export function mutationChanges({ protocol, parameters, processes }: Model): readonly string[] {
  const roles = Object.entries(protocol.rolesFor(parameters));
  return roles.flatMap(([role, { chart }]) => {
    const broken = processes.find((one) => one.role === role)?.chart;
    if (broken === undefined || broken === chart) return [];
    return [...lineChanges(chart, broken), ...codeChanges(chart, broken)].map(
      (change) => `${role}: ${change}`,
    );
  });
}

function lineChanges(chart: Chart, broken: Chart): readonly string[] {
  const before = linesOf(chart);
  const after = linesOf(broken);
  const gone = before.filter((line) => !after.includes(line));
  const come = after.filter((line) => !before.includes(line));
  return [...gone.map((line) => `− ${line}`), ...come.map((line) => `+ ${line}`)];
}

/** A chart as text, with one line per transition, entry and exit. */
function linesOf(chart: Chart): readonly string[] {
  const { arrows, states } = chartOutline(chart);
  const effects = states.flatMap(({ path, entry, exit }) =>
    Object.entries({ entry, exit }).map(([when, all]) => `${path}: ${when} / ${all.join(', ')}`),
  );
  return [...arrows.map(arrowWords), ...effects.filter((line) => !line.endsWith('/ '))];
}

function arrowWords({ source, kind, trigger, guard, effects, targets }: OutlineArrow): string {
  const when = kind === 'event' ? trigger : `${kind} ${trigger}`.trim();
  const condition = guard === null ? '' : ` [${guard}]`;
  const does = effects.length === 0 ? '' : ` / ${effects.join(', ')}`;
  const leads = targets.length === 0 ? '' : ` → ${targets.join(', ')}`;
  return `${source === '' ? 'anywhere' : source}: ${when}${condition}${does}${leads}`;
}

/** Guards, actions and delays that have changed but kept their names. */
function codeChanges(chart: Chart, broken: Chart): readonly string[] {
  // A chart that is built per model has new functions with the same source.
  const [from, to] = [chart, broken].map(({ config }) => String(config.context));
  const begins = from === to ? [] : ['the initial context differs'];
  const others = (['guards', 'actions', 'delays'] as const).flatMap((kind) => {
    const [before, after] = [chart, broken].map(({ implementations }) => implementations[kind]);
    const changed = Object.keys(before ?? {}).filter(
      (name) => Reflect.get(before ?? {}, name) !== Reflect.get(after ?? {}, name),
    );
    return changed.map((name) => `${name} has changed`);
  });
  return [...begins, ...others];
}

/**
 * Names a model without a size: by an equal size, or by its parameters that differ from the first
 * size.
 */
export function sizeText(own: Model): string {
  const { protocol, parameters } = own;
  const sizes = Object.keys(protocol.sizes);
  const equal = sizes.find((size) => choicesKey(modelOf(protocol, { size })) === choicesKey(own));
  if (equal !== undefined) return equal;
  const usual = modelOf(protocol, { size: sizes[0] }).parameters;
  const changed = Object.entries(parameters).filter(([name, value]) => value !== usual[name]);
  const texts = changed.map(([name, value]) => `${name} ${String(value)}`);
  return [sizes[0] ?? 'default', ...texts].join(', ');
}

/** Whether two models of a protocol have the same runs. */
export function isSameModel(one: Model, other: Model): boolean {
  return one.mutation === other.mutation && choicesKey(one) === choicesKey(other);
}

/** A picture has room for this many processes of one role. */
const countMax = 5;

/**
 * The parameter that counts the most numerous processes, with its values up to five.
 *
 * @returns Undefined if no parameter changes the number of processes.
 */
export function processCounts({ protocol, parameters, processes }: Model) {
  const found = Object.entries(protocol.parameters).flatMap(([name, parameter]) => {
    const now = parameters[name];
    if (parameter.kind !== 'integer' || typeof now !== 'number') return [];
    const { min, max } = parameter;
    try {
      const other = { ...parameters, [name]: now < max ? now + 1 : now - 1 };
      if (modelOf(protocol, { parameters: other }).processes.length === processes.length) return [];
    } catch {
      return [];
    }
    const all = Array.from({ length: countMax }, (_, index) => index + 1);
    return { name, now, counts: all.filter((count) => count >= min && count <= max) };
  });
  return found.sort((one, other) => other.now - one.now)[0];
}

/** The differences between a model and the first size of its protocol, as phrases. */
export function modelChanges(protocol: Protocol, model: Model): readonly string[] {
  const [size] = Object.keys(protocol.sizes);
  const usual = modelOf(protocol, { size });
  const parameters = Object.entries(model.parameters).map(([name, value]): Value => {
    return [name, value, usual.parameters[name]];
  });
  const budgets = faultBudgets(model).map(({ title, max }, index): Value => {
    return [title.toLowerCase(), max, faultBudgets(usual)[index]?.max];
  });
  const order: Value = ['order of messages', model.network.order, usual.network.order];
  const [own, other] = [model, usual].map(({ faults: { drift } }) => drift && (drift.max ?? 1));
  const clocks: Value = ['clock drift', own ?? 0, other ?? 0];
  const changes = [...parameters, ...budgets, order, clocks]
    .filter(([, now, before]) => now !== before)
    .map(([name, now, before]) => `${name}: ${now}, not ${before}`);
  // A parameter and a budget often have the same name.
  return [...new Set(changes)];
}

type Value = readonly [
  name: string,
  now: string | number | boolean,
  before: string | number | boolean | undefined,
];

/** A drag that partitions the network: it pulls processes away, or draws a line between them. */
export type PartitionDrag = { readonly from: Point; readonly to: Point } & (
  { readonly kind: 'pull'; readonly ids: readonly string[] } | { readonly kind: 'line' }
);

/** A process at its position in the picture. */
export interface ProcessBox extends Box {
  readonly id: string;
}

/** A partition that is possible now. */
export interface PossiblePartition {
  readonly partition: Partition;
  /** The index of its action. */
  readonly choice: number;
}

/** The partitions that a drag can mean, or the reason why there is none. */
export type DragResult =
  | { readonly kind: 'cuts'; readonly cuts: readonly PossiblePartition[] }
  /** The model allows no partition with exactly these sides. */
  | { readonly kind: 'unknown'; readonly sides: Sides; readonly because: string }
  | { readonly kind: 'refused'; readonly because: string };

/** The processes on each side of a partition. */
export type Sides = readonly [readonly string[], readonly string[]];

/** The partitions that are possible now. */
export function possiblePartitions(enabled: readonly Enabled[]): readonly PossiblePartition[] {
  return enabled.flatMap(({ action }, choice) =>
    action.kind === 'partition' ? [{ partition: action, choice }] : [],
  );
}

/**
 * Finds the partitions that a drag can mean. Processes that a partition does not name may be on
 * either side. A one-way partition has two directions, so there can be several results.
 */
export function partitionsForDrag(
  processes: readonly ProcessBox[],
  stroke: PartitionDrag,
  cuts: readonly PossiblePartition[],
): DragResult {
  const sides = sidesOf(processes, stroke);
  if (sides.some((side) => side.length === 0)) {
    const because = 'all processes are on one side. Draw the line between them';
    return { kind: 'refused', because };
  }
  const drawn = cuts.filter(({ partition: { groups } }) => isParted(groups, sides));
  if (drawn.length > 0) return { kind: 'cuts', cuts: drawn };
  const wanted = partitionText({ groups: sides, oneWay: false });
  const some = cuts.slice(0, 4).map(({ partition }) => partitionText(partition));
  const rest = cuts.length - some.length;
  const known = `${some.join('; ')}${rest > 0 ? `; and ${rest} more` : ''}`;
  const because = `the model has no partition ${wanted}${known === '' ? '' : `, only ${known}`}`;
  return { kind: 'unknown', sides, because };
}

function sidesOf(processes: readonly ProcessBox[], stroke: PartitionDrag): Sides {
  const isFirst =
    stroke.kind === 'pull'
      ? ({ id }: ProcessBox) => stroke.ids.includes(id)
      : (one: ProcessBox) => leftOf(stroke, centerOf(one)) > 0;
  const idsOf = (those: readonly ProcessBox[]) => those.map(({ id }) => id);
  return [idsOf(processes.filter(isFirst)), idsOf(processes.filter((one) => !isFirst(one)))];
}

/** Positive on one side of the line, negative on the other. */
function leftOf({ from, to }: PartitionDrag, { x, y }: Point): number {
  return (to.x - from.x) * (y - from.y) - (to.y - from.y) * (x - from.x);
}

/** Whether an action cuts a process off from all the others, in both directions. */
export function cutsOff(action: Action, id: string, { processes }: Model): boolean {
  if (action.kind !== 'partition' || action.oneWay) return false;
  const others = processes.flatMap((process) => (process.id === id ? [] : process.id));
  return (
    action.groups.flat().length === processes.length && isParted(action.groups, [[id], others])
  );
}

/** Whether two sides separate the two groups of a partition. */
export function isParted(groups: Partition['groups'], [first, second]: Sides): boolean {
  const [some, others, ...more] = groups;
  if (some === undefined || others === undefined || more.length > 0) return false;
  const isOn = (group: readonly string[], side: readonly string[]) =>
    group.every((id) => side.includes(id));
  return (isOn(some, first) && isOn(others, second)) || (isOn(some, second) && isOn(others, first));
}
