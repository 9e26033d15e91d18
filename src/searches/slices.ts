/**
 * Options to observe, pause and stop a long search. The search works in short slices, and uses
 * these between them.
 */
export interface SliceOptions<Progress> {
  /** Called regularly with the progress of the search. */
  readonly onProgress?: ((progress: Progress) => void) | undefined;
  /**
   * An AbortSignal that stops the search. The result then contains what has been established so
   * far.
   */
  readonly signal?:
    | {
        /** Whether the search must stop. */
        readonly aborted: boolean;
      }
    | undefined;
  /**
   * Returns whether it is time to call `pause`. The search asks often, also within a slice. By
   * default, slices have a fixed size.
   */
  readonly isPauseDue?: (() => boolean) | undefined;
  /** Called and awaited regularly, to let other tasks run: `() => setImmediate()`. */
  readonly pause?: (() => Promise<void>) | undefined;
}

/**
 * Reports the progress of a search and lets other tasks run. Returns false if the caller has
 * aborted the search.
 */
export async function betweenSlices<Progress>(
  progress: Progress,
  { onProgress, signal, pause }: SliceOptions<Progress>,
): Promise<boolean> {
  onProgress?.(progress);
  await pause?.();
  return signal?.aborted !== true;
}
