import type { Protocol } from '#faultline';
import { model as lamportClocks } from '../../specs/lamport-clocks/model.ts';
import { model as raft } from '../../specs/raft/model.ts';
import { model as redlock } from '../../specs/redlock/model.ts';
import { model as threePhaseCommit } from '../../specs/three-phase-commit/model.ts';
import { model as twoPhaseCommit } from '../../specs/two-phase-commit/model.ts';
import { model as vectorClocks } from '../../specs/vector-clocks/model.ts';

/** The protocol of each `model.ts`, by the name of its spec. */
export const textbookModels: Readonly<Record<string, Protocol>> = {
  'two-phase-commit': twoPhaseCommit,
  'three-phase-commit': threePhaseCommit,
  raft,
  redlock,
  'lamport-clocks': lamportClocks,
  'vector-clocks': vectorClocks,
};
