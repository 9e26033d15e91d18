/** What Vite's `import Worker from './file?worker'` gives to a user's code: a worker that never answers. */
// oxlint-disable-next-line no-restricted-exports -- Vite's module has a default export.
export default class IdleWorker extends EventTarget {
  postMessage(): void {
    // Nothing runs that could receive it.
  }

  terminate(): void {
    // Nothing runs that could be stopped.
  }
}
