import { answerKey, type History, type Operation } from './history.ts';
import type { CallResults, CallOutcome, ResultTable } from './result-table.ts';

/**
 * The work after which the search for a linearization gives up. Trying a call counts 1, and a new
 * result of `invoke` counts its `weight`.
 */
export const workMax = 5_000_000;
/**
 * The lower limit on work after one search for a linearization has given up. Only a violation can
 * then change the verdict.
 */
export const quickWorkMax = 20_000;
/**
 * The work that is charged for each new node of the search, to account for the memory that it
 * takes.
 */
const positionWork = 8;

/**
 * Passes of the search that keep at most this many moves take linear time, so they don't count
 * toward the limit on work.
 */
const narrowWidth = 8;
const widthFactor = 4;
/**
 * How many earlier search nodes with the same object state a new node is compared with, at most.
 */
const rivalsMax = 16;

/** An operation in a sequential order of all operations. */
export interface Placed<Call, Answer> {
  readonly client: string;
  readonly call: Call;
  readonly answer: Answer;
}

/** An order, `'none'` if the history isn't linearizable, or `'unknown'` if the search gave up. */
export type OrderResult<Call, Answer> = readonly Placed<Call, Answer>[] | 'none' | 'unknown';

/**
 * Searches for a sequential order of a history's operations that explains their answers.
 *
 * An unanswered call can take effect at any time or never, so `n` of them have over `n!` orders.
 * The search is exact, and avoids most of these orders in three ways:
 *
 * - Of two positions with the same state and the same answered calls, it drops the one that has
 *   used up more unanswered calls.
 * - Of equal unanswered calls, it tries only one.
 * - It tries likely orders first. A pass is a beam search that places one answered call per level,
 *   and tries only the `width` cheapest moves on each level. Passes get wider until one finds an
 *   order or leaves out no move.
 *
 * @param mayGoOn - Gets the work so far, before each move of a wide pass. If it returns false, the
 *   search gives up.
 *
 * Cost: linear if a narrow pass finds an order. To refute a history, the search visits each state
 * that the calls can produce.
 * Source: Wing & Gong 1993, with the cache of Lowe 2017.
 */
export function searchOrder<Call, Answer>(
  history: History<Call, Answer>,
  table: Table<Call, Answer>,
  mayGoOn = (work: number) => work <= workMax,
): OrderResult<Call, Answer> {
  table.beginSearch();
  return new OrderSearch(history, table, mayGoOn).run();
}

/** The cached result of each call in each state of the object. States are identified by numbers. */
type Table<Call, Answer> = Omit<ResultTable<unknown, Call, Answer>, 'invocationsOf'>;

/** An operation, as the search needs it. */
interface Entry<Call, Answer> {
  readonly client: string;
  readonly call: Call;
  readonly results: CallResults<Call, Answer>;
  /** The operation's response as text. Undefined if it has none. */
  readonly answer: string | undefined;
  /** For each client, how many answered operations must come first. */
  readonly after: readonly number[];
  /** The sum of {@link after}, which approximates the time of the call. */
  readonly time: number;
  /** For an answered operation, the index of its client. */
  readonly lane: number;
  /** For an unanswered operation, its bit in {@link Position.used}. */
  readonly bit: bigint;
  /**
   * How early in the responses a value of this call first appears. Infinity if it never does. A
   * heuristic for which call to try first.
   */
  rank: number;
}

/**
 * A set of answered operations that can form the beginning of a sequential order, and the
 * operations that can follow it.
 */
interface Cut<Call, Answer> {
  /** For each client, how many of its operations are in the set. */
  readonly counts: readonly number[];
  readonly total: number;
  /** The answered operations that can come next. */
  readonly answered: readonly Entry<Call, Answer>[];
  /**
   * The unanswered operations that can come next, in two lists: those whose values appear in a
   * response, and the others. Equal calls are adjacent.
   */
  readonly unanswered: readonly [Entry<Call, Answer>[], Entry<Call, Answer>[]];
  /** The lowest rank of all remaining answered operations. */
  readonly rankMin: number;
  /**
   * For each operation in {@link answered}, this set with that operation added. Computed on demand.
   */
  readonly next: Cut<Call, Answer>[];
  /**
   * For each state of the object, the sets of unanswered operations with which the search has
   * reached it.
   */
  readonly reached: Map<number, Set<bigint>>;
}

/**
 * A node of the search: the beginning of a sequential order, and the state of the object after it.
 */
interface Position<Call, Answer> {
  readonly cut: Cut<Call, Answer>;
  readonly state: number;
  /** The unanswered operations in the order, as bits. */
  readonly used: bigint;
  /** A heuristic for how unlikely the order is. Cheaper positions are tried first. */
  readonly cost: number;
  readonly last?: { readonly entry: Entry<Call, Answer>; readonly outcome: CallOutcome<Answer> };
  readonly before?: Position<Call, Answer>;
}

/** The next unanswered operation to try after a position. */
interface Move<Call, Answer> {
  readonly from: Position<Call, Answer>;
  readonly entries: readonly Entry<Call, Answer>[];
  readonly at: number;
  /** How many of the entries were tried before. */
  readonly tried: number;
  readonly cost: number;
}

/** The nodes and moves that wait to be tried at one depth of the search, by their cost. */
type Agenda<Call, Answer> = Map<number, (Position<Call, Answer> | Move<Call, Answer>)[]>;

class OrderSearch<Call, Answer> {
  readonly #table: Table<Call, Answer>;
  readonly #mayGoOn: (work: number) => boolean;
  /** The answered operations of each client. */
  readonly #lanes: Entry<Call, Answer>[][];
  readonly #answeredCount: number;
  #unanswered: Entry<Call, Answer>[] = [];
  /**
   * For each client and index, the lowest `rank` among that client's answered operations from the
   * index on.
   */
  #ranksMin: readonly number[][] = [];
  #work = 0;
  /**
   * Whether this pass of the search tries calls in the order in which the responses mention their
   * values, which suits lists and queues. Otherwise it prefers orders with few unanswered calls,
   * which suits registers and prunes the most.
   */
  #isGuided = false;
  /**
   * The cached cuts: those of the next level in a breadth-first pass, and all so far in a
   * depth-first dive.
   */
  readonly #cuts = new Map<string, Cut<Call, Answer>>();

  constructor(
    history: History<Call, Answer>,
    table: Table<Call, Answer>,
    mayGoOn: (work: number) => boolean,
  ) {
    this.#table = table;
    this.#mayGoOn = mayGoOn;
    const clients = Object.keys(history);
    const toEntry = (operation: Operation<Call, Answer>, lane: number, count: number) => {
      const after = clients.map((other, at) =>
        at === lane ? count : Object.hasOwn(operation.after, other) ? operation.after[other]! : 0,
      );
      const isAnswered = 'answer' in operation;
      return {
        client: clients[lane]!,
        call: operation.call,
        results: table.resultsOf(operation.call),
        answer: isAnswered ? answerKey(operation.answer) : undefined,
        after,
        time: after.reduce((sum, one) => sum + one),
        lane,
        bit: isAnswered ? 0n : 1n << BigInt(this.#unanswered.length),
        rank: Infinity,
      };
    };
    this.#lanes = clients.map((client, lane) => {
      const answered: Entry<Call, Answer>[] = [];
      for (const operation of history[client]!) {
        const entry = toEntry(operation, lane, answered.length);
        (entry.answer === undefined ? this.#unanswered : answered).push(entry);
      }
      return answered;
    });
    this.#answeredCount = this.#lanes.reduce((sum, { length }) => sum + length, 0);
    const equals = Map.groupBy(this.#unanswered.sort(byTime), ({ results }) => results);
    // Frequently repeated calls, such as `dequeue`, come first. They have no value of their own, so
    // no answer can show that one took effect.
    this.#unanswered = [...equals.values()].sort((one, other) => other.length - one.length).flat();
  }

  run(): OrderResult<Call, Answer> {
    const found = this.#dive(narrowWidth) ?? this.#pass(narrowWidth);
    if (found !== undefined) return found;
    // Replays and shrinking ask about the same history again and again.
    const key = this.#describe();
    const known = this.#table.failures.get(key);
    if (known?.isRefuted === true) return 'none';
    if (known !== undefined && !this.#mayGoOn(known.work)) return 'unknown';
    const result = this.#widen();
    if (typeof result === 'string' && this.#work > 2 * quickWorkMax)
      this.#table.failures.set(key, { isRefuted: result === 'none', work: this.#work });
    return result;
  }

  #widen(): OrderResult<Call, Answer> {
    this.#rankCalls();
    const hasFewOpen = this.#unanswered.length <= this.#lanes.length;
    for (let width = narrowWidth; ; width *= widthFactor) {
      this.#isGuided = true;
      let result = this.#pass(width);
      if (width === narrowWidth) this.#work = 0;
      this.#isGuided = false;
      if (hasFewOpen) result ??= this.#dive(width * widthFactor);
      result ??= this.#pass(width * widthFactor);
      if (result !== undefined) return result;
    }
  }

  /** A text that identifies the history. */
  #describe(): string {
    return [...this.#lanes.flat(), ...this.#unanswered]
      .map(({ lane, results, after, answer }) => `${lane} ${results.id} ${after.join()} ${answer}`)
      .join('\n');
  }

  /**
   * Ranks each call by where a word that is unique to it first appears in the responses. Ranks only
   * decide what is tried first.
   */
  #rankCalls(): void {
    const wordsOf = (text: string) => text.match(/\w+/g) ?? [];
    const answered = this.#lanes.flat().sort(byTime);
    const mentioned = new Set(answered.flatMap(({ answer }) => wordsOf(answer!)));
    const ranks = new Map([...mentioned].map((word, rank) => [word, rank]));
    const uses = [...answered, ...this.#unanswered].flatMap((entry) =>
      [...new Set(wordsOf(answerKey(entry.call)))].map((word) => ({ word, entry })),
    );
    for (const [word, [first, ...others]] of Map.groupBy(uses, (use) => use.word)) {
      if (others.some(({ entry }) => entry.results !== first!.entry.results)) continue;
      for (const { entry } of [first!, ...others])
        entry.rank = Math.min(entry.rank, ranks.get(word) ?? Infinity);
    }
    this.#unanswered.sort((one, other) => (one.rank === other.rank ? 0 : one.rank - other.rank));
    this.#ranksMin = this.#lanes.map((lane) => {
      let least = Infinity;
      const ranksMin = lane.toReversed().map(({ rank }) => (least = Math.min(least, rank)));
      return ranksMin.reverse();
    });
  }

  /**
   * A depth-first search with at most as many moves as a breadth-first pass of this width. It suits
   * a long history with a few hard places.
   */
  #dive(width: number): OrderResult<Call, Answer> | undefined {
    const stack: (Position<Call, Answer> | Move<Call, Answer>)[] = [this.#start()];
    const now: Agenda<Call, Answer> = new Map();
    const next: Agenda<Call, Answer> = new Map();
    for (let left = width * (this.#answeredCount + 1); left > 0; left -= 1) {
      const item = stack.pop();
      if (item === undefined) return 'none';
      if (width > narrowWidth && !this.#mayGoOn(this.#work)) return 'unknown';
      const position = 'from' in item ? this.#take(item, now) : item;
      if (position.cut.total === this.#answeredCount) return orderOf(position);
      if (isNew(position)) this.#expand(position, now, next);
      for (const agenda of [now, next]) {
        for (const items of agenda.values()) stack.push(...items.reverse());
        agenda.clear();
      }
    }
    return undefined;
  }

  #start(): Position<Call, Answer> {
    this.#cuts.clear();
    const cut = this.#makeCut(this.#lanes.map(() => 0));
    return { cut, state: this.#table.initial, used: 0n, cost: 0 };
  }

  /**
   * A search level by level that tries a limited number of moves in each level. Returns undefined
   * if it has found no order, but has left out some moves.
   */
  #pass(width: number): OrderResult<Call, Answer> | undefined {
    let agenda: Agenda<Call, Answer> = new Map([[0, [this.#start()]]]);
    let isExhaustive = true;
    for (let left = this.#answeredCount; left > 0; left -= 1) {
      const next: Agenda<Call, Answer> = new Map();
      let count = 0;
      const cuts = [...this.#cuts.values()];
      this.#cuts.clear();
      for (const item of byCost(agenda)) {
        if (left === 1 && next.size > 0) break;
        if ((count += 1) > width) {
          isExhaustive = false;
          break;
        }
        if (width > narrowWidth && !this.#mayGoOn(this.#work)) return 'unknown';
        const position = 'from' in item ? this.#take(item, agenda) : item;
        if (isNew(position)) this.#expand(position, agenda, next);
      }
      for (const { reached } of cuts) reached.clear();
      if (next.size === 0) return isExhaustive ? 'none' : undefined;
      agenda = next;
    }
    const [end] = byCost(agenda);
    return orderOf(end as Position<Call, Answer>);
  }

  /**
   * Extends an order by each answered operation that can come next, and queues the unanswered
   * operations to be tried.
   */
  #expand(from: Position<Call, Answer>, agenda: Agenda<Call, Answer>, next: typeof agenda): void {
    const { cut, state, used } = from;
    this.#work += positionWork;
    const [ranked] = cut.unanswered.map((entries) =>
      this.#plan(agenda, { from, entries, at: 0, tried: 0 }),
    );
    const rankMin = Math.min(cut.rankMin, ranked?.rank ?? Infinity);
    for (const [at, entry] of cut.answered.entries()) {
      const outcome = this.#invoke(entry, state);
      if (outcome.text !== entry.answer) continue;
      cut.next[at] ??= this.#cutAfter(cut, entry);
      const isEarly = entry.rank > rankMin && (entry.rank < Infinity || rankMin < cut.rankMin);
      const cost = from.cost + (this.#isGuided && isEarly ? 2 : 0);
      const last = { entry, outcome };
      add(next, { cut: cut.next[at], state: outcome.state, used, cost, last, before: from });
    }
  }

  /** Queues the first unused operation from an index on to be tried, and returns it. */
  #plan(
    agenda: Agenda<Call, Answer>,
    { from, entries, at: first, tried }: Omit<Move<Call, Answer>, 'cost'>,
  ): Entry<Call, Answer> | undefined {
    const previous = entries[first - 1]?.results;
    for (let at = first; at < entries.length; at += 1) {
      const entry = entries[at]!;
      if (entry.results === previous || (from.used & entry.bit) !== 0n) continue;
      // The first choice costs nothing if the answers mention it next. Later choices cost more, by
      // the logarithm of their number.
      const guided = Number(entry.rank >= from.cut.rankMin) + 2 * (32 - Math.clz32(tried));
      add(agenda, { from, entries, at, tried, cost: from.cost + (this.#isGuided ? guided : 1) });
      return entry;
    }
    return undefined;
  }

  #take(move: Move<Call, Answer>, agenda: Agenda<Call, Answer>): Position<Call, Answer> {
    const { from, entries, at, tried, cost } = move;
    const entry = entries[at]!;
    this.#plan(agenda, { from, entries, at: at + 1, tried: tried + 1 });
    const outcome = this.#invoke(entry, from.state);
    const used = from.used | entry.bit;
    const last = { entry, outcome };
    return { cut: from.cut, state: outcome.state, used, cost, last, before: from };
  }

  #invoke({ results }: Entry<Call, Answer>, state: number): CallOutcome<Answer> {
    const table = this.#table;
    const { weight } = table;
    const outcome = table.invoke(results, state);
    this.#work += 1 + table.weight - weight;
    return outcome;
  }

  #cutAfter({ counts }: Cut<Call, Answer>, { lane }: Entry<Call, Answer>): Cut<Call, Answer> {
    const next = counts.with(lane, counts[lane]! + 1);
    return this.#cuts.getOrInsertComputed(next.join(), () => this.#makeCut(next));
  }

  #makeCut(counts: readonly number[]): Cut<Call, Answer> {
    const canBeNext = (entry: Entry<Call, Answer> | undefined): entry is Entry<Call, Answer> =>
      entry?.after.every((count, lane) => count <= counts[lane]!) === true;
    const open = this.#unanswered.filter(canBeNext);
    this.#work += counts.length + open.length;
    return {
      counts,
      total: counts.reduce((sum, count) => sum + count, 0),
      answered: this.#lanes
        .map((lane, at) => lane[counts[at]!])
        .filter(canBeNext)
        .sort(byTime),
      unanswered: [
        open.filter(({ rank }) => rank < Infinity),
        open.filter(({ rank }) => rank === Infinity),
      ],
      rankMin: Math.min(...this.#ranksMin.map((ranks, at) => ranks[counts[at]!] ?? Infinity)),
      next: [],
      reached: new Map(),
    };
  }
}

const byTime = (one: { time: number }, other: { time: number }) => one.time - other.time;

function add<Item extends { cost: number }>(agenda: Map<number, Item[]>, item: NoInfer<Item>) {
  const items = agenda.get(item.cost);
  if (items === undefined) agenda.set(item.cost, [item]);
  else items.push(item);
}

/**
 * Yields and removes the queued items, cheapest first. Items that are added meanwhile must not be
 * cheaper than the current one.
 */
function* byCost<Item>(agenda: Map<number, Item[]>): Generator<Item> {
  while (agenda.size > 0) {
    const cost = Math.min(...agenda.keys());
    yield* agenda.get(cost)!;
    agenda.delete(cost);
  }
}

/**
 * Records a search node and returns true, unless an earlier node reached the same state using only
 * a subset of this node's unanswered operations.
 */
function isNew<Call, Answer>({ cut, state, used }: Position<Call, Answer>): boolean {
  const rivals = cut.reached.getOrInsertComputed(state, () => new Set());
  let count = 0;
  for (const rival of rivals) {
    if ((rival & used) === rival) return false;
    if ((count += 1) === rivalsMax) break;
  }
  return rivals.size < rivals.add(used).size;
}

function orderOf<Call, Answer>(end: Position<Call, Answer>): readonly Placed<Call, Answer>[] {
  const order: Placed<Call, Answer>[] = [];
  for (let { last, before } = end; last !== undefined; { last, before } = before!) {
    order.push({ client: last.entry.client, call: last.entry.call, answer: last.outcome.answer });
  }
  return order.reverse();
}
