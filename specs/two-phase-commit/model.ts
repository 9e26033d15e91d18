import { boolean, defineProtocol, integer, processIds, role, type ValuesOf } from 'faultline';
import { coordinator, participant } from './chart.ts';
import { liveness, loggedDecisions, safetyOf } from './properties.ts';

/** What you can set, as in `--participants 2`. */
export const parameters = {
  participants: integer({ min: 1, max: 9, default: 3, says: 'how many participants' }),
  crashes: integer({ min: 0, max: 3, default: 1, says: 'how many crashes in total' }),
  cooperative: boolean({ says: 'whether participants ask each other for the decision' }),
  unreliable: boolean({ says: 'whether the network can lose one message and duplicate one' }),
};

/**
 * One coordinator, and the participants. `durable` names the log, and `stimuli` are events from
 * outside.
 */
export const roles = ({ participants, cooperative }: ValuesOf<typeof parameters>) => {
  const ids = processIds('participant', participants);
  return {
    coordinator: role(coordinator, {
      input: { participants: ids },
      durable: ['decision'],
      stimuli: ['begin'],
    }),
    participant: role(participant, {
      count: participants,
      input: ({ id }) => ({
        coordinator: 'coordinator',
        peers: cooperative ? ids.filter((other) => other !== id) : [],
      }),
      durable: ['vote', 'decision'],
      stimuli: ['chooseYes', 'chooseNo'],
      symmetric: true,
    }),
  };
};

/**
 * Two-phase commit as in Bernstein, Hadzilacos & Goodman 1987, §7.4. Timers can fire at any moment.
 */
export const model = defineProtocol({
  id: 'two-phase-commit-model',
  title: 'Two-phase commit',
  parameters,
  roles,
  // A repeated message that is still in flight is not added again, so there are finitely many
  // states.
  network: ({ unreliable }) => ({
    order: 'set',
    ...(unreliable && { loss: { max: 1 }, duplication: { max: 1 } }),
  }),
  faults: ({ crashes }) => ({ crash: { max: crashes, restart: true } }),
  properties: { ...safetyOf(loggedDecisions), ...liveness },
  // Blocking until a restart is the known price of the protocol. A coordinator that can't restart,
  // or that hangs, fails the check.
  expectations: ({ crashes }, { faults }) =>
    crashes > 0 && faults.crash?.restart === true && !faults.pause?.max
      ? { neverBlocks: 'violated' }
      : {},
  limits: ({ cooperative }) => ({
    differs: [
      'the coordinator has no vote, aborts at the first no, and sends its abort to all',
      'it ignores questions until it decides',
      'it logs no start',
      'it logs no end',
      ...(cooperative ? [] : ["participants don't ask each other (--cooperative)"]),
    ],
  }),
});
