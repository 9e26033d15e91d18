/**
 * Explores a protocol one round after the other. See `docs/how-it-works/14-rounds.md`.
 *
 * The round of a step is the highest of three: that of the state which it enters, that of its
 * process's previous step, and that of the step which has sent its message. Sorting a run by these
 * rounds keeps the history of each process, and so keeps the last state. That holds for any
 * numbering of the states.
 *
 * Source: Elrad and Francez, "Decomposition of distributed programs into communication-closed
 * layers", Science of Computer Programming 2(3), 1982.
 */
import { absent, PairMap } from '../../engine/explore/pair-map.ts';
import type { Pausable } from '../../engine/explore/pausable.ts';
import { Interner } from '../../engine/system/interner.ts';
import type { Claims, LocalChange } from './claims.ts';
import type { LocalBounds } from './local-bounds.ts';
import type { LocalSteps, RoundStep } from './local-steps.ts';
import { NumberSets } from './number-sets.ts';
import { OldMessages } from './old-messages.ts';
import { RoundNodes } from './round-nodes.ts';

/** A step by its result. Any local state of the process may take it. */
export type Waypoint = Pick<RoundStep, 'to' | 'effects'>;

/** A sign that a property may be violated in a node of the current round. */
export interface Alarm {
  readonly node: number;
  /** The steps from that node to the violation. */
  readonly lastSteps: readonly Waypoint[];
  /** For a property of pairs: whether the last step conflicts with a set of observations. */
  readonly isShownBy?: (observed: number) => boolean;
}

/** What all attempts at one model share. */
export interface RoundModel {
  readonly steps: LocalSteps;
  readonly claims: Claims;
  readonly bounds: LocalBounds;
  /** The round of a local state, or `-Infinity`. */
  readonly roundOf: (local: number) => number;
  readonly roundsMax: number;
  /**
   * The types of the messages and observations that *last*: they stay in the nodes when their round
   * ends. The search adds a type, and starts again, if it turns out to matter in a later round.
   */
  readonly lasting: { readonly messages: Set<string>; readonly observations: Set<string> };
}

/** Sleeping local states are compared by their steps on this many messages of the next round. */
const probesMax = 2;
/** The most alarms that are kept for one property. */
const alarmsMax = 1000;

/** One attempt to cover all runs. It ends early if one of its assumptions turns out to be wrong. */
export class RoundSearch {
  readonly steps: LocalSteps;
  readonly claims: Claims;
  readonly roundOf: RoundModel['roundOf'];
  /** Whether all paths to the same places share one node. That is much faster, but less precise. */
  readonly hasUnions: boolean;
  readonly sets = new NumberSets();
  /** The rounds so far. The first has the steps that precede all numbered rounds. */
  readonly rounds: RoundNodes[] = [];
  /** The alarms of the current round, by property. */
  readonly alarms = new Map<string, Alarm[]>();
  expansionCount = 0;
  moveCount = 0;
  /** Whether a step leads to a round above `roundsMax`. */
  hasLaterRounds = false;
  readonly #model: RoundModel;
  readonly #version: number;
  #hasFailed = false;
  readonly #oldMessages: readonly OldMessages[];
  readonly #oldObservations = new Set<number>();
  /** The rounds that some step is known to enter. */
  readonly #entered = new Set<number>();
  readonly #ownSteps: (readonly RoundStep[] | undefined)[] = [];
  /** For each local state, its known steps that leave the user's bounds. */
  readonly #stepsOut = new Map<number, RoundStep[]>();
  readonly #knownStepsOut = new PairMap();

  constructor(model: RoundModel, hasUnions: boolean) {
    this.hasUnions = hasUnions;
    this.#model = model;
    this.steps = model.steps;
    this.claims = model.claims;
    this.roundOf = model.roundOf;
    this.claims.reset();
    this.#version = this.claims.version;
    this.#oldMessages = this.steps.stateSlots.processes.map(() => new OldMessages(this.steps));
    const starts = this.steps.starts();
    const locals = [...new Set(starts.flat())];
    const first = new RoundNodes(
      this,
      -Infinity,
      locals.map((local) => [local]),
    );
    const empty = new Int32Array(this.steps.processCount + 1);
    this.rounds.push(first);
    for (const start of starts)
      first.reach(
        Int32Array.from(start, (local) => 2 * locals.indexOf(local)),
        empty,
        empty,
      );
  }

  get current(): RoundNodes {
    return this.rounds.at(-1)!;
  }

  /** Whether the search has to start again, with what it has learned. */
  get isOutdated(): boolean {
    return this.#hasFailed || this.claims.version !== this.#version;
  }

  /** Explores the current round. Unless the search is then outdated, it has raised all alarms. */
  *finishRound(): Pausable<void> {
    const { current } = this;
    yield* current.explore();
    if (this.#stepsOut.size > 0) yield* current.checkBorder();
    if (this.isOutdated) return;
    for (const [name, changes] of yield* this.claims.violatingChanges())
      for (const change of changes) this.#raiseFor(name, change);
    this.#hasFailed ||= !this.#model.bounds.confirm();
  }

  /**
   * Begins the next round: all processes fall asleep, and the nodes only keep what lasts. Returns
   * false if no step enters a later round.
   */
  *beginNextRound(): Pausable<boolean> {
    const { current, sets } = this;
    const round = Math.min(...[...this.#entered].filter((one) => one > current.moves.round));
    if (round === Infinity) return false;
    const { lasting } = this.#model;
    const { messageTable } = this.steps.stateSlots;
    for (const message of current.moves.sent) {
      const { to, event } = messageTable.message(message);
      if (!lasting.messages.has(event.type)) this.#oldMessages[to]!.add(message);
    }
    for (const one of current.moves.observed)
      if (!this.#lasts(one, true)) this.#oldObservations.add(one);
    const { classes, sleepingPlaces } = yield* this.#classesFor(round);
    const next = new RoundNodes(this, round, classes);
    this.rounds.push(next);
    this.alarms.clear();
    const empty = new Int32Array(this.steps.processCount + 1).fill(sets.of([]));
    for (let node = 0; node < current.table.count; node += 1) {
      const places = current.placesOf(node).map((place) => sleepingPlaces.get(place)!);
      current.exits.push(next.reach(places, this.lastingOf(current.setsOf(node)), empty));
      if (node % 10_000 === 0) yield;
    }
    return true;
  }

  readonly #lastingSets = new PairMap();

  /** The inboxes and observations of a node, without what is forgotten at the end of a round. */
  lastingOf(sets: Int32Array): Int32Array {
    return sets.map((set, at) => {
      const isObservations = Number(at === sets.length - 1);
      if (this.#lastingSets.get(set, isObservations) === absent) {
        const kept = this.sets.items(set).filter((item) => this.#lasts(item, isObservations === 1));
        this.#lastingSets.set(set, isObservations, this.sets.of(kept));
      }
      return this.#lastingSets.get(set, isObservations);
    });
  }

  #lasts(item: number, isObservation: boolean): boolean {
    const { messages, observations } = this.#model.lasting;
    return isObservation
      ? observations.has(this.steps.observations[item]!.type)
      : messages.has(this.steps.stateSlots.messageTable.message(item).event.type);
  }

  /**
   * Merges the places of the current round into classes. A class has the steps of all its members,
   * so any merging is sound if the invariants can't tell the members apart. To stay precise, the
   * members must also wake alike.
   */
  *#classesFor(round: number) {
    const { table, moves } = this.current;
    const places = new Set<number>();
    for (let node = 0; node < table.count; node += 1)
      for (let at = 0; at < this.steps.processCount; at += 1)
        places.add(table.cells[node * table.rowLength + at]!);
    const locals = new Set([...places].flatMap((place) => moves.membersOf(place)));
    const probes = this.#firstMessages(locals, round);
    const signatures = new Interner<string, undefined>();
    const signatureOf = new Map<number, number>();
    for (const local of locals) {
      signatureOf.set(
        local,
        signatures.intern(this.#signature(local, probes, round), () => undefined),
      );
      if (signatureOf.size % 100 === 0) yield;
    }
    const classes = new Interner<string, Set<number>>();
    const sleepingPlaces = new Map<number, number>();
    for (const place of places) {
      const members = moves.membersOf(place);
      const key = [...new Set(members.map((local) => signatureOf.get(local)!))].sort().join();
      const index = classes.intern(key, () => new Set());
      for (const local of members) classes.valueOf(index).add(local);
      sleepingPlaces.set(place, 2 * index);
    }
    return { classes: classes.values.map((members) => [...members]), sleepingPlaces };
  }

  /** For each process, some messages that the first steps into a round send to it. */
  #firstMessages(locals: ReadonlySet<number>, round: number): readonly (readonly number[])[] {
    const { messageTable, processes } = this.steps.stateSlots;
    const sent = [...locals]
      .flatMap((local) => this.ownStepsOf(local))
      .flatMap(({ to, effects }) => (this.roundOf(to) === round ? effects.sends : []));
    const all = [...new Set(sent)];
    return processes.map((_, process) =>
      all.filter((message) => messageTable.message(message).to === process).slice(0, probesMax),
    );
  }

  #signature(local: number, probes: readonly (readonly number[])[], round: number): string {
    if (this.roundOf(local) === -Infinity || !this.steps.receives(local)) return `only ${local}`;
    const messages = probes[this.steps.processOf(local)]!;
    const wakings =
      messages.length > 0
        ? messages.map((message) => this.steps.stepsOn(local, message))
        : [this.ownStepsOf(local).filter(({ to }) => this.roundOf(to) >= round)];
    const texts = wakings.map((some) =>
      some.map(({ to, effects }) => `${to}:${effects.id}`).join(),
    );
    return `${this.claims.reading.viewOf(local)} ${texts.join(' ')}`;
  }

  /** The steps from a local state that need no message, and stay within the user's bounds. */
  ownStepsOf(local: number): readonly RoundStep[] {
    const known = this.#ownSteps[local];
    if (known !== undefined) return known;
    this.claims.noteChange(local, local);
    const inside = this.steps.ownSteps(local).filter((step) => this.isInside(local, step));
    for (const { to } of inside) this.#entered.add(this.roundOf(to));
    this.#ownSteps[local] = inside;
    return inside;
  }

  /** Whether a step stays within the user's bounds. If not, it is noted for the border's check. */
  isInside(from: number, step: RoundStep): boolean {
    const { bounds, roundsMax } = this.#model;
    if (step.to === from) return true;
    if (!bounds.includes(step.to)) {
      this.claims.noteChange(from, step.to);
      this.#noteStepOut(from, step);
      return false;
    }
    const isEarlyEnough = this.roundOf(step.to) <= roundsMax || this.steps.isUnstarted(from);
    this.hasLaterRounds ||= !isEarlyEnough;
    return isEarlyEnough;
  }

  #noteStepOut(from: number, step: RoundStep): void {
    const known = this.#stepsOut.getOrInsertComputed(from, () => []);
    const isNew = this.#knownStepsOut.get(from, step.to) === absent;
    this.#knownStepsOut.set(from, step.to, 0);
    if (isNew || !known.some(({ to, effects }) => to === step.to && effects === step.effects))
      known.push(step);
  }

  stepsOutFrom(local: number): readonly RoundStep[] {
    return this.#stepsOut.get(local) ?? [];
  }

  /**
   * The moves that stand for a step. A crash and its restart become one move if the invariants see
   * no difference between the process while it is down and just after.
   */
  shortcutsOf(from: number, step: RoundStep): readonly RoundStep[] {
    const { steps, claims } = this;
    claims.noteChange(from, step.to);
    if (!step.isCrash || steps.mayBeCut(from)) return [step];
    const down = step.to;
    const restarts = this.ownStepsOf(down);
    const isHidden =
      restarts.length > 0 &&
      !this.#stepsOut.has(down) &&
      restarts.length === steps.ownSteps(down).length &&
      restarts.every(({ to }) => this.roundOf(to) <= this.current.moves.round) &&
      claims.reading.viewOf(restarts[0]!.to) === claims.reading.viewOf(down);
    if (!isHidden) return [step];
    for (const { to } of restarts) claims.noteChange(down, to);
    return restarts;
  }

  oldMessagesTo(local: number): OldMessages {
    return this.#oldMessages[this.steps.processOf(local)]!;
  }

  /** Makes a type of messages last, because such a message can change a state in a later round. */
  keepMessages(type: string): void {
    const { messages } = this.#model.lasting;
    this.#hasFailed ||= !messages.has(type);
    messages.add(type);
  }

  /** Notes that a message can make its receiver enter a later round. That step has to wait. */
  postpone(message: number, round: number): void {
    this.keepMessages(this.steps.stateSlots.messageTable.message(message).event.type);
    this.#entered.add(round);
  }

  /** Makes the types of the forgotten observations last that conflict with one of these. */
  compareWithOld(observes: readonly number[]): void {
    const { claims, steps } = this;
    for (const old of observes.length === 0 ? [] : this.#oldObservations) {
      const names = observes.flatMap((one) => claims.violatedBy(old, one));
      if (!names.some((name) => claims.open.has(name))) continue;
      this.#model.lasting.observations.add(steps.observations[old]!.type);
      this.#hasFailed = true;
    }
  }

  raise(name: string, alarm: Alarm): void {
    if (!this.claims.open.has(name)) return;
    const known = this.alarms.getOrInsertComputed(name, () => []);
    if (known.length < alarmsMax) known.push(alarm);
  }

  /** Raises an alarm for a local step, in the first node from which a process may take it. */
  #raiseFor(name: string, [from, to]: LocalChange): void {
    const { table, moves } = this.current;
    const process = this.steps.processOf(from);
    const hasFrom = new Map<number, boolean>();
    const isAt = (node: number) =>
      hasFrom.getOrInsertComputed(table.cells[node * table.rowLength + process]!, (place) =>
        moves.membersOf(place).includes(from),
      );
    let node = 0;
    while (node < table.count - 1 && !isAt(node)) node += 1;
    const effects = this.steps.noEffects;
    this.raise(name, {
      node,
      lastSteps: [
        { to: from, effects },
        { to, effects },
      ],
    });
  }
}
