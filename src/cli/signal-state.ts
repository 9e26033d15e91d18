/** The numbers that the main thread shares with the thread that waits for signals, by index. */
export const signalFields = {
  /** One of {@link signalStages}. */
  stage: 0,
  /** How often the main thread has shown that it is responsive. */
  heartbeats: 1,
  /**
   * 1 once the thread has used the inspector: only then is it worth the time to wait for its end.
   */
  hasInspected: 2,
} as const;

/** The stages of a command that a signal can end early. */
export const signalStages = { running: 0, aborted: 1, over: 2 } as const;
