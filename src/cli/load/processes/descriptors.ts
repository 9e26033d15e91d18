/**
 * The descriptor on which a child process reports to its parent. Each line is JSON: the bytes of
 * its memory, or a blocked attempt.
 */
export const reportsFd = 4;

/**
 * The descriptor on which a guarded command asks its parent to write the command's files. See
 * `command-files.ts`.
 */
export const commandFilesFd = 5;
