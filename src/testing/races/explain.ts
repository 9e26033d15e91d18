import { playerHtml } from '../../report/pictures/network/player-page.ts';
import { counted } from '../../report/text-layout.ts';
import { diagramOf, diagramText } from './diagram.ts';
import type { Failures } from './choices.ts';
import type { InterleavingResult } from './public-types.ts';
import { callSiteText } from './call-sites.ts';
import { notRepeatable, type SearchNote } from './notes.ts';
import { HangError, type ScheduleEvent } from './schedule.ts';

/** How much a search has covered. */
export interface SearchExtent {
  readonly schedules: number;
  /** How many of the schedules were random. */
  readonly randomCount: number;
  /**
   * How many runs with overlapping requests were taken and wanted. Undefined if the test uses no
   * sockets.
   */
  readonly freeRuns: { readonly count: number; readonly wanted: number } | undefined;
  /**
   * Tells the user how to give the search more time. It completes the sentence "To try more, …".
   */
  readonly timeFix: string;
  readonly seconds: number;
  readonly endedBy: InterleavingResult['endedBy'];
  readonly preemptionsMax: number;
  readonly failures: Failures;
  readonly notes: readonly SearchNote[];
}

/** Builds the result of a search that found no failure, with a summary of what it covered. */
export function interleavingResult(extent: SearchExtent): InterleavingResult {
  const { schedules, seconds, endedBy, notes } = extent;
  const isComplete = endedBy === 'all schedules' && notes.every(({ kind }) => kind === 'remark');
  const verdict = isComplete
    ? `complete, ${boundsText(extent)}`
    : `not complete, ${whyText(extent)}`;
  const tried = `${counted(schedules, 'schedule')}${freeRunsText(extent)}`;
  const last = `Tried ${tried} in ${seconds.toFixed(1)} s: ${verdict}.`;
  const text = [...notes.map((note) => note.text), last].join('\n');
  return { schedules, isComplete, endedBy, text };
}

function freeRunsText({ freeRuns }: SearchExtent): string {
  if (freeRuns === undefined || freeRuns.wanted === 0) return '';
  const { count, wanted } = freeRuns;
  return ` and ${count < wanted ? `${count} of ` : ''}${counted(wanted, 'free run')}`;
}

function boundsText({ preemptionsMax, failures, randomCount, notes }: SearchExtent): string {
  const { kills, lostReplies, redeliveries, pauses } = failures;
  const bounds = [
    counted(preemptionsMax, 'preemption'),
    kills > 0 ? counted(kills, 'kill') : '',
    lostReplies > 0 ? counted(lostReplies, 'lost reply', 'lost replies') : '',
    redeliveries > 0 ? counted(redeliveries, 'redelivery', 'redeliveries') : '',
    pauses.length > 0 ? counted(pauses.length, 'pause') : '',
  ].filter((part) => part !== '');
  const random = randomCount > 0 ? `, and ${counted(randomCount, 'random one')}` : '';
  const scopes = notes.flatMap(({ scope }) => (scope === undefined ? [] : `, ${scope}`));
  return `all with up to ${bounds.join(' and ')}${random}${scopes.join('')}`;
}

function whyText({ endedBy, randomCount, notes, timeFix }: SearchExtent): string {
  const random = randomCount > 0 ? ` (${randomCount} of them were random)` : '';
  const ends = {
    time: [`time ran out${random}`],
    schedulesMax: [`schedulesMax was reached${random}`],
    'all schedules': [],
  };
  const gaps = notes.flatMap(({ kind, why }) => (kind === 'remark' ? [] : why));
  const reasons = `because ${[...ends[endedBy], ...gaps].join(', and ')}`;
  if (endedBy !== 'time') return reasons;
  // If the same choices lead to different steps, more time won't make the search complete.
  const isEndless = notes.includes(notRepeatable);
  return `${reasons}. ${isEndless ? 'Seed its random delays, and reset its data' : `To try more, ${timeFix}`}`;
}

/** A schedule in which the test has failed. */
export interface Race {
  readonly error: unknown;
  readonly events: readonly ScheduleEvent[];
  readonly failures: Failures;
  readonly notes: readonly SearchNote[];
  /**
   * The value of the option `schedule` that repeats the failure. Undefined if the test passed when
   * the schedule was repeated.
   */
  readonly schedule: readonly number[] | 'free run' | undefined;
}

/** The message of a failed test: its own error, what happened, and how to repeat it. */
export function raceText(
  { error, events, failures, notes, schedule }: Race,
  shareText: (name: string, page: () => string) => string,
): string {
  const why = errorText(error);
  if (events.length === 0) return why;
  const diagram = diagramOf(events);
  const { lanes, rows } = diagram;
  // Show the notes on unscheduled operations, because the diagram doesn't have those operations.
  const gaps = notes.flatMap(({ kind, text, caption }) =>
    kind === 'remark' ? (caption ?? []) : text,
  );
  const drawn = [why, ...(rows.length === 0 ? [] : [diagramText(diagram)]), ...gaps].join('\n\n');
  if (schedule === undefined) {
    return `${drawn}\n\nThe test passed when this schedule was repeated, so something outside of the schedule matters: data or a cache from an earlier schedule, random numbers, or the real time.`;
  }
  if (schedule === 'free run') {
    return `${drawn}\n\nThis happened in a free run, in which requests overlap, as in a bare Promise.all. The diagram shows the order in which they were sent and answered; the order inside a server is unknown. No \`schedule\` repeats it: run the test again.`;
  }
  const { pauses, ...counts } = failures;
  const options = [
    ...Object.entries(counts).flatMap(([name, count]) => (count > 0 ? [`${name}: ${count}`] : [])),
    ...(pauses.length > 0 ? [`pauses: [${pauses.join(', ')}]`] : []),
    `schedule: [${schedule.join(', ')}]`,
  ];
  const repeat = `{ ${options.join(', ')} }`;
  const page = () =>
    playerHtml({
      title: `A race between ${lanes.join(' and ')}`,
      outcome: 'The test fails in this order',
      isBad: true,
      about: why,
      start: 'The tasks start',
      lanes,
      steps: rows.map(({ lane, text, result, server, place }) => {
        const says = result === '' ? text : `${text} → ${result}`;
        // In a caption, replace the row's leading symbol with the name of its task.
        const caption = [lane, says.replace(/^\W+ /, '')].filter(Boolean).join(': ');
        return { lane, says, caption, details: [server, place].filter((part) => part !== '') };
      }),
      repeat: `expectEveryInterleaving(test, ${repeat})`,
    });
  return `${drawn}\n\nTo repeat it, pass ${repeat}.\n${shareText(lanes.join('-'), page)}`;
}

function errorText(error: unknown): string {
  if (!(error instanceof HangError)) return error instanceof Error ? error.message : String(error);
  const places = error.tasks.flatMap(({ name, place }) => {
    const line = callSiteText(place);
    return line === '' ? [] : `${name} at ${line}`;
  });
  return places.length === 0
    ? error.message
    : `${error.message}\nThey wait here: ${places.join(', ')}.`;
}
