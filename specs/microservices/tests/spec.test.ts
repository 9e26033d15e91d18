import { describe, it } from 'vitest';
import { expectLengths } from '../../../model-tests/support/lengths.ts';
import { microservices } from '../spec.ts';

describe('Microservices with a lock and a saga', () => {
  it('has witnesses of the expected lengths', () => {
    expectLengths(microservices, 'tiny', {
      // Job, acquire, granted, claim, claimed; append, appended, exec, ok; the last append; the
      // lock expires.
      canFinish: 5 + 4 + 1 + 1,
      // Job, acquire, granted, claim, claimed, append, appended by one worker; expiry; all steps of
      // the other worker.
      canTakeOver: 7 + 1 + 5 + 4 + 1,
      // The same, but the other worker gives up: timeout, append, appended, comp, compOk, append;
      // no ok.
      canUndoForAnother: 7 + 1 + 5 + 3 + 6,
      // The same, until its exec is delivered; then the exec of the first worker.
      canBeRefused: 7 + 1 + 5 + 3 + 1,
    });
  });
});
