import { signal } from '@preact/signals';
import type { LassoJudgement } from '../../engine/verdict/liveness.ts';
import { showsWitness } from '../../protocol/property-scopes.ts';
import type { Judgement } from '../../traces/simulation/stepper.ts';
import {
  judgedOnCycle,
  obligationsOf,
  livenessStatus,
  starvedActions,
  type LivenessStatus,
  type NeverTaken,
} from '../session/violations.ts';
import { open, type OpenProtocol } from '../state/lab.ts';
import { isTradeOff } from '../state/what-goes-wrong.ts';
import { announcement, notices } from '../state/page.ts';
import type { CheckedProperty } from '../state/worker-messages.ts';
import { askWorker } from './check.ts';
import { show } from './open.ts';
import { playSteps } from './player.ts';
import { goTo, loadSteps, takeAction } from './steps.ts';
import {
  branchOf,
  enabledHere,
  select,
  selectedNode,
  selectStep,
  tipOf,
  type Run,
} from '../../traces/simulation/run.ts';
import { choicesTo } from '../../traces/simulation/script.ts';
import type { Step } from '../../traces/simulation/step.ts';
import { fullLabelOf } from '../../engine/system/action.ts';

/**
 * Where the branch decides a property: the first state that violates it or, for a `reachable`
 * property, makes it true.
 */
export interface DecidingStep {
  readonly property: string;
  readonly node: Step;
  /** Other properties that the branch violates. */
  readonly others: readonly string[];
}

/** Stops the removal of unnecessary steps; undefined while none is running. */
export const shortening = signal<(() => void) | undefined>(undefined);

/**
 * The property whose violation the reader wants explained, since a trace often violates several.
 * `end` identifies the branch.
 */
const asked = signal<{ readonly property: string; readonly end: Step } | undefined>(undefined);

/** The property that the reader chose for this branch; undefined if there is none. */
export function chosenProperty(session: Run): string | undefined {
  return branchOf(session).some((node) => node === asked.value?.end)
    ? asked.value?.property
    : undefined;
}

/** Chooses the property that the branch explains. */
export function chooseProperty(property: string): void {
  const session = open.value?.session;
  const end = session?.nodes[session.tip];
  if (end !== undefined) asked.value = { property, end };
}

/** Plays a counterexample or witness from a check. */
export function loadFound({ name, kind, trace, fairBecause }: CheckedProperty): void {
  const shown = open.value;
  if (shown === undefined || trace === undefined) return;
  loadSteps(shown, trace, fairBecause);
  chooseProperty(name);
  const what = showsWitness(kind) ? 'Witness of' : 'Counterexample to';
  playSteps(0, trace.steps.length);
  announcement.value = `${what} ${name}: ${trace.steps.length} steps.`;
}

/**
 * What the branch shows: the chosen property, else the one that the mutation targets, else the
 * first one violated. Undefined if there is none.
 */
export function decidingStepIn(shown: OpenProtocol): DecidingStep | undefined {
  const { session, settings, loaded } = shown;
  const aimed = loaded.protocol.mutations[settings.mutation ?? '']?.violates;
  try {
    const decided = decidedIn(shown);
    const harms = [...decided.keys()].filter((name) => !isTradeOff(shown.model, name));
    const property = [chosenProperty(session), aimed, ...harms, ...decided.keys()].find(
      (name) => name !== undefined && decided.has(name),
    );
    const node = decided.get(property ?? '');
    if (property === undefined || node === undefined) return undefined;
    return { property, node, others: [...decided.keys()].filter((one) => one !== property) };
  } catch {
    return undefined;
  }
}

/**
 * The first state that violates each property, and the one that makes the chosen `reachable`
 * property true.
 */
function decidedIn({ session }: OpenProtocol): ReadonlyMap<string, Step> {
  const asks = chosenProperty(session);
  const isDecided = ({ name, property, is }: Judgement) =>
    showsWitness(property.kind) ? is === true && name === asks : is === false;
  const branch = branchOf(session);
  const decided = tipOf(session).truths.flatMap((truth) => {
    const { from, value } = truth.find(({ value }) => value && isDecided(value)) ?? {};
    return from === undefined || value === undefined ? [] : { from, name: value.name };
  });
  // Sort by the first violation.
  decided.sort((one, other) => one.from - other.from);
  return new Map(decided.map(({ from, name }) => [name, branch[from] as Step]));
}

/** Removes the steps that the violation does not need, in a new branch. */
export function shortenCounterexample({ property, node }: DecidingStep): void {
  const shown = open.value;
  if (shown === undefined) return;
  const { model } = shown;
  shortening.value = askWorker(
    shown,
    { kind: 'shorten', from: choicesTo(node), property },
    (news) => {
      shortening.value = undefined;
      // The reader may have opened another model in the meantime.
      if (open.value?.model !== model) return;
      if (news.kind === 'failed') notices.value = [news.problem];
      if (news.kind !== 'shortened') return;
      const left = news.trace.steps.length;
      const gone = node.depth - left;
      if (gone > 0) {
        loadSteps(open.value, news.trace, []);
        chooseProperty(property);
      }
      notices.value = [
        gone === 0
          ? `All ${left} steps are needed for the violation.`
          : `${gone} of the ${node.depth} steps ${gone === 1 ? 'was' : 'were'} unnecessary. This new branch has the ${left} that are needed.`,
      ];
    },
  );
}

/** A violation that the reader tries to avoid or to reach in fewer steps. */
interface Avoiding {
  readonly property: string;
  /** The state that violates the property; for a liveness property, the end of the cycle. */
  readonly node: Step;
  /** Whether an infinite run violates the property, so that something must eventually happen. */
  readonly isForEver: boolean;
}

/** The violation that the reader tries to avoid; undefined if there is none. */
const avoiding = signal<Avoiding | undefined>(undefined);

/** Selects the step before the violation, so that the reader can continue differently. */
export function tryToAvoid({ property, node }: DecidingStep): void {
  const session = open.value?.session;
  if (session === undefined || node.depth === 0) return;
  avoiding.value = { property, node, isForEver: false };
  show(selectStep(session, node.depth - 1), 'place');
}

/** Selects the start of the cycle, so that the reader can continue differently. */
export function tryToLeaveCycle(property: string, start: number): void {
  const session = open.value?.session;
  const node = session?.nodes[session.tip];
  if (session === undefined || node === undefined) return;
  avoiding.value = { property, node, isForEver: true };
  // If nothing happens in the cycle, an earlier step must change.
  show(selectStep(session, Math.min(start, node.depth - 1)), 'place');
}

/** Returns to the violation and ends the attempt. */
export function endAttempt(): void {
  const session = open.value?.session;
  const node = avoiding.value?.node;
  avoiding.value = undefined;
  if (session === undefined || node === undefined) return;
  show(select(session, node.id), 'place');
}

/** The status of an attempt to avoid a violation. */
export type CounterexampleAttempt = Avoiding &
  (
    | {
        /**
         * `asked`: the reader has not changed anything yet. `stuck`: no action is possible, and the
         * property is not violated.
         */
        readonly kind: 'asked' | 'underway' | 'avoided' | 'stuck' | 'violated';
        /** The length of the branch, or of its part up to the violation. */
        readonly steps: number;
      }
    | { readonly kind: 'awaiting'; readonly steps: number; readonly standing: LivenessStatus }
  );

/**
 * The status of the attempt; undefined if there is none, or if the reader is back at the violation.
 */
export function attemptIn(shown: OpenProtocol): CounterexampleAttempt | undefined {
  const { session } = shown;
  const aim = avoiding.value;
  // The node belongs to another model.
  if (aim === undefined || session.nodes[aim.node.id] !== aim.node) return undefined;
  const branch = branchOf(session);
  const steps = branch.length - 1;
  if (branch.includes(aim.node)) {
    const isBack = selectedNode(session).depth >= aim.node.depth;
    return isBack ? undefined : { ...aim, kind: 'asked', steps };
  }
  if (aim.isForEver) {
    const way = selectedNode(session).path;
    const standing = livenessStatus(way, aim.property);
    return { ...aim, kind: 'awaiting', steps: way.length - 1, standing };
  }
  const again = branch.find((one) => one.violated.includes(aim.property));
  if (again !== undefined) return { ...aim, kind: 'violated', steps: again.depth };
  if (steps > aim.node.depth) return { ...aim, kind: 'avoided', steps };
  const isOver = session.selected === session.tip && enabledHere(shown).length === 0;
  return { ...aim, kind: isOver ? 'stuck' : 'underway', steps };
}

/** A branch that ends in a cycle. */
export interface BranchCycle {
  /** The number of steps before the cycle, and in total. */
  readonly start: number;
  readonly end: number;
  /** The liveness properties that wait for something that never happens in the run. */
  readonly unmet: readonly string[];
  /** The properties that the run violates under their fairness assumptions. */
  readonly violated: readonly string[];
  /** The properties that the run would violate without their fairness assumptions. */
  readonly spared: readonly string[];
  readonly neverTaken: readonly NeverTaken[];
}

/**
 * Describes the cycle at the end of the branch; undefined if there is none, or if the spec throws
 * an error.
 */
export function cycleIn({ model, session }: OpenProtocol): BranchCycle | undefined {
  const start = session.cycles.get(session.tip)?.start;
  if (start === undefined) return undefined;
  const branch = branchOf(session);
  try {
    const unmet = Object.entries(model.properties).flatMap(([name, property]) => {
      const asked = obligationsOf(property, branch, start) ?? [];
      return asked.some(({ isNeverMet }) => isNeverMet) ? [name] : [];
    });
    const names = (kind: LassoJudgement['kind']) =>
      Object.keys(model.properties).filter(
        (name) => judgedOnCycle(branch, start, name)?.kind === kind,
      );
    return {
      start,
      end: branch.length - 1,
      unmet,
      violated: names('violated'),
      spared: names('unfair'),
      neverTaken: starvedActions(session),
    };
  } catch {
    return undefined;
  }
}

/**
 * Takes an action that the cycle never takes, at the first state that enables it, in a new branch.
 */
export function takeStarvedAction({ label, after: [first = 0] }: NeverTaken): void {
  goTo({ step: first });
  const shown = open.value;
  if (shown === undefined) return;
  takeAction(enabledHere(shown).findIndex(({ action }) => fullLabelOf(action) === label));
}
