import { signal, type Signal } from '@preact/signals';
import { isFault } from '../../engine/system/action.ts';
import { judgedOnCycle, obligationsOf } from '../session/violations.ts';
import { judgementWords, watchedValue } from '../session/wording.ts';
import type { OpenProtocol } from '../state/lab.ts';
import { storeValue, storedValue } from '../state/page.ts';
import { isToJudge } from './lesson.ts';
import { branchOf, tipOf } from '../../traces/simulation/run.ts';
import { valueRanges, type Step, type Truth } from '../../traces/simulation/step.ts';

/** Consecutive steps with the same value, as a bar on the timeline. */
export interface TrackBar {
  /** The first and last step, counted from 0. */
  readonly from: number;
  readonly to: number;
  readonly text: string;
  readonly tone: 'good' | 'bad' | 'quiet' | 'plain' | 'open';
  /** The text for screen readers. */
  readonly says: string;
}

/** A row of bars on the timeline. */
export interface Track {
  readonly key: string;
  readonly label: string;
  readonly bars: readonly TrackBar[];
}

/**
 * The rows below the steps of the timeline: violated properties, unmet obligations, and whatever the reader has
 * pinned.
 */
export function tracksOf(shown: OpenProtocol): readonly Track[] {
  const branch = branchOf(shown.session);
  const truths = tipOf(shown.session).truths;
  return [
    ...Object.keys(shown.model.properties).flatMap((name, index) => [
      ...(obligationTrack(shown, name, branch) ?? []),
      ...truthTrack(name, truths[index] ?? []),
    ]),
    ...[...watched.value].map((path) => watchTrack(path, branch)),
  ];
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
    if (branch.length === 1 && !pinned.value.has(name)) return undefined;
    const end = branch.length - 1;
    const isSpared = start !== undefined && judgedOnCycle(branch, start, name)?.kind === 'unfair';
    const bars = obligations.map(({ from, to, isNeverMet }): TrackBar => {
      const asked = `asked at step ${from}`;
      const action = branch[to ?? -1]?.taken?.action;
      if (to !== undefined && action !== undefined && isFault(action)) {
        // A failure answers nothing: the property only allows for it.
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
      if (isToJudge.value) return { ...bar, text: 'never', tone: 'open', says };
      return isSpared
        ? { ...bar, text: 'unfair', tone: 'open', says: `${says}, which fairness forbids` }
        : { ...bar, text: '✗ never', tone: 'bad', says };
    });
    return [{ key: `asks ${name}`, label: name, bars }];
  } catch {
    return undefined;
  }
}

function truthTrack(name: string, runs: Truth): readonly Track[] {
  const isWanted =
    pinned.value.has(name) ||
    runs.some(({ value }) => value?.is === false && value.property.kind !== 'reachable');
  const isJudged = runs.some(({ value }) => value !== undefined && value.is !== 'not judged');
  if (!isWanted || !isJudged) return [];
  const bars = runs.map(({ from, to, value }): TrackBar => {
    const { sign, tone, words } = judgementWords(value);
    return { from, to, text: sign, tone, says: words };
  });
  return [{ key: `truth ${name}`, label: name, bars }];
}

function watchTrack(path: string, branch: readonly Step[]): Track {
  const texts = branch.map((node) => watchedValue(node.state, path, node.derived));
  const bars = valueRanges(texts, (one, other) => one === other).map(
    ({ from, to, value }): TrackBar => {
      const text = value ?? '–';
      return { from, to, text, tone: 'plain', says: text };
    },
  );
  return { key: `value ${path}`, label: path, bars };
}

/** The properties that the reader has pinned to the timeline. */
export const pinned = signal<ReadonlySet<string>>(new Set());
/** The values that the reader has pinned to the timeline, as `process field`. */
export const watched = signal<ReadonlySet<string>>(new Set());
/** Whether the timeline shows more than its steps. This is off on small screens by default. */
export const tracksAreOn = signal(
  (storedValue('tracks') ?? (innerWidth < 700 ? 'off' : 'on')) === 'on',
);

/** Pins something to the timeline, or removes it. */
export function togglePinned(set: Signal<ReadonlySet<string>>, name: string): void {
  const isIn = set.value.has(name);
  set.value = new Set(isIn ? [...set.value].filter((one) => one !== name) : [...set.value, name]);
  if (!isIn) showTracks(true);
}

/** Shows or hides the rows below the steps. */
export function showTracks(areOn: boolean): void {
  tracksAreOn.value = areOn;
  storeValue('tracks', areOn ? 'on' : 'off');
}
