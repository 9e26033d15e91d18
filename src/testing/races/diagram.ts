import { glyphsFor, onOneLine, padded, widthOf, wrap } from '../../report/text-layout.ts';
import { actingTask, startLabel } from './choices.ts';
import { callSiteText } from './call-sites.ts';
import type { Server } from './connection.ts';
import { splitAtWhere } from './wire/sql.ts';
import { brief } from './wire/wire-protocol.ts';
import type { ScheduleEvent } from './schedule.ts';
import type { Task, TaskOperation } from './task.ts';

/** The target width of a diagram, not counting the source locations on its right. */
const columns = 96;
const labelMin = 16;
/**
 * The most lines for a statement in a diagram. A long statement's WHERE clause gets this many lines
 * of its own.
 */
const linesMax = 3;
/** The most lines of a diagram. A longer diagram is cut in the middle. */
const shownMax = 200;

/** One row of the diagram: what happened in which lane, and where the code is that did it. */
interface Row {
  /** The name of the task. Undefined for a row that spans all tasks, such as a pause. */
  readonly lane: string | undefined;
  readonly text: string;
  readonly result: string;
  /** The name of the server. Empty unless the schedule uses several servers. */
  readonly server: string;
  readonly place: string;
}

const glyphs = glyphsFor(true);

/** What happened in a schedule, and the names of its tasks. */
export interface Diagram {
  readonly lanes: readonly string[];
  readonly rows: readonly Row[];
}

/**
 * Lists what happened in a schedule.
 *
 * An operation has one row if its result came at once. Otherwise a second row shows when its caller
 * received the result.
 */
export function diagramOf(events: readonly ScheduleEvent[]): Diagram {
  const tasks = [...new Set(events.map(taskOf))].sort((one, other) => one.index - other.index);
  const names = nameServers(events);
  const rows = events.flatMap((event, index): readonly Row[] => {
    const text = textOf(event, events[index - 1]);
    if (text === undefined) return [];
    const lane = event.kind === 'pause' ? undefined : taskOf(event).name;
    const server = 'connection' in event ? (names.get(event.connection.server) ?? '') : '';
    const place = event.kind === 'fire' ? event.timer.place : undefined;
    if (event.kind !== 'begin' && event.kind !== 'send') {
      return [{ lane, text, result: '', server, place: callSiteText(place) }];
    }
    const { operation } = event;
    return [
      {
        lane,
        text,
        result: brief(operation.result, 100),
        server,
        place: callSiteText(operation.place),
      },
    ];
  });
  return { lanes: [...new Set(tasks.map(({ name }) => name))], rows };
}

/**
 * Names the servers of a schedule, if it has several: by their kind, and by their address if that
 * is needed.
 */
function nameServers(events: readonly ScheduleEvent[]): ReadonlyMap<Server, string> {
  const connections = events.flatMap((event) => ('connection' in event ? event.connection : []));
  const kinds = [...new Map(connections.map(({ server, protocol }) => [server, protocol.name]))];
  const named = kinds.map(([server, kind]) => {
    const alike = kinds.flatMap(([other, otherKind]) => (otherKind === kind ? other : []));
    const address =
      server.address.replace(/^127\.0\.0\.1:/, ':') || `#${alike.indexOf(server) + 1}`;
    return [server, alike.length === 1 ? kind : `${kind} ${address}`] as const;
  });
  return new Map(named.length > 1 ? named : []);
}

/** Draws a diagram, with a lane for each task. Time flows downward. */
export function diagramText({ lanes, rows: all }: Diagram): string {
  const labelMax = Math.max(labelMin, Math.floor(columns / lanes.length) - 2);
  const rows = all.map((row) => ({ ...row, lines: linesOf(row, labelMax) }));
  const widths = lanes.map((name) => {
    const own = rows.filter(({ lane }) => lane === name).flatMap(({ lines }) => lines.map(widthOf));
    return 2 + Math.max(widthOf(name), ...own);
  });
  const width = widths.reduce((sum, one) => sum + one, 0);
  const line = (texts: (lane: string) => string) =>
    lanes.map((lane, index) => padded(texts(lane), widths[index] as number)).join('');
  const serverWidth = Math.max(...rows.map(({ server }) => (server ? widthOf(server) + 2 : 0)));
  const body = rows.flatMap(({ lane, lines, server, place }, row) =>
    lines.map((text, part) => {
      const cells =
        lane === undefined
          ? `${text} ${glyphs.everywhere.repeat(Math.max(2, width - widthOf(text) - 3))}`
          : line((other) => (other === lane ? text : glyphs.lane));
      const number = part === 0 ? String(row + 1) : '';
      return `${number.padStart(3)}  ${padded(cells, width)}${part === 0 ? padded(server, serverWidth) + place : ''}`.trimEnd();
    }),
  );
  const gap = `     ${glyphs.cut} ${body.length - shownMax} more lines`;
  const shown =
    body.length > shownMax + 1 ? body.toSpliced(shownMax / 2, body.length - shownMax, gap) : body;
  return [`     ${line((lane) => lane)}`.trimEnd(), ...shown].join('\n');
}

/** Wraps a row's text and result to a width. All lines but the first are indented. */
function linesOf({ text, result }: Row, width: number): readonly string[] {
  const cut = (part: string, countMax: number) => {
    const all = wrap(part, width - 2);
    return all.length > countMax
      ? all.slice(0, countMax).with(-1, `${all[countMax - 1] ?? ''}${glyphs.cut}`)
      : [...all];
  };
  const [head, condition] = splitAtWhere(text);
  const isWhole = condition === '' || wrap(text, width - 2).length <= linesMax;
  const lines = isWhole
    ? cut(text, linesMax)
    : [...cut(head, linesMax - 1), ...cut(condition, linesMax)];
  if (result !== '') {
    const joined = `${lines.at(-1) ?? ''} → ${result}`;
    if (widthOf(joined) <= width - 2) lines.splice(-1, 1, joined);
    else lines.push(...wrap(`→ ${onOneLine(result)}`, width - 2));
  }
  return lines.map((line, index) => (index === 0 ? line : `  ${line}`));
}

function taskOf(event: ScheduleEvent): Task {
  return 'task' in event ? event.task : actingTask(event);
}

function remarksOn(event: Extract<ScheduleEvent, { operation: unknown }>): string {
  const waitsFor = event.kind === 'send' ? event.request.wire.waitsFor : 'lock';
  const waits = waitsFor === 'lock' ? 'waits for a lock: ' : 'waits: ';
  const isOpen = event.kind === 'send' && event.request.wasUncommitted === true;
  return `${event.operation.wasBlocked ? waits : ''}${isOpen ? 'not yet committed: ' : ''}`;
}

function operationOf(event: ScheduleEvent | undefined): TaskOperation | undefined {
  return event !== undefined && 'operation' in event ? event.operation : undefined;
}

/** The text of an event's row in the diagram. Undefined if the event needs no row. */
function textOf(event: ScheduleEvent, before: ScheduleEvent | undefined): string | undefined {
  const { event: dot, bad, restart, headLeft, everywhere } = glyphs;
  const operation = operationOf(event);
  const label = onOneLine(operation?.label ?? '');
  const isRightAfter = operationOf(before) === operation;
  switch (event.kind) {
    case 'begin':
    case 'send':
      return `${dot} ${remarksOn(event)}${label}`;
    case 'return':
    case 'reply':
      return label === startLabel || isRightAfter ? undefined : `${headLeft} result of ${label}`;
    case 'commit':
      return `${dot} commits`;
    case 'notify':
      return `${headLeft} ${label}`;
    case 'fire':
      return `${dot} ${event.timer.node.delayMs} ms have passed`;
    case 'kill':
    case 'killed':
      return `${bad} killed`;
    case 'loseReply':
    case 'replyLost':
      return `${bad} reply lost: ECONNRESET`;
    case 'redeliver':
      return `${restart} will be delivered twice`;
    case 'pause':
      return `${everywhere}${everywhere} ${event.ms / 1000} s pass`;
  }
}
