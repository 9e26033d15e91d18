import { strong, weak } from '#faultline';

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

/**
 * Messages that are sent repeatedly eventually arrive, even if the network loses some. This has to hold for each kind
 * of message separately: participants can ask each other forever, so it is not enough that some message is delivered
 * again and again.
 */
export const deliveries = (
  ['prepare', 'yes', 'no', 'commit', 'abort', 'decisionRequest'] as const
).map((message) => strong({ kind: 'deliver', message }));

/** Besides, timers fire, and participants vote when they are asked. */
export const fair = [...deliveries, weak('timeout'), weak('stimulus')];

/** Whether every process is up again after a crash. */
export const hasRecovered = (view: {
  readonly faults: { readonly crashes: number };
  readonly processes: readonly { readonly alive: boolean }[];
}) => view.faults.crashes > 0 && view.processes.every((one) => one.alive);
