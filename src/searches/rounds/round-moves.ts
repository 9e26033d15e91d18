/**
 * The moves of one round. A process has a *place* in each node: a local state if it is *awake*,
 * because it has taken a step in this round, and otherwise a class of *sleeping* local states. A
 * move leads from a place to an awake one, and adds messages and observations.
 */
import { IntList } from '../../engine/explore/int-list.ts';
import { absent, PairMap } from '../../engine/explore/pair-map.ts';
import type { StepEffects, RoundStep } from './local-steps.ts';
import type { RoundSearch } from './round-search.ts';

/** A step that may belong to several local states of a place. */
export interface RoundMove {
  readonly id: number;
  /** The next local state. */
  readonly to: number;
  readonly effects: StepEffects;
  /** The sets that it adds: one to the inbox of each process, and then one of observations. */
  readonly adds: Int32Array;
  /** Whether the process crashes. It may also restart in the same move. */
  readonly isCrash: boolean;
}

/** The place of an awake process. It is odd, and that of a class is even. */
export function awakePlace(local: number): number {
  return 2 * local + 1;
}

const noMessage = -1;

/** Computes and caches the moves of one round. */
export class RoundMoves {
  readonly round: number;
  readonly all: RoundMove[] = [];
  /** The messages and observations of all moves so far. */
  readonly sent = new Set<number>();
  readonly observed = new Set<number>();
  /**
   * The lists that {@link listOf} returns. Each has the number of its moves, the set of replies to
   * each process, and the ids of the moves.
   */
  readonly lists = new IntList();
  readonly #search: RoundSearch;
  readonly #classes: readonly (readonly number[])[];
  readonly #ids = new PairMap();
  /** For a place and a message, the start of a list in `#onInput`: a length, and ids of moves. */
  readonly #inputStarts = new PairMap();
  readonly #onInput = new IntList();
  readonly #listStarts = new PairMap();
  /** For each move, the start of the last list that has got it, plus one. */
  readonly #lastLists = new IntList();

  /** @param classes - The local states of each class. That at index n has the place 2n. */
  constructor(search: RoundSearch, round: number, classes: readonly (readonly number[])[]) {
    this.#search = search;
    this.round = round;
    this.#classes = classes;
  }

  /** An estimate of the memory. */
  get bytes(): number {
    const maps = [this.#ids, this.#inputStarts, this.#listStarts];
    const ofMaps = maps.reduce((sum, { entries }) => sum + entries.byteLength, 0);
    return ofMaps + this.lists.bytes + this.#onInput.bytes + 80 * this.all.length;
  }

  membersOf(place: number): readonly number[] {
    return place % 2 === 1 ? [place >> 1] : this.#classes[place >> 1]!;
  }

  /** The start in {@link lists} of what a process can do at a place, with a set of messages. */
  listOf(place: number, inbox: number): number {
    const known = this.#listStarts.get(place, inbox);
    return known === absent ? this.#newList(place, inbox) : known;
  }

  /** The moves in a list. */
  movesIn(list: number): readonly RoundMove[] {
    const first = list + 1 + this.#search.steps.processCount;
    const moves: RoundMove[] = [];
    for (let at = first; at < first + this.lists.at(list); at += 1)
      moves.push(this.all[this.lists.at(at)]!);
    return moves;
  }

  #newList(place: number, inbox: number): number {
    const { sets, steps } = this.#search;
    const { lists } = this;
    const inputs = [noMessage, ...sets.items(inbox)].map((one) => this.#inputStart(place, one));
    const list = lists.push(0);
    for (let process = 0; process < steps.processCount; process += 1) lists.push(0);
    for (const start of inputs) {
      for (let at = start + 1; at <= start + this.#onInput.at(start); at += 1) {
        const move = this.all[this.#onInput.at(at)]!;
        if (this.#lastLists.at(move.id) === list + 1) continue;
        this.#lastLists.set(move.id, list + 1);
        // A step that only sends can't disable another, so a node takes it at once.
        const isReply = awakePlace(move.to) === place && move.adds.at(-1) === 0;
        if (!isReply) lists.set(list, lists.push(move.id) - list - steps.processCount);
        for (let process = 0; isReply && process < steps.processCount; process += 1)
          lists.set(
            list + 1 + process,
            sets.union(lists.at(list + 1 + process), move.adds[process]!),
          );
      }
    }
    this.#listStarts.set(place, inbox, list);
    return list;
  }

  #inputStart(place: number, message: number): number {
    const known = this.#inputStarts.get(place, message);
    if (known !== absent) return known;
    const found = new Set<number>();
    if (message === noMessage) this.#addOwnMoves(found, place);
    else this.#addMovesOn(found, place, message);
    const start = this.#onInput.push(found.size);
    for (const id of found) this.#onInput.push(id);
    this.#inputStarts.set(place, message, start);
    return start;
  }

  /**
   * A sleeping process only takes a step of its own if it enters this round by that step. Any other
   * step belongs to an earlier round, as do its steps on old messages.
   */
  #addOwnMoves(found: Set<number>, place: number): void {
    const search = this.#search;
    const isAwake = place % 2 === 1;
    for (const local of this.membersOf(place)) {
      for (const step of search.ownStepsOf(local)) {
        const round = search.roundOf(step.to);
        if (isAwake ? round <= this.round : round === this.round) this.#add(found, local, step);
      }
    }
    if (!isAwake) return;
    const local = place >> 1;
    search.oldMessagesTo(local).forEachStep(local, (step, type) => {
      if (!search.isInside(local, step)) return;
      if (step.to === local) this.#add(found, local, step);
      else search.keepMessages(type);
    });
  }

  #addMovesOn(found: Set<number>, place: number, message: number): void {
    const search = this.#search;
    for (const local of this.membersOf(place)) {
      for (const step of search.steps.stepsOn(local, message)) {
        if (!search.isInside(local, step)) continue;
        if (search.roundOf(step.to) <= this.round) this.#add(found, local, step);
        else search.postpone(message, search.roundOf(step.to));
      }
    }
  }

  #add(found: Set<number>, from: number, step: RoundStep): void {
    for (const { to, effects } of this.#search.shortcutsOf(from, step)) {
      const key = 2 * effects.id + Number(step.isCrash);
      if (this.#ids.get(to, key) === absent) {
        this.#ids.set(to, key, this.all.length);
        const adds = this.#addedBy(effects);
        this.all.push({ id: this.all.length, to, effects, adds, isCrash: step.isCrash });
      }
      found.add(this.#ids.get(to, key));
    }
  }

  readonly #added = new Map<StepEffects, Int32Array>();

  #addedBy(effects: StepEffects): Int32Array {
    return this.#added.getOrInsertComputed(effects, () => {
      const { sets, steps, claims } = this.#search;
      const { messageTable, processes } = steps.stateSlots;
      const observes = effects.observes.filter((one) => claims.concerns(one));
      for (const message of effects.sends) this.sent.add(message);
      for (const observation of observes) this.observed.add(observation);
      this.#search.compareWithOld(observes);
      const inboxes = processes.map((_, process) =>
        effects.sends.filter((message) => messageTable.message(message).to === process),
      );
      return Int32Array.from([...inboxes, observes], (items) => sets.of(items));
    });
  }
}
