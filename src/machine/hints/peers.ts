import type { AnyStateMachine } from 'xstate';
import { ancestorsOf } from '../../engine/statechart/chart.ts';
import { isOwnType } from '../../engine/statechart/xstate.ts';
import {
  effectsIn,
  groupedBy,
  isOpaque,
  listed,
  transitionPlace,
  type ChartAction,
  type Hint,
  type Transition,
} from '../transitions.ts';
import { isActive, stateName } from '../structure.ts';
import { isAsFirst, triggerName, type SeenSteps } from './steps.ts';

/**
 * Transitions that differ from their peers, which have the same event or the same target. If all others agree, the
 * exception is often a mistake (Engler et al., "Bugs as Deviant Behavior", 2001).
 */
export function peerHints(
  chart: AnyStateMachine,
  moves: readonly Transition[],
  seen: SeenSteps,
): readonly Hint[] {
  const named = moves.filter(({ type }) => type !== '');
  const sent = named.filter(({ type }) => !isOwnType(type));
  const entering = named.filter(({ target }) => target.length > 0);
  const failing = named.filter(({ event }) => event === 'onError');
  const forgotten = [
    ...withPeers(sent, (move) => `${move.type} ${targetOf(move)}`).flatMap((one) =>
      forgottenEffects(chart, one, seen),
    ),
    ...withPeers(sent, ({ source, type }) => `${source.id} ${type}`)
      .filter(({ peers }) => peers.length > 1)
      .flatMap((one) => forgottenEffects(chart, one, seen)),
    ...withPeers(entering, targetOf).flatMap((one) => forgottenResets(chart, one, seen)),
  ];
  return [
    // One hint for each transition is enough to look at it.
    ...[...groupedBy(forgotten, ({ move }) => move).values()].map(([first]) => first!),
    ...withPeers([...sent, ...failing], ({ event }) => event).flatMap(otherTarget),
  ].map(({ move, text }) => ({ state: stateName(move.source), names: [move.event], text }));
}

interface Compared {
  readonly move: Transition;
  /** At least one. */
  readonly peers: readonly Transition[];
}

interface Difference {
  readonly move: Transition;
  readonly text: string;
}

function withPeers(
  moves: readonly Transition[],
  keyOf: (move: Transition) => string,
): readonly Compared[] {
  return [...groupedBy(moves, keyOf).values()]
    .filter((group) => group.length > 1)
    .flatMap((group) =>
      group.map((move) => ({ move, peers: group.filter((one) => one !== move) })),
    );
}

function targetOf({ target }: Transition): string {
  return listed(target.map(stateName));
}

function peersText({ move, peers }: Compared): string {
  const places = [...new Set(peers.map(transitionPlace))].filter(
    (place) => place !== transitionPlace(move),
  );
  if (places.length === 0) return 'its other alternatives';
  return places.length > 2 ? `${places[0]} and ${places.length - 1} others` : listed(places);
}

/** What actions do, in words that follow "doesn't": `set error`, `run notify`. */
function operationsOf(effects: readonly ChartAction[]): readonly string[] {
  return effects.flatMap(({ name, assigns }) =>
    assigns.length > 0 || name === undefined ? assigns.map((part) => `set ${part}`) : `run ${name}`,
  );
}

/** What all peers do themselves, and the transition doesn't, not even by leaving or entering a state. */
function missingIn(chart: AnyStateMachine, { move, peers }: Compared): readonly string[] {
  const { source, target, effects } = move;
  const states = target.flatMap((node) => [...ancestorsOf(node), node]);
  const entered = states.filter((node) => ![...ancestorsOf(source), source].includes(node));
  const all = [
    ...effects,
    ...effectsIn(chart, target.length === 0 ? [] : source.exit),
    ...entered.flatMap((node) => effectsIn(chart, node.entry)),
  ];
  if (all.some(isOpaque)) return [];
  const done = operationsOf(all);
  const [first = [], ...others] = peers.map((peer) => operationsOf(peer.effects));
  return first.filter((one) => !done.includes(one) && others.every((own) => own.includes(one)));
}

/** A transition that does what its peers do, except one thing. */
function forgottenEffects(
  chart: AnyStateMachine,
  compared: Compared,
  seen: SeenSteps,
): readonly Difference[] {
  const { move, peers } = compared;
  const [missing, ...more] = missingIn(chart, compared);
  const common = operationsOf(peers[0]!.effects);
  const isAlike = operationsOf(move.effects).every((one) => common.includes(one));
  const isAlternative = peers.length === 1 && peers[0]!.source === move.source;
  if (missing === undefined || more.length > 0 || !isAlike || isAlternative) return [];
  // Nothing has to be reset that has its first value anyway.
  if (partsIn([missing]).some((part) => isResetAfter([move, ...peers], part, seen))) return [];
  return [
    { move, text: `${transitionPlace(move)} doesn't ${missing}, unlike ${peersText(compared)}` },
  ];
}

/** Parts of the context that all other ways into a state reset, and this one doesn't. */
function forgottenResets(
  chart: AnyStateMachine,
  compared: Compared,
  seen: SeenSteps,
): readonly Difference[] {
  const { move, peers } = compared;
  const kept = partsIn(missingIn(chart, compared)).filter(
    (part) => isResetAfter(peers, part, seen) && isResetAfter([move], part, seen) === false,
  );
  if (kept.length === 0 || kept.length > keptMax) return [];
  const text = `${transitionPlace(move)} enters ${targetOf(move)} without resetting ${listed(kept)}, unlike ${peersText(compared)}`;
  return [{ move, text }];
}

function partsIn(operations: readonly string[]): readonly string[] {
  return operations.flatMap((operation) => /^set (.*)/.exec(operation)?.[1] ?? []);
}

/** Whether a part of the context always has its first value after these transitions. Undefined if none was seen. */
function isResetAfter(
  moves: readonly Transition[],
  part: string,
  seen: SeenSteps,
): boolean | undefined {
  const steps = seen.steps.filter(({ from, action, to }) =>
    moves.some(
      ({ event, source, target: [target = source] }) =>
        triggerName(action) === event &&
        isActive(source, from.snapshot) &&
        isActive(target, to.snapshot),
    ),
  );
  return steps.length === 0 ? undefined : steps.every(({ to }) => isAsFirst(to, part, seen));
}

/** A transition that keeps more parts than this is probably meant to. */
const keptMax = 2;

/** An event that leads to the same state from everywhere else. */
function otherTarget(compared: Compared): readonly Difference[] {
  const { move, peers } = compared;
  const [first] = peers as [Transition];
  const [usual, own] = [targetOf(first), targetOf(move)];
  const isAgreed = usual !== '' && usual !== own && peers.every((one) => targetOf(one) === usual);
  const isThere = [...ancestorsOf(move.source), move.source].includes(first.target[0]!);
  // Alternatives differ on purpose, and so do the transitions of a state and of those inside it.
  const isMeant = peers.some(({ source }) =>
    [source, ...ancestorsOf(source)].includes(move.source),
  );
  const isCopy = operationsOf(move.effects).join() === operationsOf(first.effects).join();
  if (!isAgreed || isThere || isMeant || (own === '' ? !isCopy : peers.length < 2)) return [];
  const leads = own === '' ? 'has no target' : `leads to ${own}`;
  return [
    { move, text: `${transitionPlace(move)} ${leads}, but everywhere else it leads to ${usual}` },
  ];
}
