/** The steps of a story in which a client gets the lock. */
export function acquires(client: string): readonly string[] {
  return [
    `stimulus acquire at ${client}`,
    `deliver set* ${client} → server`,
    `deliver ok* server → ${client}`,
  ];
}

/** The steps of a story in which client1 freezes until its key has expired. */
export const expires = ['pause client1', 'tick', 'tick', 'tick', 'timeout ttl at server'];
