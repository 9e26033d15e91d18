import { declaredOf, notAskedIn, type Model } from '../protocol/model.ts';
import type { ProcessId } from '../protocol/role.ts';
import { counted, onOneLine } from '../report/text-layout.ts';
import { isCheckedInLogs } from '../traces/logs/explain-event.ts';
import type { LoggedEvent } from '../traces/logs/logged-event.ts';
import { exitCodes, type ExitCode } from './exit.ts';

/** What the events of a log have covered, for the last lines of `run` and `validate`. */
export class LogTally {
  readonly #model: Model;
  readonly #counts = new Map<LoggedEvent['kind'], number>();
  /** The processes that have logged any event besides starts and crashes. */
  readonly #active = new Set<ProcessId>();
  /** The properties that were violated as the spec expects. */
  readonly #expected = new Set<string>();
  readonly #declared: Readonly<Partial<Record<string, unknown>>>;

  constructor(model: Model) {
    this.#model = model;
    this.#declared = declaredOf(model);
  }

  /** Counts an event. */
  add({ kind, process }: LoggedEvent): void {
    this.#counts.set(kind, this.count(kind) + 1);
    if (kind !== 'started' && kind !== 'crashed') this.#active.add(process);
  }

  /** How many events of a kind there were. */
  count(kind: LoggedEvent['kind']): number {
    return this.#counts.get(kind) ?? 0;
  }

  /** Notes the violations that the spec expects, and returns the others. */
  unexpected(violated: readonly string[]): readonly string[] {
    for (const name of violated) if (this.#declared[name] !== undefined) this.#expected.add(name);
    return violated.filter((name) => this.#declared[name] === undefined);
  }

  /**
   * The end of a result in which every event is explained and nothing unexpected is violated.
   *
   * @param explained - The sentence that says that the events are explained.
   */
  ending(explained: string): { readonly lines: readonly string[]; readonly code: ExitCode } {
    const { properties, processes, protocol } = this.#model;
    const names = Object.keys(properties);
    if (this.#active.size === 0) {
      return {
        lines: ['Nothing was checked: no process has taken a step after its start.'],
        code: names.length === 0 ? exitCodes.holds : exitCodes.unknown,
      };
    }
    const skipped = names.filter((name) => !isCheckedInLogs(properties[name]!));
    const keptCount = names.length - skipped.length - this.#expected.size;
    const idle = processes.map(({ id }) => id).filter((id) => !this.#active.has(id));
    const hasNone = names.length === skipped.length;
    const isUnknown =
      hasNone &&
      notAskedIn(this.#model).some((name) => isCheckedInLogs(protocol.properties[name]!));
    const none = isUnknown
      ? 'Unknown: no invariant of the protocol could be checked.'
      : 'The protocol has no invariant to check.';
    const lines = [
      `✓ ${explained}`,
      ...(keptCount === 0 ? [] : [`✓ No state violates ${counted(keptCount, 'safety property')}.`]),
      ...(hasNone ? [none] : []),
      ...titledList('Violated, as the spec expects', [...this.#expected]),
      ...titledList('No step was seen of', idle),
      ...titledList('Not checked, because only invariants are', skipped),
    ];
    return { lines, code: isUnknown ? exitCodes.unknown : exitCodes.holds };
  }
}

/** A line with a title and names, or no line if there are no names. */
export function titledList(title: string, names: readonly string[]): readonly string[] {
  return names.length === 0 ? [] : [onOneLine(`${title}: ${names.join(', ')}.`)];
}
