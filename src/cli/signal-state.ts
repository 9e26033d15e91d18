/** The numbers that the main thread shares with the thread that waits for signals, by index. */
export const signalFields = {
  /** One of {@link signalStages}. */
  stage: 0,
  /** How often the main thread has shown that it is responsive. */
  heartbeats: 1,
  /**
   * 1 once the signal thread has used the inspector. Only then does the main thread wait for that
   * thread to end.
   */
  hasInspected: 2,
} as const;

/** The stages of a command that a signal can end early. */
export const signalStages = { running: 0, aborted: 1, over: 2 } as const;
