/** The steps of a story in which server1 leads term 1, and server2 then wins term 2 without it. */
export const twoLeaders = [
  ...stepsOfElection('server1', 1, 'server2'),
  ...stepsOfElection('server2', 2, 'server3'),
];

/** The steps in which client1 then writes x. The old leader doesn't reply, and the new one does. */
export const clientWrites = [
  'stimulus call(call={"key":"x","value":"client1"}) at client1',
  'timeout patience at client1',
  'deliver request* client1 → server2',
  'deliver appendEntries*client1* server2 → server3',
  'deliver appended* server3 → server2',
  'deliver reply* server2 → client1',
];

function stepsOfElection(candidate: string, term: number, voter: string): readonly string[] {
  return [
    `timeout electionTimeout at ${candidate}`,
    `deliver requestVote(term=${term}* ${candidate} → ${voter}`,
    `deliver vote(term=${term}* ${voter} → ${candidate}`,
  ];
}
