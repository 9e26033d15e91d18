import { it } from 'vitest';
import { expectLengths } from '../../../model-tests/support/lengths.ts';
import { pingPong } from '../spec.ts';

it('has witnesses of the expected lengths', () => {
  expectLengths(pingPong, 'small', {
    // Two rounds. Each begins, and has a ping and a pong for each of two pongers.
    canFinish: 2 * (1 + 2 * 2),
    // A message is lost, and sent again after a timeout.
    canFinishDespiteLoss: 2 * (1 + 2 * 2) + 2,
    // The round begins; two timeouts for two tries; a crash.
    canSuspectCrashed: 1 + 2 + 1,
    // The round begins; two pings are delivered; two timeouts.
    canSuspectSlow: 1 + 2 + 2,
  });
});
