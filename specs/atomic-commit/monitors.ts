import { monitor, observer } from '#faultline';
import { requireShape, shape } from '#faultline/internal';
import type { ProcessId, Received } from '#faultline';
import { fieldChecker } from '../helpers/observations.ts';

type Voted = Received<{ readonly type: 'voted'; readonly vote: 'yes' | 'no' }>;
type Decided = Received<{ readonly type: 'decided'; readonly decision: 'commit' | 'abort' }>;

/**
 * The safety properties of atomic commit, for one transaction of any implementation. Its processes
 * observe:
 *
 * - `{ type: 'voted', vote: 'yes' | 'no' }`, at the participant, before it sends the vote. Its
 *   first vote counts.
 * - `{ type: 'decided', decision: 'commit' | 'abort' }`, at any process.
 *
 * A missing or invalid field is an error. BT is Babaoglu & Toueg 1993; BHG is Bernstein, Hadzilacos
 * & Goodman 1987.
 *
 * @param options - `participants` is the number of processes that vote, at least 1.
 * @throws FaultlineError `FL108` for an invalid option.
 */
export function commitMonitors(options: { readonly participants: number }) {
  requireShape(
    'commitMonitors() is called',
    options,
    shape.record({ participants: shape.whole(1) }),
  );
  return {
    agreement: monitor(
      'no two processes decide differently, and no decision changes',
      decisions(),
      {
        harm: 'both commit and abort are decided',
        source: 'BT AC1, AC4; BHG AC1, AC2',
      },
    ),
    commitValidity: monitor(
      'a process commits only if every participant has voted yes',
      votes(options.participants),
      {
        harm: 'a commit lacks a yes vote',
        source: 'BT AC2; BHG AC3',
      },
    ),
  };
}

const checkVoted = fieldChecker({ vote: shape.oneOf('yes', 'no') });
const checkDecided = fieldChecker({ decision: shape.oneOf('commit', 'abort') });

const decisions = () =>
  observer<{ readonly outcome: Decided['decision'] | null }>(
    { outcome: null },
    {
      decided: ({ outcome }, observation: Decided) => {
        checkDecided(observation);
        const { decision } = observation;
        return (outcome ?? decision) === decision && { outcome: decision };
      },
    },
  );

const votes = (participants: number) =>
  observer<{ readonly voted: Readonly<Record<ProcessId, Voted['vote']>> }>(
    { voted: {} },
    {
      voted: ({ voted }, observation: Voted) => {
        checkVoted(observation);
        const { from, vote } = observation;
        // Only the first vote counts. A participant that has committed and forgotten may refuse a
        // duplicate request.
        return Object.hasOwn(voted, from) ? {} : { voted: { ...voted, [from]: vote } };
      },
      decided: ({ voted }, observation: Decided) => {
        checkDecided(observation);
        const cast = Object.values(voted);
        const isUnanimous = cast.length >= participants && !cast.includes('no');
        return (observation.decision === 'abort' || isUnanimous) && {};
      },
    },
  );
