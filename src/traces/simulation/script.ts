import { FaultlineError } from '../../base/errors.ts';
import type { ModelChoices } from '../../protocol/model.ts';
import { fullLabelOf, labelOf, stretchMsIn, type Action } from '../../engine/system/action.ts';
import { isSameData } from '../../protocol/plain-data.ts';
import type { Step } from './step.ts';
import { ModelStepper, type Enabled, type StepToTake } from './stepper.ts';
import { begin, branchOf, selectedNode, takeAll, withCycle, type Run } from './run.ts';
import { runTimingOf, type RunTiming } from '../../engine/system/time/clock-probe.ts';

/**
 * How a script writes a step:
 *
 * - a label, in which `*` stands for any text: `deliver vote* server2 → server1`;
 * - a label with the `from` and `to` of a stimulus: `stimulus pay(to=bob) at ann`;
 * - several labels, of which one has to fit;
 * - the action itself;
 * - its index among the enabled actions, or -n to let n ticks pass;
 * - a test.
 */
export type WrittenStep =
  string | readonly string[] | Action | number | ((enabled: Enabled) => boolean);

/**
 * A description of a run as a list of steps from an initial state. Links, trace files, and the
 * stages of lessons are scripts.
 */
export interface Script<Written extends WrittenStep = WrittenStep> {
  /**
   * The choices that make the run's model. By default, the protocol with its default parameters.
   */
  readonly model?: ModelChoices;
  /** The index of the initial state. 0 by default. */
  readonly initial?: number;
  readonly steps: readonly Written[];
  /** The number of steps before the cycle that repeats forever. Undefined without a cycle. */
  readonly cycleStart?: number | undefined;
  /** Why the cycle is fair, in short phrases. */
  readonly fairBecause?: readonly string[];
}

/** The result of following a script. */
export interface Followed {
  readonly session: Run;
  /** The number of steps that were possible. */
  readonly steps: number;
  /** The error that the spec throws in the next step; undefined if there is none. */
  readonly problem: unknown;
}

/** Takes the steps of a script from the selected step on, as far as they are possible. */
export function follow(
  from: Run,
  { steps, cycleStart, fairBecause = [] }: Omit<Script, 'model' | 'initial'>,
): Followed {
  const { stepper, slots } = selectedNode(from);
  const taken: StepToTake[] = [];
  let problem: unknown;
  try {
    for (const written of steps) {
      const next = stepToTake(stepper, taken.at(-1)?.taken.slots ?? slots, written);
      if (next === undefined) break;
      taken.push(next);
    }
  } catch (error) {
    problem = error;
  }
  const session = takeAll(from, taken);
  const isCyclic = cycleStart !== undefined && cycleStart <= selectedNode(session).depth;
  return {
    session:
      isCyclic && taken.length === steps.length
        ? withCycle(session, { start: cycleStart, fairBecause })
        : session,
    steps: taken.length,
    problem,
  };
}

function stepToTake(
  stepper: ModelStepper,
  slots: Int32Array,
  written: WrittenStep,
): StepToTake | undefined {
  if (typeof written === 'number') {
    const taken = stepper.enabledAt(slots, written);
    return taken && { choice: written, taken };
  }
  if (typeof written === 'object' && 'kind' in written) return stepper.find(slots, written);
  const ms = typeof written === 'string' ? stretchMsIn(written) : undefined;
  if (ms !== undefined) return stepper.find(slots, { kind: 'tick', ms });
  const enabled = stepper.enabled(slots);
  const taken = enabledStep(enabled, written);
  return taken && { choice: enabled.indexOf(taken), taken };
}

function enabledStep(
  enabled: readonly Enabled[],
  written: Exclude<WrittenStep, number | Action>,
): Enabled | undefined {
  if (typeof written === 'function') return enabled.find(written);
  const labels = [written].flat();
  // A label can contain an asterisk itself.
  return (
    enabled.find(({ action }) => mayHaveAddress(action) && labels.includes(fullLabelOf(action))) ??
    enabled.find(({ label }) => labels.includes(label)) ??
    enabled.find(({ label }) => labels.some((text) => fitsLabel(text, label))) ??
    enabled.find(({ action }) => labels.some((text) => fitsAction(text, action)))
  );
}

/** Whether the label of an action may lack the `from` or `to` of a stimulus. */
function mayHaveAddress(action: Action): boolean {
  return (action.kind === 'crash' ? action.during?.action : action)?.kind === 'stimulus';
}

/** Whether a step is the one that a script takes for a label. */
export function isWrittenAs(written: string | undefined, { before, taken }: Step): boolean {
  if (written === undefined || before === undefined || taken === undefined) return false;
  const meant = enabledStep(before.enabled, written);
  return meant !== undefined && fullLabelOf(meant.action) === fullLabelOf(taken.action);
}

/** A path that a new stepper has followed, and the index of each step there. */
interface Retraced {
  readonly stepper: ModelStepper;
  readonly path: Step[];
  readonly choices: number[];
  slots: Int32Array;
}

/** A run as numbers: see {@link choicesTo}. */
export interface RunChoices extends RunTiming {
  readonly initial: number;
  readonly choices: readonly number[];
}

/** Caches the last path that {@link choicesTo} has retraced for each stepper. */
const retraced = new WeakMap<ModelStepper, Retraced>();

/**
 * The path to a step as the indices that a new stepper follows, such as that of a worker or of
 * whoever opens a link.
 *
 * `Step.choice` can't be used for this. A stepper lists messages in the order in which it has first
 * seen them, so its indices depend on the other states that it has expanded.
 *
 * Cost: one expansion for each step that is new since the last call, or for all steps of another
 * branch.
 */
export function choicesTo({ stepper, path }: Step): RunChoices {
  const [root] = path as [Step];
  let known = retraced.get(stepper);
  if (known?.path.every((step, depth) => step === (path[depth] ?? step)) !== true) {
    const fresh = new ModelStepper(stepper.model, { recheckFirst: 0 });
    known = { stepper: fresh, path: [root], choices: [], slots: fresh.starts[root.choice]! };
    retraced.set(stepper, known);
  }
  for (const step of path.slice(known.path.length)) {
    const stretch = stepper.stretchChoice(step.taken!.action);
    const enabled =
      stretch === undefined
        ? known.stepper.enabled(known.slots)
        : [known.stepper.enabledAt(known.slots, stretch)!];
    const label = fullLabelOf(step.taken!.action);
    const alike = enabled.filter(({ action }) => fullLabelOf(action) === label);
    const taken =
      alike.length === 1 ? alike[0]! : alike.find(({ state }) => isSameData(state, step.state))!;
    known.path.push(step);
    known.choices.push(stretch ?? enabled.indexOf(taken));
    known.slots = taken.slots;
  }
  return {
    initial: root.choice,
    choices: known.choices.slice(0, path.length - 1),
    ...runTimingOf(stepper.model),
  };
}

/**
 * Follows a whole script.
 *
 * @throws FaultlineError `FL505` if a step isn't possible, or if `*` fits several; the error of the
 *   spec, if it throws one.
 */
export function runOfScript(stepper: ModelStepper, script: Script<string>): Run {
  const { session, steps: count, problem } = follow(begin(stepper, script.initial), script);
  if (problem !== undefined) throw problem as Error;
  const path = branchOf(session);
  for (const [index, label] of script.steps.entries()) {
    const isPossible = index < count;
    if (isPossible && !label.includes('*')) continue;
    const actions = (path[index]?.enabled ?? []).map(({ action }) => action);
    const fitting = actions.filter((action) => fitsAction(label, action));
    if (isPossible && new Set(fitting.map(labelOf)).size === 1) continue;
    throw new FaultlineError(
      'FL505',
      `The lesson cannot go on with "${label}"${isPossible ? ', which fits several steps' : ''}.`,
      `use one of the enabled steps: ${actions.map(fullLabelOf).join(', ')}.`,
    );
  }
  return session;
}

/**
 * Whether an action has the written label, with or without the `from` and `to` of a stimulus. See
 * {@link fitsLabel}.
 */
export function fitsAction(written: string | undefined, action: Action): boolean {
  if (fitsLabel(written, labelOf(action))) return true;
  return mayHaveAddress(action) && fitsLabel(written, fullLabelOf(action));
}

/**
 * Whether a label is the written one.
 *
 * @param written - A label, in which `*` stands for any text: `deliver vote* server2 → server1`.
 */
export function fitsLabel(written: string | undefined, label: string): boolean {
  if (!written?.includes('*')) return written === label;
  const [first = '', ...others] = written.split('*');
  const last = others.pop() ?? '';
  if (!label.startsWith(first) || !label.endsWith(last)) return false;
  let from = first.length;
  for (const part of others) {
    const at = label.indexOf(part, from);
    if (at < 0) return false;
    from = at + part.length;
  }
  return from + last.length <= label.length;
}
