/**
 * The data that an operation uses. The search tries conflicts first, so a wrong guess only delays a
 * finding.
 */
export interface Access {
  /** A table, a key, a collection or a path. */
  readonly target: string;
  /**
   * Values, such as ids, that select rows of the target. Empty if the operation may touch any row.
   */
  readonly rows?: readonly string[];
  readonly isRead: boolean;
}

/** The access of an operation whose data is unknown. It conflicts with every other access. */
export const anyData: Access = { target: '*', isRead: false };
