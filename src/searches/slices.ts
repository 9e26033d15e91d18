/** What the caller of a long search can do between its slices. */
export interface SliceOptions<Progress> {
  /** Called regularly with the progress. */
  readonly onProgress?: ((progress: Progress) => void) | undefined;
  /** An AbortSignal that stops the search. The result then contains what has been established so far. */
  readonly signal?:
    | {
        /** Whether the search must stop. */
        readonly aborted: boolean;
      }
    | undefined;
  /** Asked often, also within a slice: whether it is time to call `pause`. By default, slices have a fixed size. */
  readonly isPauseDue?: (() => boolean) | undefined;
  /** Called and awaited regularly, to let other tasks run: `() => setImmediate()`. */
  readonly pause?: (() => Promise<void>) | undefined;
}

/** Tells the progress and lets other tasks run. Returns whether the search goes on. */
export async function betweenSlices<Progress>(
  progress: Progress,
  { onProgress, signal, pause }: SliceOptions<Progress>,
): Promise<boolean> {
  onProgress?.(progress);
  await pause?.();
  return signal?.aborted !== true;
}
