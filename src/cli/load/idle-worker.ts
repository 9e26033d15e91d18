/**
 * What Vite's `import Worker from './file?worker'` gives to a user's code: a worker that never
 * answers.
 */
// oxlint-disable-next-line no-restricted-exports -- Vite's module has a default export.
export default class IdleWorker extends EventTarget {
  postMessage(): void {
    // There is no worker that could receive the message.
  }

  terminate(): void {
    // There is no worker to stop.
  }
}
