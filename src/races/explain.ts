import { playerHtml } from '../report/network/player-page.ts';
import { scheduleChart, scheduleRows } from './diagram.ts';
import type { Decision, Failures } from './schedule.ts';
import type { SearchExtent } from './search.ts';
import type { Task } from './task.ts';

/** What {@link expectEveryInterleaving} has tried. */
export interface InterleavingResult {
  /** The number of schedules. */
  readonly schedules: number;
  /** Whether these were all with up to `preemptionsMax` preemptions and the given failures. */
  readonly isComplete: boolean;
  /** What ended the search. */
  readonly endedBy: 'all schedules' | 'time' | 'schedulesMax';
  /** All of this in a sentence, and what could have hidden a race. */
  readonly text: string;
}

interface Searched {
  readonly randomCount: number;
  readonly seconds: number;
  readonly bounds: Failures & { readonly preemptionsMax: number };
  readonly notes: readonly string[];
}

/** Puts into words how far a search came. */
export function interleavingResult(coverage: SearchExtent, searched: Searched): InterleavingResult {
  const { isComplete, endedBy } = coverage;
  const { randomCount, seconds, notes } = searched;
  const schedules = coverage.schedules + randomCount;
  const text = [
    `Tried ${counted(schedules, 'schedule')} in ${seconds.toFixed(1)} s: ${coverageText(coverage, searched)}.`,
    ...notes,
  ].join('\n');
  return { schedules, isComplete, endedBy, text };
}

function coverageText(coverage: SearchExtent, { randomCount, bounds }: Searched): string {
  const { interruptions, isComplete, isBounded, endedBy } = coverage;
  const failures = failuresText(bounds);
  // With failures, a schedule may have some of each.
  const noun = failures === '' ? 'preemption' : 'preemption or failure';
  if (isComplete && !isBounded) return `all that are possible${failures}`;
  if (isComplete) {
    const random = randomCount > 0 ? `, and ${randomCount} random ones` : '';
    return `all with up to ${counted(bounds.preemptionsMax, 'preemption')}${failures}${random}`;
  }
  const all =
    ['not all', `all without a ${noun}`][interruptions + 1] ??
    `all with up to ${interruptions} ${failures === '' ? (interruptions === 1 ? noun : `${noun}s`) : 'preemptions and failures'}`;
  const why = endedBy === 'time' ? 'the time was over' : 'schedulesMax was reached';
  return `${all}, then ${why}. To try more, give the test more time: it('…', …, 60_000)`;
}

function failuresText({ kills, lostReplies, redeliveries, pauses }: Failures): string {
  const parts = [
    kills > 0 ? counted(kills, 'kill') : '',
    lostReplies > 0 ? (lostReplies === 1 ? '1 lost reply' : `${lostReplies} lost replies`) : '',
    redeliveries > 0 ? (redeliveries === 1 ? '1 redelivery' : `${redeliveries} redeliveries`) : '',
    pauses.length > 0 ? counted(pauses.length, 'pause') : '',
  ].filter((part) => part !== '');
  return parts.length === 0 ? '' : `, with up to ${parts.join(' and ')}`;
}

function counted(count: number, noun: string): string {
  return `${count} ${noun}${count === 1 ? '' : 's'}`;
}

/** The message of a failed test: its own error, what happened, and how to repeat it. */
export function raceText(
  error: unknown,
  choices: readonly Decision[],
  { schedule, ...failures }: Failures & { readonly schedule: readonly number[] },
  shareText: (name: string, page: () => string) => string,
): string {
  const { pauses, ...counts } = failures;
  const options = [
    ...Object.entries(counts).flatMap(([name, count]) => (count > 0 ? [`${name}: ${count}`] : [])),
    ...(pauses.length > 0 ? [`pauses: [${pauses.join(', ')}]`] : []),
    `schedule: [${schedule.join(', ')}]`,
  ];
  const why = error instanceof Error ? error.message : String(error);
  const chart = scheduleChart(choices, pauses);
  const repeat = `{ ${options.join(', ')} }`;
  const { lanes, rows } = scheduleRows(choices, pauses);
  const page = () =>
    playerHtml({
      title: `A race between ${lanes.join(' and ')}`,
      outcome: 'The test fails in this order',
      isBad: true,
      about: why,
      start: 'The tasks start',
      picture: undefined,
      lanes,
      steps: rows.map(({ lane, text, place }) => {
        // The sign of a row says less without its lane.
        const caption = [lane, text.replace(/^\W+ /, '')].filter(Boolean).join(': ');
        return { lane, says: text, caption, details: place === '' ? [] : [place], moments: [] };
      }),
      repeat: `expectEveryInterleaving(test, ${repeat})`,
    });
  return `${why}\n\n${chart}\n\nTo repeat it, pass ${repeat}.\n${shareText(lanes.join('-'), page)}`;
}

/** Said of every search with PGlite. */
export const oneConnection =
  'PGlite has one connection: transactions ran one after another, so races between them that PostgreSQL has were not tried.';

/** Said if a call was made while tasks ran, but by none of them. */
export function outsideCall(label: string): string {
  return `"${label}" and maybe others were called outside of the tasks, for example by a server that they asked, so their order was left to chance. Call that code in a task.`;
}

/** The test is written in a way that can't work. */
export class SetupError extends Error {}

/** The tasks never came to a step. */
export function noSteps(): Error {
  return new SetupError(
    'The tasks made no step, so every schedule was the same.\n  Fix: give them a client that went through wrap(client), or call intercept(client) if they import it.',
  );
}

/** Tasks go on after the end of the test. */
export function notAwaited(tasks: readonly Task[]): Error {
  const names = tasks.map(({ name }) => name).join(', ');
  return new SetupError(
    `The test has ended, but these tasks still run: ${names}.\n  Fix: await what run(…) returns.`,
  );
}

/** Tasks wait for something that the schedule can't give them. */
export function outsideAwait(waits: readonly { name: string; line: string | undefined }[]): Error {
  const where = waits.map(({ name, line }) => (line === undefined ? name : `${name} at ${line}`));
  return new SetupError(
    `No task has gone on for a second. Waiting for something that is no step: ${where.join(', ')}.\n  Fix: pass the client that is called there through wrap(client).`,
  );
}

/** A client with a clock of its own was used with pauses. */
export function serverClock(): Error {
  return new SetupError(
    "With `pauses`, time jumps, but the clock of a real server doesn't follow.\n  Fix: leave out `pauses`, or use a client that follows `Date`, such as PGlite or ioredis-mock.",
  );
}

/** A transaction was begun on a pool. */
export function poolTransaction(): Error {
  return new SetupError(
    'A transaction is begun through a pool, but each query of a pool may use another connection: the transaction and its locks protect nothing.\n  Fix: take one connection for all of its queries: const client = await pool.connect().',
  );
}
