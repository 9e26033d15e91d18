const withoutBadge = { badge: undefined };

/** Hides the fencing tokens, in the lessons and stages before they are explained. */
export const noTokens = {
  server: withoutBadge,
  client1: withoutBadge,
  client2: withoutBadge,
  client3: withoutBadge,
  resource: withoutBadge,
};
