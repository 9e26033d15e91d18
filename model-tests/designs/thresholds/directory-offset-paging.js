// A provisioning job lists a directory page by page, and deactivates every account that it didn't
// see.
//
// Bug: it pages by offset. If a user on an earlier page is removed during the listing, all later
// users move up by one. One of them is on no page, and is deactivated although still employed.
// Fix: page by key ("ids after the last one that I saw"). Run (limit = page size = 100): hire 101
// users. A first sync imports them (5 steps). The second sync reads users 1..100. User 1 is
// offboarded. The page at offset 100 is now empty, so user 101 is deactivated. About limit + 12
// steps.
import { boolean, defineProtocol, integer, role, send } from 'faultline';
import { assign, emit, setup } from 'xstate';

const SYNC_INTERVAL = 40 * 60_000;

const directory = setup({}).createMachine({
  context: { users: [], nextId: 1 },
  on: {
    hire: {
      actions: assign(({ context }) => ({
        users: [...context.users, context.nextId],
        nextId: context.nextId + 1,
      })),
    },
    offboard: {
      actions: assign({
        users: ({ context, event }) => context.users.filter((id) => id !== event.user),
      }),
    },
    list: {
      actions: emit(({ context, event }) => {
        const rest =
          event.afterId === null
            ? context.users.slice(event.offset)
            : context.users.filter((id) => id > event.afterId);
        return {
          type: 'page',
          to: 'provisioner',
          users: rest.slice(0, event.size),
          hasMore: rest.length > event.size,
        };
      }),
    },
  },
});

const provisioner = setup({}).createMachine({
  context: ({ input }) => ({
    fixed: input.fixed,
    limit: input.limit,
    accounts: [],
    seen: [],
    deactivated: [],
  }),
  initial: 'idle',
  states: {
    idle: { after: { [SYNC_INTERVAL]: 'listing' } },
    listing: {
      entry: send('directory', ({ context }) => ({
        type: 'list',
        size: context.limit,
        offset: context.fixed ? 0 : context.seen.length,
        afterId:
          context.fixed && context.seen.length > 0 ? context.seen[context.seen.length - 1] : null,
      })),
      on: {
        page: [
          {
            guard: ({ event }) => event.hasMore,
            target: 'listing',
            reenter: true,
            actions: assign({ seen: ({ context, event }) => [...context.seen, ...event.users] }),
          },
          {
            target: 'idle',
            actions: assign(({ context, event }) => {
              const listed = [...context.seen, ...event.users];
              return {
                accounts: listed,
                seen: [],
                deactivated: context.accounts.filter((id) => !listed.includes(id)),
              };
            }),
          },
        ],
      },
    },
  },
});

export const directoryOffsetPaging = defineProtocol({
  id: 'directory-offset-paging',
  parameters: {
    fixed: boolean({ default: false }),
    limit: integer({ min: 2, max: 1000, default: 100 }),
  },
  roles: ({ fixed, limit }) => ({
    directory: role(directory, {
      stimuli: ({ context }) => [
        { type: 'hire' },
        ...context.users.map((user) => ({ type: 'offboard', user })),
      ],
    }),
    provisioner: role(provisioner, { input: { fixed, limit } }),
  }),
  budgets: ({ fixed }) => (fixed ? { directory: { hire: 3 } } : undefined),
  properties: ({ invariant }) => ({
    onlyLeaversDeactivated: invariant(
      'no user who is still in the directory is deactivated',
      (view) => {
        const { users } = view.process('directory').context;
        return view.process('provisioner').context.deactivated.every((id) => !users.includes(id));
      },
    ),
  }),
});
