import { lesson, type ViewOf } from '#faultline';
import type { roles } from '../../spec.ts';
import { numbersOf } from '../three-processes.ts';

type View = ViewOf<typeof roles>;
type Device = ReturnType<View['all']>[number];

/** What each phone adds to its list, in order. */
const groceries: Readonly<Record<string, readonly string[]>> = {
  process1: ['milk', 'tea', 'rice', 'oil'],
  process2: ['eggs', 'jam', 'salt', 'ham'],
};

/** Vector clocks tell a newer version from a conflict. */
export const whoHasSeenWhat = lesson<typeof roles>({
  id: 'who-has-seen-what',
  title: 'Newer, or just different?',
  about:
    'Two phones change the same list. Which version is the newer one, and when is it a conflict?',
  size: 'tiny',
  // Enough for detours.
  parameters: { rounds: 4 },
  panes: ['network'],
  looks: {
    process1: { name: 'phone A', color: 0 },
    process2: { name: 'phone B', color: 0 },
  },
  words: {
    'has an internal event': 'adds to its list',
    'sends a message': 'sends its list',
    'receives a message': 'receives the list',
  },
  diagram: (view, id) => ({ clock: numbersOf(view, id), note: listOf(view, id) }),
  stages: [
    {
      kind: 'tell',
      say: "Two phones have changed one list. Which is newer? The time of day can't tell you, because their clocks differ. So each phone counts the events it knows of: first phone A's, then phone B's.",
      start: ['stimulus act at process1', 'stimulus act at process2'],
      parts: [
        {
          say: 'Neither is newer, so phone A sends its list over. [1,0] and [0,1] are a conflict: both changes must be kept. Sending counts, too: [2,0].',
          steps: ['stimulus send at process1'],
        },
        {
          say: 'Phone B merges both lists. It takes the greater number in each place and counts this event: [2,2].',
          steps: ['deliver message* process1 → process2'],
        },
      ],
      goal: ({ view }) => view.process('process2').context.clock.process1 === 2,
      because:
        "Compare [2,0] and [2,2]: none of phone B's numbers is smaller. It has seen everything that phone A has, so its list can replace the other.",
    },
    {
      kind: 'do',
      panes: ['actions'],
      say: "In a conflict, each phone has a change that the other hasn't seen. Let one phone send the other its list, and make a conflict.",
      afresh: true,
      goal: ({ view }) =>
        haveMet(view) && lacksItem(view, 'process1') && lacksItem(view, 'process2'),
      formerGoal: ({ view }) => {
        const one = view.process('process1');
        const other = view.process('process2');
        return haveMet(view) && hasNewsFor(one, other) && hasNewsFor(other, one);
      },
      hints: [
        'Let phone A send its list and deliver it. Now phone B has the newer list.',
        'Then let each phone add to its list.',
      ],
      solution: [
        'stimulus send at process1',
        'deliver message(clock={"process1":1,"process2":0}, sentBy={"process":"process1","number":1}) process1 → process2',
        'stimulus act at process1',
        'stimulus act at process2',
      ],
      because:
        'Compare the latest clocks of the two phones: each has a larger number somewhere. This is how a program recognizes a conflict.',
    },
    {
      kind: 'do',
      say: 'Would a Lamport clock do? Here, each phone has just one number. Make one list look newer, although it lacks a change.',
      mutate: 'lamport-clock',
      // With this mutation, all numbers of a clock are equal.
      diagram: (view, id) => ({ clock: numbersOf(view, id).slice(0, 1), note: listOf(view, id) }),
      goal: ({ view }) => {
        const [a = 0, b = 0] = ['process1', 'process2'].map((id) => numbersOf(view, id)[0]);
        return a !== b && lacksItem(view, a > b ? 'process1' : 'process2');
      },
      formerGoal: ({ view }) => {
        const one = view.process('process1');
        const other = view.process('process2');
        return (
          [one, other].every(({ context: { log } }) => log.length > 0 && !log.some(isReceipt)) &&
          one.context.clock.process1 !== other.context.clock.process1
        );
      },
      hints: [
        'The phones need not talk to each other.',
        'Change one list twice, and the other one once.',
      ],
      solution: [
        'stimulus act at process1',
        'stimulus act at process1',
        'stimulus act at process2',
      ],
      because:
        'The list with the greater number looks newer. It would replace the other, and an item would be lost. A single number tells who has counted further, but not who has seen what.',
    },
  ],
});

function haveMet(view: View): boolean {
  return view.all('process').some(({ context }) => context.log.some(isReceipt));
}

/** Whether the other phone has an item that this one lacks. */
function lacksItem(view: View, id: string): boolean {
  const own = itemsOf(view, id);
  return view
    .all('process')
    .some((phone) => itemsOf(view, phone.id).some((item) => !own.includes(item)));
}

/** Whether a phone has added to its list or sent it since the other one last heard of it. */
function hasNewsFor({ id, context: { log } }: Device, { context: { clock } }: Device): boolean {
  return log.slice(clock[id]).some((event) => !isReceipt(event));
}

/** The shopping list of a phone. A long one ends with the number of its other items. */
function listOf(view: View, id: string): string {
  const items = [...new Set(itemsOf(view, id))];
  if (items.length === 0) return 'empty list';
  return items.length > 2 ? `${items[0]} +${items.length - 1}` : items.join(', ');
}

/** The items that a phone has added or received in its first events. */
function itemsOf(view: View, id: string, events?: number): readonly string[] {
  const phones = view.all('process');
  const log = phones.find((one) => one.id === id)?.context.log.slice(0, events) ?? [];
  // A log doesn't say which of its events sent a message. The message or its receipt does.
  const sendings = [...view.messages, ...phones.flatMap(({ context }) => context.log)].flatMap(
    ({ sentBy }) => (sentBy?.process === id ? sentBy.number : []),
  );
  const next = [...(groceries[id] ?? [])];
  return log.flatMap(({ sentBy }, index) => {
    if (sentBy !== null) return itemsOf(view, sentBy.process, sentBy.number);
    return sendings.includes(index + 1) ? [] : next.splice(0, 1);
  });
}

function isReceipt({ sentBy }: Device['context']['log'][number]): boolean {
  return sentBy !== null;
}
