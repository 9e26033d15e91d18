/**
 * The schedule: which searches run, in which order, and for how long. It decides how soon an
 * answer comes, but can't make a pass wrong: that always has a proof, or the user's own bounds. `conditions.ts` defines each phrase in the table,
 * and `shares.ts` divides the work. The tables in `docs/how-it-works/12-choosing-searches.md` are
 * generated from this file.
 */
import { isCoverable } from '../../engine/system/unbounded-messages.ts';
import type { Model } from '../../protocol/model.ts';
import { hasTrait } from '../../protocol/property-scopes.ts';
import { isLiveness, type Property } from '../../protocol/property.ts';
import type { SearchName } from '../../searches/outcome.ts';
import { isZoneProperty } from '../../searches/zones/scope.ts';

/**
 * All amounts of work at which the schedule starts, prefers or ends a search. A unit of work takes
 * about a microsecond (see `workOf`). Work is counted and never timed, so a busy computer makes the
 * same choices.
 */
export const workLimits = {
  /** One turn. With shorter turns, searches would push each other's data out of the caches. */
  turn: 100_000,
  /** Enough to show how fast a new search finds states. */
  trial: 150_000,
  /** For a search that only looks for bugs beyond a result that the check already has. */
  brief: 500_000,
  /** Most models are decided within this work, and so never pay for a second search. */
  look: 1_000_000,
  /** For widening a bound that the check can already offer. */
  widen: 2_000_000,
  /** For a prover that may well never finish. Three in four proofs by zones take less. */
  attempt: 3_000_000,
  /** For looking beyond the bound on offer, where there is reason to expect a bug. */
  beyond: 5_000_000,
  /** For a shorter trace, or for errors in the charts, once the verdicts are known. */
  shorten: 7_500_000,
  /** For finding the first bound to offer, or a proof that no other search can give. */
  offer: 10_000_000,
  /** For a search that is about to end, or that follows a sign of a violation. */
  promising: 20_000_000,
  /** For the provers of a model that may be infinite, so that its check ends. */
  prove: 30_000_000,
} as const;

/** The phases of a check, in their order, each with the moment at which it ends. */
export const checkPhases = {
  look: 'the facts about the model are known, after about a second',
  prove: 'there is a proof or a violation, or no prover can finish',
  bound: 'each search has had its work',
  shorten: 'the trace is a shortest one, or that would take more than a few seconds',
} as const;

/** The searches, in the order in which they start. If a check ends, they end in reverse order. */
export const searchTable = {
  plain: {
    phase: 'look',
    name: 'plain',
    on: 'primary',
    proves: 'all states',
    stateCost: 1,
    needs: [],
    unless: ['the code reads the clock'],
    shortensIf: 'a shorter trace is near',
  },
  aging: {
    phase: 'look',
    name: 'plain',
    on: 'aging',
    proves: 'all states',
    stateCost: 1,
    needs: ['the code reads the clock'],
    trial: { usually: 'turn' },
    shortensIf: 'a shorter trace is near',
  },
  horizon: {
    phase: 'look',
    name: 'plain',
    on: 'primary',
    proves: 'all states',
    stateCost: 1,
    needs: ['the code reads the clock', 'aging is slow or has given up'],
    unless: ['all time is covered'],
  },
  climb: {
    phase: 'look',
    name: 'climb',
    on: 'endless',
    proves: 'nothing',
    needs: [
      [
        'a prover is slow, a number rises or the code reads the clock',
        'only a bound can be offered',
      ],
    ],
  },

  rounds: {
    phase: 'prove',
    name: 'rounds',
    on: 'primary',
    proves: 'within a bound',
    decides: (property) => hasTrait(property, 'isAssertion'),
    stores: 'rounds',
    needs: [
      ['the plain search is slow', 'the states are infinite', 'you set `roundsMax`'],
      'untimed processes of your own send messages',
    ],
    unless: ['you set `statesMax`', 'ignored messages are errors'],
    trial: { usually: 'trial' },
  },
  zones: {
    phase: 'prove',
    name: 'zones',
    on: 'zones',
    proves: 'all states',
    decides: isZoneProperty,
    needsNoTick: true,
    needs: [
      [
        'the code reads the clock',
        'a counter keeps rising',
        'a delay has many ticks',
        'a result in ticks may miss runs between ticks or beyond your horizon',
        'zones have decided the model with a lower budget',
      ],
    ],
    unless: [
      'it is a single machine',
      'your bounds may cut off runs',
      'ticks have covered all runs',
    ],
    trial: {
      cases: [
        ['all states in ticks are visited, and zones can prove nothing', 'brief'],
        ['a delay fits no tick', 'promising'],
        ['a delay has far too many ticks', 'offer'],
        ['a search in ticks may finish', 'trial'],
        ['a search within your `roundsMax` may finish', 'trial'],
      ],
      usually: 'attempt',
    },
    shortensIf: 'the trace has many ticks',
  },
  covering: {
    phase: 'prove',
    name: 'covering',
    on: 'ticks',
    proves: 'all states',
    decides: isCoverable,
    stores: 'any number of copies',
    needs: [['the plain search is slow', 'the states are infinite'], 'processes send messages'],
    unless: ['data keeps growing'],
    until: ['a finite model has exceeded `statesMax`'],
    trial: { usually: 'trial' },
  },
  symbolic: {
    phase: 'prove',
    name: 'symbolic',
    on: 'primary',
    proves: 'all states',
    stores: 'sets of states',
    leavesOut: (property, { budgets }) => budgets !== undefined && isLiveness(property),
    needs: ['the plain search is slow', 'there are several processes'],
    unless: [
      'data keeps growing',
      'messages pile up',
      'you set `statesMax`',
      'only liveness within budgets is left',
    ],
    trial: { usually: 'trial' },
  },
  reduced: {
    phase: 'prove',
    name: 'reduced',
    on: 'primary',
    proves: 'all states',
    // Inferring which messages are obsolete takes several rounds.
    stateCost: 2,
    dropsObsolete: true,
    givesUpHindrances: true,
    needs: [
      ['the plain search is slow', 'the states are infinite'],
      'processes send messages',
      'obsolete messages hold nothing up',
    ],
    unless: ['data keeps growing', 'ignored messages are errors'],
    until: ['no message is obsolete'],
    trial: { usually: 'trial' },
  },
  symmetric: {
    phase: 'prove',
    name: 'symmetric',
    on: 'primary',
    proves: 'all states',
    decides: (property) => !isLiveness(property),
    // Each state has its processes sorted.
    stateCost: 7,
    dropsObsolete: true,
    needs: [['the plain search is slow', 'the states are infinite'], 'a role is symmetric'],
    unless: ['data keeps growing', 'ignored messages are errors'],
    trial: { usually: 'trial' },
  },
  bounded: {
    phase: 'prove',
    name: 'bounded',
    on: 'ticks',
    proves: 'within a bound',
    decides: (property) => !isCoverable(property),
    stores: 'any number of copies',
    dropsObsolete: true,
    needs: ['messages that matter pile up', 'only deadlocks and liveness are left'],
    unless: ['ignored messages are errors', 'one message can block another'],
  },
  walks: {
    phase: 'prove',
    name: 'walks',
    on: 'primary',
    proves: 'nothing',
    needs: [
      ['the plain search is slow', 'something keeps growing, and no prover in ticks can finish'],
    ],
    work: { cases: [['budgets may be offered', 'brief']], usually: 'attempt' },
  },

  budgets: {
    phase: 'bound',
    name: 'budgets',
    on: 'budgets',
    proves: 'within a bound',
    needsNoTick: true,
    needs: ['something keeps growing, and nothing proves the model without budgets'],
    work: {
      cases: [
        ['some transition is only taken beyond the budgets', 'beyond'],
        ['budgets above 1 are complete', 'widen'],
      ],
      usually: 'offer',
    },
  },
  cheapest: {
    phase: 'bound',
    name: 'cheapest',
    on: 'main',
    proves: 'within a bound',
    dropsObsolete: true,
    needs: ['something keeps growing, and no prover in ticks can finish'],
    work: { cases: [['a wide bound is complete', 'brief']], usually: 'beyond' },
  },
  'finer grid': {
    phase: 'bound',
    name: 'plain',
    on: 'finer grid',
    proves: 'all states',
    stateCost: 1,
    needs: ['all provers have ended, and none has covered every millisecond'],
    work: {
      cases: [
        ['a step has another result half a tick later', 'promising'],
        ['the check is of a mutant or of one budget, or runs in the lab', 'brief'],
      ],
      usually: 'widen',
    },
  },
  'longer grid': {
    phase: 'bound',
    name: 'plain',
    on: 'longer grid',
    proves: 'all states',
    stateCost: 1,
    needs: ['all provers have ended, and none has covered every millisecond'],
    work: {
      cases: [['the check is of a mutant or of one budget, or runs in the lab', 'look']],
      usually: 'widen',
    },
  },
  'older grid': {
    phase: 'bound',
    name: 'plain',
    on: 'older grid',
    proves: 'all states',
    stateCost: 1,
    needs: ['all provers have ended, and none has covered every millisecond'],
    work: {
      cases: [['the check is of a mutant or of one budget, or runs in the lab', 'brief']],
      usually: 'widen',
    },
  },
} as const satisfies Record<string, SearchRow>;

/** The key of a row of {@link searchTable}. */
export type RowId = keyof typeof searchTable;

/** The keys of {@link searchTable}, in its order. */
export const rowIds = Object.keys(searchTable) as readonly RowId[];

/**
 * One search in the schedule. `Phrase` is the type of the conditions: a caller that evaluates them
 * narrows it to the phrases that `conditions.ts` defines.
 */
export interface SearchRow<Phrase extends string = string> {
  /**
   * A search of `look` starts as soon as its conditions hold. The others wait while a search is on
   * trial, and one of `bound` also waits until those above it have had their work.
   */
  readonly phase: Exclude<keyof typeof checkPhases, 'shorten'>;
  /** The name in results. `budgets` is no search of its own: it runs the others within budgets. */
  readonly name: SearchName | 'budgets';
  /** The treatment of time with which the search runs. See `variantsOf`. */
  readonly on: VariantChoice;
  /** What the search has proved if it ends without a counterexample. */
  readonly proves: 'all states' | 'within a bound' | 'nothing';
  /** Which properties the search can decide. By default, all. */
  readonly decides?: (property: Property) => boolean;
  /** The properties that the search doesn't get, because it would then decide none. */
  readonly leavesOut?: (property: Property, model: Model) => boolean;
  /**
   * Whether the search starts again without an open property that hinders it. Every search does so
   * for a property that is decided.
   */
  readonly givesUpHindrances?: true;
  /** What one stored item stands for. By default, a single state. */
  readonly stores?: 'sets of states' | 'any number of copies' | 'rounds';
  /**
   * The cost of a state, relative to the plain search. Only breadth-first searches of all states
   * have one, because only their progress can be compared depth by depth.
   */
  readonly stateCost?: number;
  /**
   * Whether the search drops obsolete messages. Its trace to a deadlock must still deliver them, so
   * that trace may not be the shortest.
   */
  readonly dropsObsolete?: true;
  /** Whether the search can go on after a delay that isn't a multiple of the tick. */
  readonly needsNoTick?: true;

  /** The search starts once all of these hold. Of an inner list, one must hold. */
  readonly needs: readonly (Phrase | readonly Phrase[])[];
  /** The search doesn't start, or ends, if one of these holds. */
  readonly unless?: readonly Phrase[];
  /** The search ends if one of these holds after its trial. */
  readonly until?: readonly Phrase[];
  /** How much work the search gets ahead of all others when it starts. */
  readonly trial?: Allowance<Phrase>;
  /** How much work the check waits for in the phase `bound`. */
  readonly work?: Allowance<Phrase>;
  /** Once the verdicts are known, the search only runs while this holds, or if an option has named it. */
  readonly shortensIf?: Phrase;
}

/** An amount of work: the limit of the first case whose condition holds, or else the usual one. */
export interface Allowance<Phrase extends string = string> {
  readonly cases?: readonly (readonly [Phrase, keyof typeof workLimits])[];
  readonly usually: keyof typeof workLimits;
}

/**
 * The variants on which a row runs. `primary` is the one that the options describe, `main` is the
 * one with aging if there is one, and `ticks` is both. Each other choice is a variant of its own.
 */
export type VariantChoice =
  | 'primary'
  | 'main'
  | 'ticks'
  | 'aging'
  | 'endless'
  | 'zones'
  | 'budgets'
  | 'finer grid'
  | 'longer grid'
  | 'older grid';
