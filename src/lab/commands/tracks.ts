import { signal } from '@preact/signals';
import { isFault } from '../../engine/system/action.ts';
import { judgedOnCycle, obligationsOf } from '../session/violations.ts';
import { judgementWords, watchedValue } from '../session/wording.ts';
import type { OpenProtocol } from '../state/lab.ts';
import { branchOf, tipOf } from '../../traces/simulation/run.ts';
import { valueRanges, type Step, type Truth } from '../../traces/simulation/step.ts';

/** Consecutive steps with the same value, as a bar. */
export interface TrackBar {
  /** The first and last step, counted from 0. */
  readonly from: number;
  readonly to: number;
  readonly text: string;
  readonly tone: 'good' | 'bad' | 'quiet' | 'plain' | 'open';
  /** The text for screen readers. */
  readonly says: string;
}

/** A row of bars along the steps of a branch. */
export interface Track {
  readonly key: string;
  readonly bars: readonly TrackBar[];
}

/**
 * The rows of bars to draw for each property, by name: the steps during which it waits for
 * something, and its results if they change along the branch.
 */
export function propertyTracks(shown: OpenProtocol): ReadonlyMap<string, readonly Track[]> {
  const branch = branchOf(shown.session);
  const truths = tipOf(shown.session).truths;
  return new Map(
    Object.keys(shown.model.properties).map((name, index) => [
      name,
      [...(obligationTrack(shown, name, branch) ?? []), ...truthTrack(name, truths[index] ?? [])],
    ]),
  );
}

function obligationTrack(
  { model, session }: OpenProtocol,
  name: string,
  branch: readonly Step[],
): readonly Track[] | undefined {
  const property = model.protocol.properties[name];
  if (property === undefined) return undefined;
  try {
    const start = session.cycles.get(session.tip)?.start;
    const obligations = obligationsOf(property, branch, start);
    if (obligations === undefined || obligations.length === 0) return undefined;
    // In the initial state, every obligation is still open.
    if (branch.length === 1) return undefined;
    const end = branch.length - 1;
    const isSpared = start !== undefined && judgedOnCycle(branch, start, name)?.kind === 'unfair';
    const bars = obligations.map(({ from, to, isNeverMet }): TrackBar => {
      const asked = `asked at step ${from}`;
      const action = branch[to ?? -1]?.taken?.action;
      if (to !== undefined && action !== undefined && isFault(action)) {
        // A failure doesn't fulfill the obligation. The property only excuses it.
        const says = `${asked}, no longer required after the failure in step ${to}`;
        return { from, to, text: 'excused', tone: 'quiet', says };
      }
      if (to !== undefined) {
        return {
          from,
          to,
          text: '✓ answered',
          tone: 'good',
          says: `${asked}, answered at step ${to}`,
        };
      }
      const bar = { from, to: end };
      if (!isNeverMet) {
        return { ...bar, text: '… open', tone: 'open', says: `${asked}, not answered yet` };
      }
      const says = `${asked}, never answered`;
      return isSpared
        ? { ...bar, text: 'unfair', tone: 'open', says: `${says}, which fairness forbids` }
        : { ...bar, text: '✗ never', tone: 'bad', says };
    });
    return [{ key: `asks ${name}`, bars }];
  } catch {
    return undefined;
  }
}

function truthTrack(name: string, runs: Truth): readonly Track[] {
  if (runs.filter(({ value }) => value?.is !== 'no step').length < 2) return [];
  const bars = runs.map(({ from, to, value }): TrackBar => {
    const { sign, tone, text: says } = judgementWords(value);
    return { from, to, text: sign, tone, says };
  });
  return [{ key: `truth ${name}`, bars }];
}

/**
 * The row of bars that shows how a value changes along a branch. `path` names a process and a
 * field, such as `server1 term`.
 */
export function watchTrack(path: string, branch: readonly Step[]): Track {
  const texts = branch.map((node) => watchedValue(node.state, path, node.derived));
  const bars = valueRanges(texts, (one, other) => one === other).map(
    ({ from, to, value }): TrackBar => {
      const text = value ?? '–';
      return { from, to, text, tone: 'plain', says: text };
    },
  );
  return { key: `value ${path}`, bars };
}

/** The values that the reader watches along the branch, as `process field`. */
export const watched = signal<ReadonlySet<string>>(new Set());

/** Starts or stops watching a value. */
export function toggleWatched(path: string): void {
  const paths = new Set(watched.value);
  if (!paths.delete(path)) paths.add(path);
  watched.value = paths;
}
