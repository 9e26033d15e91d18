/** The descriptor on which a child process reports to its parent. Each line is JSON: the bytes of its memory, or a blocked attempt. */
export const reportsFd = 4;
