/** The decision of a process; `null` before there is one. */
export type Decision = 'commit' | 'abort' | null;

/** The vote of a participant; `null` before it has voted. */
export type Vote = 'yes' | 'no' | null;
