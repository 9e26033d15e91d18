import { describe, expect, it } from 'vitest';
import { assign, createMachine, stateIn, type AnyActorRef } from 'xstate';
import { defineProtocol } from '../../protocol/protocol.ts';
import { role } from '../../protocol/role.ts';
import { walkSync } from '../../check/run-walks.ts';

type Seen = { readonly self: AnyActorRef };

const tagsOf = (actor: AnyActorRef) =>
  [...(actor.getSnapshot() as { readonly tags: ReadonlySet<string> }).tags].join(' ');
const tagsIn = (seen: Seen) => tagsOf(seen.self);

function region(name: string) {
  return {
    initial: 'out',
    states: { out: { on: { [name]: 'in' } }, in: { tags: name, on: { reset: 'out' } } },
  };
}

describe('Walks through a chart that reads the order in which it entered its regions', () => {
  it.each([
    ['in its own code', ({ self }: Seen) => tagsOf(self)],
    ['in a helper that gets the whole argument', (seen: Seen) => tagsIn(seen)],
  ])('find both orders if it reads them %s', (_, tags) => {
    const chart = createMachine({
      type: 'parallel',
      context: { tags: '' },
      on: { read: { guard: stateIn({ left: 'in', right: 'in' }), actions: assign({ tags }) } },
      states: { left: region('left'), right: region('right') },
    });
    const protocol = defineProtocol({
      id: 'order',
      roles: () => ({ node: role(chart, { stimuli: ['left', 'right', 'read', 'reset'] }) }),
      properties: ({ invariant }) => ({
        one: invariant('not one', (view) => view.process('node').context.tags !== 'left right'),
        other: invariant(
          'not the other',
          (view) => view.process('node').context.tags !== 'right left',
        ),
      }),
    });
    for (let seed = 1; seed <= 10; seed += 1) {
      const { properties } = walkSync(protocol, { seed, walks: 20, keepGoing: true });
      expect(properties.map(({ trace }) => trace?.steps.length)).toEqual([3, 3]);
    }
  });
});
