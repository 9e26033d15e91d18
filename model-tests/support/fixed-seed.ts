import * as fc from 'fast-check';

// The random cases are the same in every run, so that a failure is caused by the commit under test.
// To try others, use `FAST_CHECK_SEED=$RANDOM npm test`.
fc.configureGlobal({ seed: Number(process.env.FAST_CHECK_SEED ?? 2014) });
