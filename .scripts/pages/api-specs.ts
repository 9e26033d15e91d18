/**
 * A bundled protocol, as `faultline/typedoc` shows it. The others are imported in the same way.
 *
 * @module faultline/specs/two-phase-commit
 */

export { twoPhaseCommit } from '../../specs/two-phase-commit/spec.ts';
