/** The indices of the fields in the array that the main thread shares with the watchdog thread. */
export const watchdogFields = {
  /** Changes whenever a step begins or ends. */
  heartbeats: 0,
  /** Set to 1 to tell the watchdog thread to exit. */
  isOver: 1,
  /** The number of steps that have begun and not ended. */
  openSteps: 2,
} as const;

/**
 * How long a step may compute before the watchdog terminates it. Twice this time fits into the
 * default timeout of a test.
 */
export const stepMaxMs = 2000;

/**
 * The name of the global function that the watchdog calls in the paused main thread. The function
 * returns whether to terminate the running code.
 */
export const stallHandler = 'faultline$$stalled';
