/** The options of a test or suite that `.ci/run` leaves to `.ci/run all`. A whole file gets the same tag from a comment. */
export const slow = { tags: ['slow'] };

/** The options of a test that is {@link slow} for some of its inputs. */
export function slowIf(isSlow: boolean): Partial<typeof slow> {
  return isSlow ? slow : {};
}
