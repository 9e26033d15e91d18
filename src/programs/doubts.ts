import { contextsRead } from '../traces/simulation/property-reads.ts';
import type { LiveRun } from './live-run.ts';
import { LiveView, takeSnapshot } from './live-view.ts';

/** Collects the signs that runs check less than their author thinks. */
export class Doubts {
  readonly #texts = new Set<string>();
  /** The keys that properties read, but that no state has had so far. */
  #missing: { readonly role: string; readonly key: string; readonly text: string }[] | undefined;

  add(text: string): void {
    this.#texts.add(text);
  }

  noteRun(run: LiveRun): void {
    const { programs, live } = run;
    this.#missing = (this.#missing ?? listMissingKeys(run)).filter(
      ({ role, key }) =>
        !programs.some(
          ({ setup, log }) =>
            setup.declaration.role === role &&
            log.some(({ output }) => key in (output.context ?? {})),
        ),
    );
    if (
      live.model.network.order !== 'connections' &&
      programs.some((one) => one.awaitsConnections)
    ) {
      this.add("`connected` was never called: that needs network: { order: 'connections' }.");
    }
  }

  list(): readonly string[] {
    return [...this.#texts, ...new Set(this.#missing?.map(({ text }) => text))];
  }
}

function listMissingKeys(run: LiveRun) {
  const view = new LiveView(takeSnapshot(run));
  const isMissing = (context: object, key: string) => !(key in context) && key !== 'toJSON';
  return Object.entries(run.live.model.properties).flatMap(([name, property]) => {
    try {
      return contextsRead([view, view], property, isMissing).flatMap(({ name: key = '', of }) => {
        const { role, program } = run.findProcess(of!).declaration;
        const text = `${name} reads "${key}", which no state() of ${role} has ever had.`;
        return program === undefined ? [] : { role, key, text };
      });
    } catch {
      // The property isn't meant for this state.
      return [];
    }
  });
}
