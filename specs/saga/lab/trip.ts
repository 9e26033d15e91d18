/** The two services of a saga as the parts of a trip, for lessons. */
export const trip = {
  service1: { name: 'airline', shape: 'drum', color: 'service1' },
  service2: { name: 'hotel', shape: 'drum', color: 'service2' },
} as const;

/**
 * What a service has sold, as a line of data instead of a badge. A canceled booking is struck out.
 */
export function booking(what: 'flight' | 'room', by: string, entry: string | null | undefined) {
  const lines = {
    executed: { text: what, note: 'booked', color: by },
    compensated: { text: what, note: 'canceled', isLost: true },
    tombstone: { text: what, note: 'canceled', isLost: true },
    failed: { text: `no ${what}` },
  };
  const value = Object.entries(lines).find(([key]) => key === entry)?.[1];
  return { badge: undefined, value: value ?? { text: 'no booking' } };
}
