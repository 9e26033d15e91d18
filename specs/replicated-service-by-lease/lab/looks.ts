import type { LooksOf, SentencesOf } from '#faultline';
import { numberLook } from '../../consensus/lab/looks.ts';
import { candidateLook, leaseSentences, storeLook } from '../../leader-lease/lab/looks.ts';
import { replicaLook, replicaSentences } from '../../replicated-service/lab/looks.ts';
import type { roles } from '../spec.ts';

/** Whatever belongs to the same lease has the same hue. */
export const looks: LooksOf<typeof roles> = {
  store: storeLook,
  candidate: (candidate) => ({
    ...candidateLook(candidate),
    ...numberLook('lease', candidate.context.epoch),
    ...(candidate.hasTag('leading') && { state: 'holding the lease', fill: 'padlock' }),
  }),
  replica: (replica, _, run) => replicaLook(replica, run, 'lease'),
};

/** How the steps read. */
export const sentences: SentencesOf<typeof roles> = {
  ...leaseSentences,
  replica: replicaSentences,
};
