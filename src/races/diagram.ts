import { dirname, join, relative } from 'node:path';
import { fileURLToPath } from 'node:url';
import { glyphsFor, onOneLine, padded, widthOf, wrap } from '../report/text-layout.ts';
import { startLabel, type ScheduleAction, type Decision, type Option } from './schedule.ts';
import type { Task } from './task.ts';

/** The width that a chart should have, without its lines of code. */
const columns = 96;
const labelMin = 16;
/** A longer statement is cut off. */
const linesMax = 3;

/** One row of the chart: what happened in which lane, and where the code is that did it. */
interface Row {
  /** Undefined if it concerns all lanes. */
  readonly lane: string | undefined;
  readonly text: string;
  readonly place: string;
}

const glyphs = glyphsFor(true);

/** Lists what happened in a schedule, and the names of its tasks. */
export function scheduleRows(
  choices: readonly Decision[],
  pauses: readonly number[],
): { readonly lanes: readonly string[]; readonly rows: readonly Row[] } {
  const actions = choices.map(({ options, taken }) => (options[taken] as Option).action);
  const tasks = [...new Set(actions.map(taskOf))].sort((one, other) => one.index - other.index);
  const places = new Map<Task, string>();
  const rows = actions.flatMap((action, index): readonly Row[] => {
    const text = textOf(action, actions[index - 1], pauses);
    if (text === undefined) return [];
    const lane = action.kind === 'pause' ? undefined : taskOf(action).name;
    return [{ lane, text, place: placeOf(action, places) }];
  });
  return { lanes: [...new Set(tasks.map(({ name }) => name))], rows };
}

/**
 * Draws what happened in a schedule, with a lane for each task and time running down.
 *
 * A call whose result came at once has one row. Otherwise, another one says when its caller went on.
 */
export function scheduleChart(choices: readonly Decision[], pauses: readonly number[]): string {
  const { lanes, rows: whole } = scheduleRows(choices, pauses);
  const labelMax = Math.max(labelMin, Math.floor(columns / lanes.length) - 4);
  const rows = whole.map(({ text, ...row }) => ({ ...row, lines: linesOf(text, labelMax) }));
  const widths = lanes.map((name) => {
    const own = rows.filter(({ lane }) => lane === name).flatMap(({ lines }) => lines.map(widthOf));
    return 2 + Math.max(widthOf(name), ...own);
  });
  const width = widths.reduce((sum, one) => sum + one, 0);
  const line = (texts: (lane: string) => string) =>
    lanes.map((lane, index) => padded(texts(lane), widths[index] as number)).join('');
  const body = rows.flatMap(({ lane, lines, place }, row) =>
    lines.map((text, part) => {
      const cells =
        lane === undefined
          ? `${text} ${glyphs.everywhere.repeat(Math.max(2, width - widthOf(text) - 3))}`
          : line((other) => (other === lane ? text : glyphs.lane));
      const number = part === 0 ? String(row + 1) : '';
      return `${number.padStart(3)}  ${padded(cells, width)}${part === 0 ? place : ''}`.trimEnd();
    }),
  );
  return [`     ${line((lane) => lane)}`.trimEnd(), ...body].join('\n');
}

/** The lines of a text. Those after the first are indented under it. */
function linesOf(text: string, width: number): readonly string[] {
  const lines = wrap(text, width - 2).map((line, index) => (index === 0 ? line : `  ${line}`));
  if (lines.length <= linesMax) return lines;
  return [...lines.slice(0, linesMax - 1), `${lines[linesMax - 1] ?? ''}${glyphs.cut}`];
}

function taskOf(action: ScheduleAction): Task {
  return action.kind === 'fire' ? action.timer.task : action.call.task;
}

/** Undefined if the action needs no row. */
function textOf(
  action: ScheduleAction,
  before: ScheduleAction | undefined,
  pauses: readonly number[],
): string | undefined {
  const { event, bad, restart, headLeft, everywhere } = glyphs;
  if (action.kind === 'fire') return `${event} ${action.timer.delayMs} ms have passed`;
  const { call, kind } = action;
  const isStart = call.label === startLabel;
  const label = onOneLine(call.label());
  switch (kind) {
    case 'begin':
      if (isStart) return undefined;
      return call.isBlocked ? `${event} waits for a lock: ${label}` : `${event} ${label}`;
    case 'return': {
      const isRightAfter = before?.kind === 'begin' && before.call === call;
      return isStart || isRightAfter ? undefined : `${headLeft} result of ${label}`;
    }
    case 'kill':
      return `${bad} killed`;
    case 'loseReply':
      return `${bad} reply lost: ECONNRESET`;
    case 'redeliver':
      return `${restart} will be delivered twice`;
    case 'pause':
      return `${everywhere}${everywhere} ${(pauses[action.pause] as number) / 1000} s pass`;
  }
}

/** The line of code that did it, or the last one that is known of the task: a query builder hides its caller. */
function placeOf(action: ScheduleAction, places: Map<Task, string>): string {
  if (action.kind !== 'begin' && action.kind !== 'fire') return '';
  const task = taskOf(action);
  const place = callSiteText(action.kind === 'fire' ? action.timer.place : action.call.place);
  if (place === '') {
    const known = places.get(task) ?? callSiteText(task.place);
    return known === '' ? '' : `after ${known}`;
  }
  places.set(task, place);
  return place;
}

/** The first line in the user's own code, as `src/buy.ts:12`. Empty if the stack has none. */
export function callSiteText(place: Error | undefined): string {
  for (const frame of (place?.stack ?? '').split('\n')) {
    const { path, line } = positionIn(frame) ?? {};
    if (path === undefined || isOwn(path) || /[\\/]node_modules[\\/]/.test(path)) continue;
    return `${relative(process.cwd(), path)}:${line}`;
  }
  return '';
}

/** Leaves the lines that a reader of a failed test knows: those of the test and of the tested code. */
export function hideOwnFrames(error: unknown): void {
  if (!(error instanceof Error) || error.stack === undefined) return;
  const frames = error.stack.split('\n');
  error.stack = frames.filter((frame) => !isOwn(positionIn(frame)?.path ?? '')).join('\n');
}

function positionIn(frame: string): { readonly path: string; readonly line: string } | undefined {
  const position = /(?:^at |\()(?:async )?((?:file:|\/|[A-Za-z]:[\\/]).*?):(\d+):\d+\)?$/;
  const [, file, line] = position.exec(frame.trim()) ?? [];
  if (file === undefined || line === undefined) return undefined;
  return { path: file.startsWith('file:') ? fileURLToPath(file) : file, line };
}

const [ownFrame = ''] = new Error().stack?.split('\n').slice(1) ?? [];
/** Where this module is, as source or in a package. */
const ownFolder = dirname(positionIn(ownFrame)?.path ?? '');

function isOwn(path: string): boolean {
  const folder = dirname(path);
  return (
    [ownFolder, join(dirname(ownFolder), 'testing')].includes(folder) && !path.includes('.test.')
  );
}

/** Names a call by what a reader recognizes: the statement of a query, or the method and its arguments. */
export function callLabel(name: string, args: readonly unknown[]): string {
  const [first, second] = args;
  if (Array.isArray(first) && 'raw' in first) return first.join('?');
  const {
    text,
    sql,
    values = second,
  } = (typeof first === 'object' && first !== null ? first : {}) as Readonly<
    Record<'text' | 'sql' | 'values', unknown>
  >;
  const statement = [first, text, sql].find((one) => typeof one === 'string' && /\s/.test(one));
  if (typeof statement === 'string') {
    const given = Array.isArray(values) && values.length > 0 ? values.map(argumentText) : [];
    return `${statement.replace(/\s+/g, ' ').trim()}${given.length > 0 ? ` [${given.join(', ')}]` : ''}`;
  }
  const shown = args.filter((arg) => typeof arg !== 'function').map(argumentText);
  return [name, ...shown].join(' ');
}

function argumentText(arg: unknown): string {
  if (typeof arg === 'string') return arg;
  if (typeof arg === 'object' && arg !== null) {
    try {
      return JSON.stringify(arg) ?? '';
    } catch {
      return '{…}';
    }
  }
  return String(arg);
}
