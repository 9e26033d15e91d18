/**
 * Offers moves beyond the bounds of the open model. The run is repeated in slightly larger models,
 * and their additional actions are listed too. The open model changes only when the reader takes
 * such a move, so links keep their meaning.
 */
import { fullLabelOf, type Action, type ActionKind } from '../../engine/system/action.ts';
import { withTimingOf } from '../../engine/system/time/clock-probe.ts';
import { canFail, type RepairKind } from '../../protocol/faults.ts';
import { newHarms } from '../../report/step-description.ts';
import { modelFor, type Settings } from '../../traces/files/link.ts';
import { begin, selectedNode, selectStep, take, tipOf } from '../../traces/simulation/run.ts';
import { follow } from '../../traces/simulation/script.ts';
import type { Step } from '../../traces/simulation/step.ts';
import type { Enabled } from '../../traces/simulation/stepper.ts';
import { cutNotices, followBranches, writtenBranches } from './branches.ts';
import { inOtherModel, playOf, type Play } from './play.ts';
import { repeatedIn } from './replicas.ts';

/** A way to make a model larger. */
interface Extension {
  /** The settings to try, the smallest model first. The last model has the moves of all others. */
  readonly candidates: readonly Settings[];
  /** The only kind of action that the larger model is meant to add. By default, any. */
  readonly adds?: ActionKind;
}

/**
 * An action that only a larger model enables. Its `slots`, the encoded next state, belong to that
 * model.
 */
export interface FurtherMove extends Pick<Extension, 'candidates'> {
  readonly move: Enabled;
}

/**
 * The moves after the selected step that need a higher bound, a restart or the end of a partition.
 *
 * Cost: for each larger model, two expansions per step that it hasn't seen yet.
 */
export function furtherMoves({ settings, session }: Play): readonly FurtherMove[] {
  const step = selectedNode(session);
  const known = new Set(step.enabled.map(({ action }) => fullLabelOf(action)));
  const found: FurtherMove[] = [];
  for (const { candidates, adds } of extensionsAt(step, settings)) {
    for (const move of movesIn(candidates.at(-1)!, step)) {
      const { action, isIdle } = move;
      const isWanted = !isIdle && action.kind === (adds ?? action.kind);
      if (!isWanted || known.has(fullLabelOf(action))) continue;
      known.add(fullLabelOf(action));
      found.push({ move, candidates });
    }
  }
  return found;
}

/**
 * Repeats all branches in the smallest model that has a further move.
 *
 * @returns That run, the index of the move among its enabled actions, and what else has changed, if
 *   anything.
 */
export function withFurtherMove(
  { session }: Play,
  { move, candidates }: FurtherMove,
): { readonly play: Play; readonly choice: number; readonly notice: string } {
  const isMeant = ({ action }: Enabled) => fullLabelOf(action) === fullLabelOf(move.action);
  const settings = candidates.find((one) => movesIn(one, selectedNode(session)).some(isMeant))!;
  const start = begin(replicaOf(settings, selectedNode(session)).stepper, session.nodes[0]?.choice);
  const repeated = followBranches(start, writtenBranches(session), selectedNode(session).depth);
  const play = playOf(settings, repeated.session);
  const here = selectedNode(play.session);
  // The move then starts a new branch, so the current branch becomes one of the others.
  const isCurrentCut = repeated.current.steps < tipOf(session).depth;
  const notices = [
    ...changeNotices(selectedNode(session), here, move.action),
    ...cutNotices(repeated.cutCount + Number(isCurrentCut)),
  ];
  return { play, choice: here.enabled.findIndex(isMeant), notice: notices.join(' ') };
}

/** The repairs, in the order in which they are made. */
const repairKinds = Object.keys({ heal: 0, resume: 0, restart: 0 } satisfies Record<RepairKind, 0>);

/** The repair to make first among some moves. A restart keeps its data if it can. */
function firstRepair(moves: readonly Enabled[]): Enabled | undefined {
  const rankOf = ({ action }: Enabled) =>
    repairKinds.indexOf(action.kind) + Number(action.kind === 'restart' && action.amnesia === true);
  return moves
    .filter(({ action }) => repairKinds.includes(action.kind))
    .sort((one, other) => rankOf(one) - rankOf(other))[0];
}

/**
 * Ends the partition, wakes every frozen process and restarts every crashed one, in a larger model
 * if necessary.
 *
 * @returns That run, and sentences on what else has changed and what couldn't be repaired.
 */
export function withAllRepairs(start: Play): { readonly play: Play; readonly notice: string } {
  const notices: string[] = [];
  let play = start;
  // Each process needs at most one repair, and so does the network.
  for (let left = start.model.processes.length + 1; left > 0; left -= 1) {
    const further = furtherMoves(play);
    const { enabled } = selectedNode(play.session);
    const repair = firstRepair([...enabled, ...further.map(({ move }) => move)]);
    if (repair === undefined) break;
    const needed = further.find(({ move }) => move === repair);
    const next = needed
      ? withFurtherMove(play, needed)
      : { play, choice: enabled.indexOf(repair), notice: '' };
    const { settings, session } = next.play;
    play = playOf(
      settings,
      take(session, next.choice, selectedNode(session).enabled[next.choice]!),
    );
    notices.push(next.notice);
  }
  const { state, partition } = selectedNode(play.session);
  const down = state.processes.flatMap(({ id, alive }) => (alive ? [] : id));
  if (down.length > 0) notices.push(`This model has no restart for ${down.join(', ')}.`);
  if (partition !== undefined) notices.push('In this model, the partition never ends.');
  return { play, notice: notices.filter((text) => text !== '').join(' ') };
}

/**
 * Extends a counterexample by the steps that its protocol declares to show the consequences.
 * Returns it unchanged if it is infinite, if a step isn't possible, or if those steps do no damage.
 */
export function withSequel(play: Play): Play {
  const { model, settings, session } = play;
  const end = tipOf(session);
  try {
    const sequel = model.protocol.freePlay?.sequel?.(end.view);
    if (sequel === undefined || session.cycles.has(session.tip)) return play;
    const other = inOtherModel(play, withValues(settings, sequel.parameters ?? {}));
    const followed = follow(selectStep(other.play.session, end.depth), sequel);
    if (other.left.length > 0 || followed.steps < sequel.steps.length) return play;
    if (newHarms(end.looks, tipOf(followed.session).looks).length === 0) return play;
    return playOf(other.play.settings, selectStep(followed.session, selectedNode(session).depth));
  } catch {
    // The author's functions can reject a variant with any error. The counterexample still works.
    return play;
  }
}

/**
 * Notices about how the model had to change for a move. One more request or retry needs none, but
 * another variant or assumption can change a verdict.
 */
function changeNotices(before: Step, after: Step, { kind }: Action): readonly string[] {
  const isRoutine = kind === 'stimulus' || kind === 'timeout';
  const changes = Object.entries(after.model.parameters).flatMap(([name, value]) =>
    isRoutine || value === before.model.parameters[name] ? [] : `${name} = ${value}`,
  );
  if (kind === 'heal') changes.push('partitions that heal');
  const violatedIn = ({ path }: Step) => new Set(path.flatMap(({ violated }) => violated));
  const mended = [...violatedIn(before)].filter((name) => !violatedIn(after).has(name));
  return [
    ...(changes.length > 0 ? [`For this move, the model now has ${changes.join(', ')}.`] : []),
    ...(mended.length > 0
      ? [`In the larger model, your earlier steps don't violate ${mended.join(', ')}.`]
      : []),
  ];
}

/**
 * The settings with which a crashed process can restart. Undefined if it can already, or the
 * protocol has no recovery for it.
 */
export function recoverySettings(
  { model, settings }: Omit<Play, 'session'>,
  id: string,
): Settings | undefined {
  const { recovery } = model.protocol.freePlay ?? {};
  if (recovery === undefined || model.faults.crash?.restart === true) return undefined;
  try {
    const recovering = withValues(settings, recovery(model.parameters));
    const other = modelFor(model.protocol, recovering);
    const isCovered = other.processes.some((one) => one.id === id && canFail(other, 'crash', one));
    return isCovered && other.faults.crash?.restart === true ? recovering : undefined;
  } catch {
    // The author's functions can reject a variant with any error. The open model still works.
    return undefined;
  }
}

function extensionsAt({ model, state, partition }: Step, settings: Settings): readonly Extension[] {
  // Try raising a bound by up to the number of processes. Processes may take turns within it, as
  // proposers do with ballots, so one more may not be enough.
  const raised = (from: Settings) =>
    (model.protocol.freePlay?.bounds ?? []).map((name) =>
      model.processes.map((_, index) =>
        withValues(from, { [name]: Number(model.parameters[name]) + index + 1 }),
      ),
    );
  const extensions: Extension[] = raised(settings).map((candidates) => ({ candidates }));
  const down = state.processes.find(({ alive }) => !alive);
  const recovering = down && recoverySettings({ model, settings }, down.id);
  for (const candidates of recovering ? [[recovering], ...raised(recovering)] : []) {
    extensions.push({ candidates, adds: 'restart' });
  }
  if (partition !== undefined && model.faults.partition?.heal === false) {
    const healing = { ...settings, budgets: { ...settings.budgets, heal: 1 } };
    extensions.push({ candidates: [healing], adds: 'heal' });
  }
  return extensions;
}

function withValues(settings: Settings, values: object): Settings {
  const texts = Object.entries(values).map(([name, value]) => [name, String(value)] as const);
  return { ...settings, parameters: { ...settings.parameters, ...Object.fromEntries(texts) } };
}

/** The run up to a step, repeated in a larger model. */
function replicaOf(settings: Settings, end: Step) {
  const { model } = end;
  const larger = () => withTimingOf(modelFor(model.protocol, settings), model);
  return repeatedIn(end, JSON.stringify(settings), larger);
}

/** The enabled actions after the same steps in another model. None if it can't take these steps. */
function movesIn(settings: Settings, end: Step): readonly Enabled[] {
  try {
    const { stepper, slots } = replicaOf(settings, end);
    return slots === undefined ? [] : stepper.enabled(slots);
  } catch {
    // The author's functions can reject a larger model with any error. The open model still works.
    return [];
  }
}
