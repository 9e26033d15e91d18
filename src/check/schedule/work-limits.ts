/**
 * The amounts of work at which the schedule starts, prefers or ends a search. A search's own
 * algorithm keeps its inner limits beside its code, such as those of the climb in
 * `searches/climb/`.
 *
 * One unit of work takes about a microsecond (see `workOf`), so 1_000_000 is about a second. Work
 * is counted and never timed, so a busy computer makes the same choices.
 */

/** The limits on work, by the search or the variant that they apply to. */
export const workLimits = {
  /**
   * A search hands over to the next one after this much work. With shorter turns, the searches
   * would push each other's data out of the processor's caches.
   */
  turn: 100_000,
  /**
   * A search or a check that has done this much work counts as long. Several policies then settle
   * for a weaker answer, such as a trace that isn't the shortest, because a user would rather have
   * that than wait much longer.
   */
  long: 15_000_000,
  /**
   * If all properties of an infinite model are decided and one is violated, the check ends once it
   * has done this much work. Until then it looks for errors in the charts, which it could otherwise
   * do forever.
   */
  errorsAfterViolation: 5_000_000,

  plain: {
    /**
     * No helper joins the plain search for being slow until that search has done this much work.
     * Most models end sooner, and so never pay for another search.
     */
    alone: 1_000_000,
    /**
     * No helper joins the plain search for being slow if that search is expected to need less than
     * this work in total, because a helper would need longer to overtake it.
     */
    aloneUntilEnd: 3_000_000,
    /**
     * If the caller wants the plain search's number of states, no helper joins that search for
     * being slow until it has done this much work. It has to finish anyway, so helpers would mostly
     * delay it.
     */
    aloneIfWanted: 4_000_000,
    /**
     * If the caller wants the plain search's number of states, other searches join it for being
     * slow only if it is expected to need at least this much work. Early estimates are too high, so
     * the estimate is first scaled by (work so far / this limit).
     */
    aloneUntilEndIfWanted: 40_000_000,
    /**
     * After another search has met an error in the spec, the plain search goes on if it is expected
     * to reach the error's depth within this total work. The limit is low, because the only gain is
     * a shorter trace to the error.
     */
    towardError: 5_000_000,
    /**
     * After another search has found a counterexample, the plain search goes on if it is expected
     * to find a shortest one within this total work. The limit is low, because the verdict is
     * already known.
     */
    towardShorterTrace: 7_500_000,
    /**
     * After other searches have decided a model that reads the clock, the plain search goes on
     * until it has done this much work. The limit is low, because finishing only makes the reported
     * number of states exact.
     */
    forCounts: 2_000_000,
    /**
     * In a test, the plain search of a model that reads the clock ends at this much work once zones
     * have proved the model. Finishing would only make the number of states exact, and a test
     * doesn't show that number.
     */
    forCountsInTest: 300_000,
  },

  provers: {
    /**
     * A helper that has just started gets nearly all turns until it has done this much work, which
     * is enough to show how fast it finds states.
     */
    trial: 200_000,
    /**
     * If only the messages in flight keep growing, Faultline settles for budgets or a bound once
     * the variant has had this much work. Until then, the covering or the reduced search may still
     * give a proof.
     */
    beforeBound: 30_000_000,
    /**
     * A prover that can't estimate its remaining states, such as the symbolic search, is assumed to
     * finish until its variant has had this much work. After that, random walks get a larger share.
     */
    hopeful: 30_000_000,
  },

  /**
   * The limits for a model that reads the clock: for aging, and for the search up to a horizon that
   * Faultline has chosen. If these searches give up, zones or budgets can still decide the model.
   */
  clocks: {
    /**
     * The zone search starts once the aging search, which covers all time in whole ticks, has done
     * this much work. That is one turn, enough for the aging search to finish a tiny model.
     */
    agingBeforeZones: 100_000,
    /**
     * The search that stops the clock at a time limit (the horizon) waits until the aging search
     * has done this much work, because the aging search covers all time.
     */
    agingBeforeHorizon: 1_500_000,
    /**
     * A value that keeps growing is ignored for the search up to the horizon, until that search has
     * done this much work. A horizon ends most growth, so the search may well finish.
     */
    horizonBeforeGrowth: 1_500_000,
    /**
     * Aging, or the search up to the horizon, gives up after this much work if it has little hope
     * of a result, as when a timeout has far too many ticks. A search that is half done goes on.
     */
    unlikely: 3_000_000,
    /**
     * The search for all time (aging) gives up after this much work even if it may still finish, so
     * that the check ends. The search up to a time limit (the horizon) has this limit in two cases:
     * it only counts states that no option has asked for, or it may finish in spite of growing
     * messages or a long delay. A search that is half done goes on.
     */
    likely: 30_000_000,
  },

  /**
   * The zone search gets nearly all turns until it has done one of these amounts of work, and then
   * runs in the background. The harder a model is for the searches in ticks, the higher the amount.
   */
  zones: {
    /**
     * The zone search gets nearly all turns for this much work if it can't give a proof, and a
     * search in ticks has visited all states. The limit is low, because zones then only look for a
     * run between two ticks.
     */
    withoutProof: 300_000,
    /**
     * The zone search gets nearly all turns for this much work if the model seems infinite or reads
     * the clock, because zones may then give a stronger result than any other search.
     */
    usual: 3_000_000,
    /**
     * The zone search gets nearly all turns for this much work if the model has a delay of so many
     * ticks that a search in ticks has little hope.
     */
    longWaits: 8_000_000,
    /**
     * The zone search gets nearly all turns for this much work if it is about to end, follows a
     * hint at a violation, or is the only search that can run. Stopping it early would then lose
     * the likeliest result.
     */
    promising: 20_000_000,
  },

  /**
   * The limits for the searches with shorter ticks or more time (further grids). All searches of
   * one kind, such as those with ever shorter ticks, share one limit. They usually only widen the
   * scope of a pass, so they are kept short.
   */
  grids: {
    'longer grid': 1_200_000,
    'finer grid': 2_000_000,
    'older grid': 1_500_000,
    /**
     * If a step is known to give another result half a tick later, the first grid with a shorter
     * tick gets at least this much work, because a bug between two ticks is then likely.
     */
    hintedMin: 3_000_000,
    /**
     * If a step is known to give another result half a tick later, the first grid with a shorter
     * tick gets more work the longer the search in whole ticks took. It gives up at this much work,
     * so that the check ends.
     */
    hintedMax: 30_000_000,
  },

  /** The limits for the checks with budgets that Faultline chooses if a model keeps growing. */
  budgets: {
    /**
     * The checks with budgets get this much work together to decide all properties with a budget
     * above 1. The limit is high, because many bugs need two jobs that overlap.
     */
    untilCovered: 10_000_000,
    /**
     * If other searches have taken a transition that no run within the budgets takes, the budgets
     * are raised as long as all their checks together are expected to stay below this work. A
     * higher budget may then show a bug.
     */
    whileIncomplete: 5_000_000,
    /**
     * Once some budgets have decided all properties, these are raised as long as all their checks
     * together are expected to stay below this work. The limit is low, because higher budgets
     * usually only widen the scope.
     */
    usual: 2_000_000,
    /**
     * A check that gives some stimuli and timers a budget of 1 is dropped after this much work, and
     * another set is tried. If a budget of 1 takes longer, a budget of 2 is out of reach.
     */
    trial: 3_000_000,
    /**
     * The extra check of a timed model's short runs, under a much higher budget, ends after this
     * much work. The limit is low, because that check only looks for bugs.
     */
    shortRuns: 2_000_000,
    /**
     * The checks with budgets end their turn whenever their work passes a multiple of this amount.
     * So the highest budget that they complete doesn't depend on the turns of other searches.
     */
    milestone: 50_000,
  },

  /**
   * The search `cheapest` stops raising its bound on timeouts and stimuli at one of these amounts
   * of its own work.
   */
  cheapest: {
    /**
     * The limit for the search `cheapest` if its bound is high already, or if other searches have
     * found bounds within which a timed model passes. More work would add little.
     */
    ample: 500_000,
    /**
     * The limit for the search `cheapest` in a timed model for which no other search has found a
     * passing bound. Each tick counts toward its bound, so it rarely gets deep.
     */
    timed: 3_000_000,
    /**
     * The limit for the search `cheapest` in all other cases. It is the highest, because each
     * further timeout or stimulus in a run may show a bug.
     */
    usual: 5_000_000,
  },

  climb: {
    /**
     * The climb, which raises numbers in random runs, usually starts once the whole check has done
     * this much work. A small model is decided before then.
     */
    start: 600_000,
    /**
     * The climb starts early, once the whole check has done this much work, if the model reads the
     * clock or a value has begun to rise in a large model. Other searches then wait to hear whether
     * the model is infinite.
     */
    urgentStart: 100_000,
    /**
     * If other searches wait to hear whether a rising value keeps growing, the climb gets a full
     * share of the turns until it has done this much work. That is enough to show most growth.
     */
    firstLook: 150_000,
    /**
     * A value that seems to keep growing, such as a count of jobs, may still have a maximum. A
     * caller that wants the exact number of states waits for this much of the climb's work to find
     * that out, and longer while the value rises fast. After that, the model counts as infinite.
     */
    forCeiling: 1_000_000,
  },

  walks: {
    /**
     * Once the whole check has done this much work, random walks may start, and the climb hands
     * over its counterexamples. Until then, the plain search may be about to find a shortest one.
     */
    start: 2_000_000,
    /**
     * If the model has a single process and its plain search has to finish anyway, random walks
     * only start once the whole check has done this much work. They would repeat that process's
     * costly steps.
     */
    lateStart: 150_000_000,
    /**
     * Random walks get this much work to look beyond budgets, before the check ends.
     * That is little work, because few bugs need runs that long.
     */
    beyondBudgets: 500_000,
    /**
     * Random walks get this much work to look beyond a bound on runs before the check ends, because
     * many bugs in the order of events lie just beyond such a bound.
     */
    beyondBound: 3_000_000,
    /**
     * If the model's longest delay outlasts the horizon that Faultline has chosen, random walks get
     * this much work to look beyond that horizon.
     */
    beyondHorizon: 2_000_000,
  },
} as const;

/**
 * A search with a bound or a budget that was expected to fit into a limit on work may take this
 * many times that limit, so that it isn't stopped just before its end.
 */
export const overrunFactor = 1.3;
