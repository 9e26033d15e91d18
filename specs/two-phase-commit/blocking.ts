/** Whether the coordinator is down, and all participants have voted yes and are blocked. */
export function areLeftWaiting(
  view: { inFlight(type: 'prepare' | 'commit' | 'abort'): readonly unknown[] },
  coordinator: { readonly alive: boolean },
  participants: readonly { hasTag(tag: 'uncertain'): boolean }[],
): boolean {
  return (
    !coordinator.alive &&
    participants.every((participant) => participant.hasTag('uncertain')) &&
    (['prepare', 'commit', 'abort'] as const).every((type) => view.inFlight(type).length === 0)
  );
}

/** Whether every process is up again after a crash. */
export const hasRecovered = (view: {
  readonly faults: { readonly crashes: number };
  readonly processes: readonly { readonly alive: boolean }[];
}) => view.faults.crashes > 0 && view.processes.every((one) => one.alive);
