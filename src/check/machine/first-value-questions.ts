import type { MachineQuestion } from './finding.ts';

type Context = Readonly<Record<string, unknown>>;

/**
 * Finds out in which states a field of the context still has its initial value, to suggest a
 * property that rules this out.
 */
export class FirstValueQuestions {
  #first: Context | undefined;
  /**
   * The leaf states in which the machine starts. They are skipped, because initial values are
   * expected there.
   */
  #start: readonly string[] | undefined;
  /**
   * For each state and field of the context, whether the field has had its initial value there, and
   * whether it has had another.
   */
  readonly #seen = new Map<string, MachineQuestion & { first: boolean; other: boolean }>();

  add(leaves: readonly string[], context: Context): void {
    this.#first ??= context;
    this.#start ??= leaves;
    const others = leaves.filter((leaf) => !this.#start!.includes(leaf));
    for (const [part, value] of Object.entries(this.#first)) {
      const isAskable = value === null || ['string', 'number', 'boolean'].includes(typeof value);
      if (!isAskable) continue;
      for (const state of others) {
        const key = JSON.stringify([state, part]);
        const question = { state, part, value: value as MachineQuestion['value'] };
        const known = this.#seen.get(key) ?? { ...question, first: false, other: false };
        this.#seen.set(key, known);
        if (context[part] === value) known.first = true;
        else known.other = true;
      }
    }
  }

  /**
   * The most promising pair of a state and a field, to suggest as a property: a state in which a
   * field that starts as null is sometimes set and sometimes still null. Otherwise, the last state
   * in which a field has changed.
   */
  best(): MachineQuestion | undefined {
    const changed = [...this.#seen.values()].filter(({ other }) => other);
    const best = changed.find(({ first, value }) => first && value === null) ?? changed.at(-1);
    return best && { state: best.state, part: best.part, value: best.value };
  }
}
