import { FaultlineError } from '../../base/errors.ts';
import type { ProcessDeclaration } from '../../protocol/process-declarations.ts';
import { tiesOf, type Tie } from '../../protocol/ties.ts';
import type { EventData } from './action.ts';

/**
 * The maximum number of intermediate states while trying all orders of the processes' first steps.
 */
const situationsMax = 2 ** 17;

/**
 * The distinct results of applying some changes in every order. The first result is for the given
 * order.
 *
 * @param textOf - Identifies a state.
 * @throws FaultlineError `FL109` for too many intermediate states.
 *
 * Cost: one change for each distinct pair of a state and the changes that remain.
 */
export function resultsInAnyOrder<State>(
  start: State,
  changes: readonly number[],
  after: (state: State, change: number) => State,
  textOf: (state: State) => string,
): readonly [State, ...State[]] {
  const results = new Map<string, State>();
  const seen = new Set<string>();
  const visit = (state: State, left: readonly number[]): void => {
    const text = textOf(state);
    const situation = `${left.join()} ${text}`;
    if (seen.has(situation)) return;
    seen.add(situation);
    if (seen.size > situationsMax) throw tooManyOrders(changes.length);
    if (left.length === 0) results.set(text, state);
    for (const change of left) {
      visit(
        after(state, change),
        left.filter((other) => other !== change),
      );
    }
  };
  visit(start, changes);
  return [...results.values()] as [State, ...State[]];
}

function tooManyOrders(count: number): FaultlineError {
  return new FaultlineError(
    'FL109',
    `Monitors can observe the first steps of ${count} processes in too many orders to check.`,
    'have fewer processes, or emit the observations for monitors in a later step.',
  );
}

/**
 * The Cartesian product of some lists. The first combination has the first item of each list.
 *
 * @param othersMax - The maximum number of lists from which a combination takes another item than
 * the first.
 * @throws FaultlineError `FL109` for too many combinations.
 */
export function choicesFrom<Item>(
  lists: readonly (readonly [Item, ...Item[]])[],
  othersMax: number,
): readonly (readonly Item[])[] {
  let choices: readonly { readonly items: readonly Item[]; readonly others: number }[] = [
    { items: [], others: 0 },
  ];
  for (const [first, ...others] of lists) {
    choices = choices.flatMap((choice) => [
      { ...choice, items: [...choice.items, first] },
      ...(choice.others < othersMax ? others : []).map((item) => ({
        items: [...choice.items, item],
        others: choice.others + 1,
      })),
    ]);
    if (choices.length > situationsMax) {
      throw new FaultlineError(
        'FL109',
        `There are too many cases to check: each of ${lists.length} processes can crash while it sends its first messages.`,
        'let fewer processes crash, or leave cutsBroadcast out.',
      );
    }
  }
  return choices.map(({ items }) => items);
}

/** The maximum length of a list that arrives in any order: 8! = 40 320 steps for each delivery. */
const itemsMax = 8;

/**
 * A message with its list in every order, if its sender's role declares one in `anyOrder`, or with
 * the equally ranked items of a server's sorted reply in every order. The first is the message
 * itself.
 *
 * @throws FaultlineError `FL104` if the field isn't a list, `FL109` if it has more than 8 items.
 */
export function listOrders(sender: ProcessDeclaration, message: EventData): readonly EventData[] {
  const { id, role, anyOrder = {} } = sender;
  const ties = sender.server && tiesOf(message);
  if (ties !== undefined) return tieOrders(id, message, ties);
  if (!Object.hasOwn(anyOrder, message.type)) return [message];
  const named = anyOrder[message.type];
  const field = typeof named === 'function' ? named(message as never) : named;
  if (field === undefined) return [message];
  const items: unknown = message[field];
  if (!Array.isArray(items)) {
    throw new FaultlineError(
      'FL104',
      `"anyOrder" of "${role}" names the field "${field}", which is not a list in the message "${message.type}".`,
      'name a field that holds an array.',
    );
  }
  if (items.length > itemsMax) {
    throw new FaultlineError(
      'FL109',
      `${id} sends "${message.type}" with ${items.length} items in "${field}", but a list in "anyOrder" may have at most ${itemsMax}.`,
      `make the list shorter. If every receiver sorts it, leave out the role's "anyOrder", give ensemble() the option shuffled: false, or give a table's select an orderBy.`,
    );
  }
  const others = arrangements<unknown>(items).slice(1);
  return [message, ...others.map((order) => ({ ...message, [field]: order }))];
}

/**
 * The maximum number of orders for the equally ranked items of one sorted reply. It equals the
 * number of orders of the longest allowed list.
 */
const tieOrdersMax = 40_320;

function tieOrders(sender: string, message: EventData, ties: readonly Tie[]): readonly EventData[] {
  const ways = ties
    .flatMap(({ items, count }) => Array.from({ length: count }, (_, at) => items.length - at))
    .reduce((product, choices) => product * choices, 1);
  if (ways > tieOrdersMax) {
    throw new FaultlineError(
      'FL109',
      `${sender} sends "${message.type}" with ties that have more than ${tieOrdersMax} orders.`,
      `end a table's orderBy with 'id', as in orderBy: ['due', 'id']. In etcd, write sortBy: 'key'.`,
    );
  }
  let orders = [message];
  for (const { path, start, count, items } of ties) {
    const chosen = arrangements(items, count);
    orders = orders.flatMap((one) =>
      chosen.map((order) => withItems(one, path, start, order) as EventData),
    );
  }
  return [message, ...orders.slice(1)];
}

/** A copy of some data in which the list at a path has these items from `start` on. */
function withItems(
  data: unknown,
  [key, ...rest]: Tie['path'],
  start: number,
  items: readonly unknown[],
): unknown {
  if (key === undefined) return (data as unknown[]).toSpliced(start, items.length, ...items);
  const inner = withItems((data as EventData)[key], rest, start, items);
  return Array.isArray(data)
    ? data.with(key as number, inner)
    : { ...(data as object), [key]: inner };
}

/** Every sequence of `count` different items. The first one has them in the given order. */
function arrangements<Item>(
  items: readonly Item[],
  count = items.length,
): readonly (readonly Item[])[] {
  if (count === 0) return [[]];
  return items.flatMap((first, at) =>
    arrangements(items.toSpliced(at, 1), count - 1).map((rest) => [first, ...rest]),
  );
}
