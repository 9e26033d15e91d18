import {
  LogFollower,
  LogMerger,
  modelForLogs,
  modelOf,
  type ModelChoices,
  type Protocol,
  type Unexplained,
} from '#faultline';
import { everySpec } from '../../support/every-spec.ts';
import { inAnyOrder, randomLog } from './random-log.ts';

/** Two crashes, after which a process may also have lost its durable data. */
const faults = { crash: { max: 2, amnesia: 1 } };

/** Each spec, with crashes if its processes can restart. */
export const specsWithCrashes = everySpec.map((protocol) => {
  const { crash } = modelOf(protocol, { size: 'tiny' }).faults;
  const choices = { size: 'tiny', ...(crash?.restart === true && { faults }) } as const;
  return [protocol.id, protocol, choices] as const;
});

/** What is wrong with a log. */
export interface Alarm {
  readonly seed: number;
  readonly unexplained?: Unexplained;
  readonly violated?: readonly string[];
}

/**
 * Merges logs of random runs in random orders, and returns the alarms that the log in its own order
 * doesn't give.
 */
export function falseAlarms(
  protocol: Protocol,
  choices: ModelChoices,
  seeds: number,
): readonly Alarm[] {
  const model = modelForLogs(protocol, choices);
  return Array.from({ length: seeds }, (_, index) => index + 1).flatMap(
    (seed): readonly Alarm[] => {
      const events = randomLog(modelOf(protocol, choices), seed, 30);
      const inOrder = new LogFollower(model);
      const known = events.flatMap((event) => {
        inOrder.take(event);
        return inOrder.violations();
      });
      const follower = new LogFollower(model);
      const found: string[] = [];
      const note = () => found.push(...follower.violations());
      const merger = new LogMerger(follower, note, { isUnordered: true });
      for (const event of inAnyOrder(events, 77 * seed)) {
        const unexplained = merger.take(event);
        if (unexplained !== undefined) return [{ seed, unexplained }];
      }
      const unexplained = merger.end();
      if (unexplained !== undefined) return [{ seed, unexplained }];
      const violated = found.filter((name) => !known.includes(name));
      return violated.length > 0 ? [{ seed, violated }] : [];
    },
  );
}
