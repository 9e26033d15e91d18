import type { ViewOf } from '#faultline';
import type { roles } from '../spec.ts';

const electServer1 = [
  'timeout electionTimeout at server1',
  'deliver requestVote* server1 → server2',
  'deliver vote*voteGranted=true) server2 → server1',
];

/** Steps that the lab offers as one click. */
export const situations = {
  'Elect server1': electServer1,
  'Isolate the leader': (view: ViewOf<typeof roles>) => {
    const leader = view.all('server').find((one) => one.matches('leader'));
    const id = leader?.id ?? 'server1';
    const isolate = [`partition ${id} |*`, `partition *| ${id}`];
    return leader === undefined ? [...electServer1, isolate] : [isolate];
  },
  'Split the vote': ['timeout electionTimeout at server1', 'timeout electionTimeout at server2'],
  'Delay a vote until the next term': [
    'timeout electionTimeout at server1',
    'deliver requestVote* server1 → server2',
    'timeout electionTimeout at server1',
  ],
};
