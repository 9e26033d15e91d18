import { FaultlineError } from '../../base/errors.ts';
import { modelOf, notAskedIn } from '../../protocol/model.ts';
import { ruledOutTexts } from '../../report/text/model-text.ts';
import { counted, onOneLine } from '../../report/text-layout.ts';
import { betweenSlices } from '../../searches/slices.ts';
import { VisitedParts } from '../../traces/logs/coverage-record.ts';
import { LogFollower, type Unexplained } from '../../traces/logs/follow-log.ts';
import {
  modelForLogs,
  type LoggedEvent,
  type OptionalKind,
} from '../../traces/logs/logged-event.ts';
import { LogMerger } from '../../traces/logs/merge-logs.ts';
import { coverageFile } from '../coverage-file.ts';
import { readLogEvents, logFilesAt, overviewOf, type LogOverview } from '../event-logs.ts';
import { LogTally, titledList } from '../log-tally.ts';
import { modelChoices, openSpec } from '../options/model-options.ts';
import { refuse, type CommandRun } from '../options/options.ts';
import { exitCodes, type ExitCode } from '../exit.ts';
import { progressLine, withProgress, type Visible } from '../progress.ts';
import { printText } from '../trace-files.ts';
import type { ValidateInput } from './validate-options.ts';

/** `faultline validate`. */
export const validateCommand: CommandRun<ValidateInput> = async (typed) => {
  const spec = typed.options.spec ?? refuse('spec', true, 'give the spec: --spec raft.');
  const open = await openSpec(typed, spec);
  const { found, given } = open;
  const choices = await modelChoices(open);
  const model = modelForLogs(found.protocol, choices);
  const asked = Object.keys(modelOf(found.protocol, choices).properties);
  const uncounted = notAskedIn(model).filter((name) => asked.includes(name));
  const { files, leftOut } = logFilesAt(given.argument);
  const overview = await overviewOf(files);
  const { series, kinds, processes, cutFiles } = overview;
  if (processes.size === 0) {
    throw new FaultlineError(
      'FL705',
      `The log "${given.argument}" has no events.`,
      'check that each process logs its events, as docs/guide/logs.md shows.',
    );
  }
  const unlogged = optionalKinds.filter((kind) => !kinds.has(kind));
  const coverage = coverageFile(given);
  const silent = model.processes.map(({ id }) => id).filter((id) => !processes.has(id));
  const notes = [...unreadLines(leftOut, overview), ...ruledOutTexts(model)];
  const follow = async (isExact: boolean) => {
    const visited = VisitedParts.ofLog(model);
    const follower = new LogFollower(model, {
      unlogged,
      silent,
      isExact,
      onStep: coverage && ((step) => visited.addLogged(step)),
    });
    const missing = { unlogged, silent, notes, cutFiles, uncounted };
    const line = progressLine(process.stderr, (count: number) => counted(count, 'event'));
    const result = await withProgress(line, (visible) =>
      validated(follower, series, missing, visible),
    );
    follower.end();
    return { ...result, visited };
  };
  // Try the exact charts before the log rules, because the charts also know what a process has sent
  // if a crash has cut off its log.
  const exact = await follow(true);
  const isFinal =
    exact.code === exitCodes.holds ||
    exact.code === exitCodes.interrupted ||
    found.protocol.logs === undefined;
  const { lines, code, visited } = isFinal ? exact : await follow(false);
  const caveat = !isFinal && code === exitCodes.holds ? [passedByRules] : [];
  await printText(`${[...lines, ...caveat].join('\n')}\n`);
  if (code !== exitCodes.interrupted) coverage?.append(visited, 'production', found.spec);
  return code;
};

const passedByRules =
  'The log differs from the charts in ways that the protocol allows. Not checked: whether a process omits a message.';

/** The maximum number of truncated lines whose places are listed. */
const placesMax = 5;

/** What was not read, as sentences. */
function unreadLines(
  leftOut: readonly string[],
  { cutLines, cutFiles, emptyFiles }: LogOverview,
): readonly string[] {
  const more = cutLines.length > placesMax ? ` and ${cutLines.length - placesMax} more` : '';
  const what = cutLines.length === 1 ? 'A line was' : `${counted(cutLines.length, 'line')} were`;
  const places = `${cutLines.slice(0, placesMax).join(', ')}${more}`;
  return [
    ...(leftOut.length === 0 ? [] : [`Not read: ${leftOut.join(', ')}.`]),
    ...(emptyFiles.length === 0 ? [] : [`Without events: ${emptyFiles.join(', ')}.`]),
    ...cutFiles.map((file) => `Only a part of this compressed file could be read: ${file}.`),
    ...(cutLines.length === 0 ? [] : [`${what} cut off, perhaps by a crash: ${places}.`]),
  ];
}

const optionalKinds: readonly OptionalKind[] = [
  'received',
  'sent',
  'timer',
  'stimulus',
  'observed',
];

/** What a log lacks as a whole, such as kinds of events or silent processes. */
interface Missing {
  readonly unlogged: readonly OptionalKind[];
  /** The processes without any event. */
  readonly silent: readonly string[];
  /** What was not read, as sentences. */
  readonly notes: readonly string[];
  /** The compressed files of which only a part could be read. */
  readonly cutFiles: readonly string[];
  /** The properties that need a limit on faults, which a log doesn't have. */
  readonly uncounted: readonly string[];
}

async function validated(
  follower: LogFollower,
  series: readonly (readonly string[])[],
  { unlogged, silent, notes, cutFiles, uncounted }: Missing,
  visible: Visible<number>,
): Promise<{ readonly lines: readonly string[]; readonly code: ExitCode }> {
  const { model } = follower;
  const tally = new LogTally(model);
  const violated = new Map<string, string>();
  let explained = 0;
  const judge = () => {
    for (const name of tally.unexpected(follower.violations())) {
      if (violated.has(name)) continue;
      violated.set(name, `${counted(explained, 'event')}${limitText(follower)}`);
    }
  };
  const violationLines = () =>
    [...violated].map(
      ([name, after]) =>
        `✗ ${model.properties[name]?.says ?? name} (${name}): violated after ${after}.`,
    );
  judge();
  const onTaken = (event: LoggedEvent) => {
    tally.add(event);
    explained += 1;
    judge();
  };
  // The events of one log are in order, but the order between the logs of several machines is
  // uncertain.
  const merger = new LogMerger(follower, onTaken, { isUnordered: series.length > 1 });
  let unexplained: Unexplained | undefined;
  // An event may wait for others, so it need not be the last one that was read.
  const places = new WeakMap<LoggedEvent, string>();
  let last = '';
  for await (const { event, place } of readLogEvents(series)) {
    last = place;
    places.set(event, last);
    unexplained = merger.take(event);
    if (unexplained !== undefined) break;
    if (visible.isPauseDue() && !(await betweenSlices(explained, visible))) {
      const soFar = `Interrupted: the first ${counted(explained, 'event')} can be explained.`;
      return { lines: [...notes, soFar, ...violationLines()], code: exitCodes.interrupted };
    }
  }
  unexplained ??= merger.end();
  const left = unlogged.filter((kind) => kind !== 'observed');
  const lines = [
    ...notes,
    ...(uncounted.length === 0
      ? []
      : [`Not checked, because they need a limit on faults: ${uncounted.join(', ')}.`]),
    ...(left.length === 0
      ? []
      : [`The log has no events of the kind ${left.join(', ')}: missing ones are assumed.`]),
    ...(silent.length === 0
      ? []
      : [`The log has no events of ${silent.join(', ')}: missing ones are assumed.`]),
    ...titledList('Unknown fields are ignored', follower.uncheckedFields.ignored),
    ...titledList('Missing fields are assumed to be right', follower.uncheckedFields.assumed),
  ];
  const whole = notes.length === 0 ? '' : ' that could be read';
  const all = `A behavior of ${onOneLine(model.protocol.title)} explains all ${counted(explained, 'event')}${whole}.`;
  // A message whose sending is in the unread part can't be explained, although the run may be
  // right.
  const mayBeUnread = unexplained === undefined || unexplained.isEarly;
  if (cutFiles.length > 0 && mayBeUnread && violated.size === 0) {
    const unknown = `Unknown: ${counted(explained, 'event')} can be explained, but the rest of the log is missing. Copy the whole file again.`;
    return { lines: [...lines, unknown], code: exitCodes.unknown };
  }
  if (unexplained === undefined && violated.size === 0) {
    const ending = tally.ending(all);
    return { lines: [...lines, ...ending.lines], code: ending.code };
  }
  lines.push(
    ...(unexplained === undefined
      ? [`✓ ${all}`]
      : [
          `✗ ${counted(explained, 'event')} can be explained. The next one can't (${places.get(unexplained.event) ?? last})${limitText(unexplained)}:`,
          `  ${JSON.stringify(unexplained.event)}`,
          `  ${unexplained.why}`,
          ...(unexplained.allowed.length === 0 ? [] : ['  The protocol allows here:']),
          ...unexplained.allowed.map((label) => `    ${label}`),
        ]),
    ...violationLines(),
  );
  return { lines, code: exitCodes.violated };
}

function limitText({ limit }: { readonly limit?: string | undefined }): string {
  return limit === undefined ? '' : `, unless ${limit}`;
}
