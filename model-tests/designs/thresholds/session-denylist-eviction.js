// Signed session tokens are valid for 15 minutes. A gateway keeps the signed-out ones in a capped
// denylist.
//
// Bug: a full list evicts its oldest entry even if that token hasn't expired, so the token works
// again.
// Fix: remember the latest expiry among the evicted tokens, and refuse every token that expires no
// later. (Some other users then have to sign in again.) Run (limit = size of the list = 50): within
// 15 minutes, 51 users sign in and sign out, and the gateway handles the 51 revocations, the last
// of which evicts token 1. The sign-out of token 1 is confirmed. A tab that was left open sends a
// request with token 1, and the gateway serves it. About 3 * limit + 6 steps.
import { boolean, defineProtocol, integer, role } from 'faultline';
import { assign, emit, setup } from 'xstate';

const TOKEN_LIFETIME = 15 * 60_000;

const withStatus = (sessions, id, status) =>
  sessions.map((session) => (session.token.id === id ? { ...session, status } : session));

const sessionOf = (sessions, id) => sessions.find((session) => session.token.id === id);

const app = setup({}).createMachine({
  context: { sessions: [], nextId: 1 },
  on: {
    signIn: {
      actions: assign(({ context }) => {
        const now = Date.now();
        const session = {
          token: { id: context.nextId, expiresAt: now + TOKEN_LIFETIME },
          status: 'active',
        };
        return {
          sessions: [...context.sessions.filter(({ token }) => token.expiresAt > now), session],
          nextId: context.nextId + 1,
        };
      }),
    },
    signOut: {
      actions: [
        emit(({ context, event }) => ({
          type: 'revoke',
          to: 'gateway',
          token: sessionOf(context.sessions, event.session).token,
        })),
        assign({
          sessions: ({ context, event }) =>
            withStatus(context.sessions, event.session, 'signingOut'),
        }),
      ],
    },
    revoked: {
      actions: assign({
        sessions: ({ context, event }) => withStatus(context.sessions, event.session, 'signedOut'),
      }),
    },
    browse: {
      actions: emit(({ context, event }) => {
        const { token, status } = sessionOf(context.sessions, event.session);
        // `afterSignOut` is only for the property. The gateway doesn't decide by it.
        return { type: 'request', to: 'gateway', token, afterSignOut: status === 'signedOut' };
      }),
    },
  },
});

const gateway = setup({}).createMachine({
  context: ({ input }) => ({
    fixed: input.fixed,
    limit: input.limit,
    denied: [],
    refuseUpTo: null,
    servedAfterSignOut: false,
  }),
  on: {
    revoke: {
      actions: [
        assign(({ context, event }) => {
          const now = Date.now();
          const denied = [...context.denied, event.token].filter((token) => token.expiresAt > now);
          if (denied.length <= context.limit) return { denied };
          const [evicted, ...kept] = denied;
          const raises =
            context.fixed &&
            (context.refuseUpTo === null || evicted.expiresAt > context.refuseUpTo);
          return { denied: kept, refuseUpTo: raises ? evicted.expiresAt : context.refuseUpTo };
        }),
        emit(({ event }) => ({ type: 'revoked', to: 'app', session: event.token.id })),
      ],
    },
    request: {
      guard: ({ context, event }) =>
        event.token.expiresAt > Date.now() &&
        (context.refuseUpTo === null || event.token.expiresAt > context.refuseUpTo) &&
        !context.denied.some((token) => token.id === event.token.id),
      actions: assign({
        servedAfterSignOut: ({ context, event }) =>
          context.servedAfterSignOut || event.afterSignOut,
      }),
    },
  },
});

export const sessionDenylistEviction = defineProtocol({
  id: 'session-denylist-eviction',
  parameters: {
    fixed: boolean({ default: false }),
    limit: integer({ min: 2, max: 1000, default: 50 }),
  },
  roles: ({ fixed, limit }) => ({
    app: role(app, {
      stimuli: ({ context }) => [
        { type: 'signIn' },
        ...context.sessions
          .filter(({ status }) => status === 'active')
          .map(({ token }) => ({ type: 'signOut', session: token.id })),
        ...context.sessions.map(({ token }) => ({ type: 'browse', session: token.id })),
      ],
    }),
    gateway: role(gateway, { input: { fixed, limit } }),
  }),
  time: { timeouts: 'timed', tick: 1000, delayMax: 2 },
  budgets: ({ fixed }) => (fixed ? { app: { signIn: 2, browse: 2 } } : undefined),
  properties: ({ invariant }) => ({
    signOutIsFinal: invariant(
      'no request that is sent after a confirmed sign-out is served',
      (view) => {
        return !view.process('gateway').context.servedAfterSignOut;
      },
    ),
  }),
});
