/**
 * Every amount of work at which the schedule starts, prefers or ends a search. One unit of work takes about a
 * microsecond (see `workOf`), so 1_000_000 is about a second. Work is counted and never timed, so a busy computer makes
 * the same choices.
 */

/** The limits on work, by the search or the variant that they apply to. */
export const workLimits = {
  /** A turn of one search. With shorter turns, the searches would push each other out of the processor's caches. */
  turn: 100_000,
  /** From here on, a search counts as long: a user would rather have a weaker answer than wait much more. */
  long: 15_000_000,
  /** An infinite model that is already refuted is searched for errors in its charts only this long. */
  errorsAfterViolation: 5_000_000,

  plain: {
    /** The plain search runs alone for this long. Most models end sooner, and never pay for another search. */
    alone: 1_000_000,
    /** It stays alone if it is expected to end within this work, because helpers would need longer to overtake. */
    aloneUntilEnd: 3_000_000,
    /** Replaces `alone` if the caller wants the counts of the plain search, which then has to finish anyway. */
    aloneIfWanted: 4_000_000,
    /** Replaces `aloneUntilEnd` for the same caller. */
    aloneUntilEndIfWanted: 40_000_000,
    /** To reach an error that another search has met. That only shortens the error's trace. */
    towardError: 5_000_000,
    /** To replace a counterexample by a shortest one. The verdict is known by then. */
    towardShorterTrace: 7_500_000,
    /** To finish a decided model with clocks. That only makes the counts exact. */
    forCounts: 2_000_000,
    /** Replaces `forCounts` in a test, which shows no counts. */
    forCountsInTest: 300_000,
  },

  provers: {
    /** A new prover leads for this long, which is enough to show how fast it finds states. */
    trial: 200_000,
    /** Covering goes before a bound for this long if only messages grow, because it may still give a proof. */
    beforeBound: 30_000_000,
    /** A prover without a trend, such as the symbolic search, counts as likely to end until its variant has had this work. */
    hopeful: 30_000_000,
  },

  /** For aging and for the search up to the default horizon. Zones or budgets can still decide if these give up. */
  clocks: {
    /** Aging goes before zones for one turn, in which a tiny model finishes. */
    agingBeforeZones: 100_000,
    /** Aging goes before the default horizon, because its result covers all time. */
    agingBeforeHorizon: 1_500_000,
    /** A horizon ends most growth, so the search up to it gets this work before growth counts against it. */
    horizonBeforeGrowth: 1_500_000,
    /** A variant that has little hope of a result gives up after this work. */
    unlikely: 3_000_000,
    /** A variant that may well come to a result gives up after this work, unless it is half done. */
    likely: 30_000_000,
  },

  /** Zones lead for this long. The harder a model is for the searches in ticks, the longer zones lead. */
  zones: {
    /** Zones can't prove the finite model, and only look for a run between its ticks. */
    withoutProof: 300_000,
    /** The model is infinite or reads the clock, so zones may give a stronger result than any other search. */
    usual: 3_000_000,
    /** The model has waits of so many ticks that a search in ticks has little hope. */
    longWaits: 8_000_000,
    /** Zones have their end in sight, follow a hint at a violation, or are the only search that can run. */
    promising: 20_000_000,
  },

  /** For all further grids of one direction together. They only widen a pass, so they are kept short. */
  grids: {
    'longer grid': 1_200_000,
    'finer grid': 2_000_000,
    'older grid': 1_500_000,
    /** The first finer grid gets at least this work if the code is known to tell half ticks apart, since a bug is likely. */
    hintedMin: 3_000_000,
    /** It gets more if whole ticks took long, but no more than this. */
    hintedMax: 30_000_000,
  },

  /** For all checks with chosen budgets together. */
  budgets: {
    /** Until some budgets pass. Without them, the result would be weaker or unknown. */
    untilPass: 10_000_000,
    /** While longer runs are known to take transitions that no run within the budgets takes. */
    whileIncomplete: 5_000_000,
    /** To raise budgets that pass already, which only widens the scope. */
    afterPass: 2_000_000,
    /** For one set of sources with a budget of 1. If that is too little, a budget of 2 is out of reach. */
    trial: 3_000_000,
    /** For the short runs under a much higher budget. They can only find bugs. */
    shortRuns: 2_000_000,
    /** A turn ends at each multiple of this work, so that the last budget doesn't depend on the turns of other searches. */
    milestone: 50_000,
  },

  /** For raising the bound of `cheapest`. The lower its completed bound is, the more a higher one is worth. */
  cheapest: {
    /** The bound is far above the lowest one that passes, or another result passes. */
    ample: 500_000,
    /** The bound is high enough to pass. */
    passing: 3_000_000,
    /** The bound is too low to pass. */
    tooLow: 5_000_000,
    /** The next bound would pass. */
    nearlyPassing: 20_000_000,
  },

  climb: {
    /** The climb starts once the check has done this work, so that a small model does without it. */
    start: 600_000,
    /** Replaces `start` if other searches wait to hear whether the model is infinite. */
    urgentStart: 100_000,
    /** An urgent climb has a full share for this long, which shows most growth. */
    firstLook: 150_000,
    /** After this work, a rising number for which the code has no constant counts as unbounded. */
    forCeiling: 1_000_000,
  },

  walks: {
    /** Random runs look for bugs once the check has done this work. Until then, a shortest trace may be near. */
    start: 2_000_000,
    /** Replaces `start` for a single process whose plain search has to finish anyway. Its steps are costly to repeat. */
    lateStart: 150_000_000,
    /** Beyond a bound or budgets that are high. Few bugs are left there. */
    beyondHighBound: 500_000,
    /** Beyond a low bound, where many bugs in the order of events lie. */
    beyondLowBound: 3_000_000,
    /** Beyond a default horizon that ends before the longest wait. Unless budgets pass, no other search looks there. */
    beyondHorizon: 2_000_000,
  },
} as const;

/** A bound or a budget that was expected to fit into a limit may take this many times the limit, so that its work isn't lost. */
export const overrunFactor = 1.3;
