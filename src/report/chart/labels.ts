import type {
  ChartOutline,
  OutlineActor,
  OutlineArrow,
  OutlineState,
} from '../../engine/statechart/chart-outline.ts';
import { textWidth, wrapped, type Face } from '../geometry.ts';
import { onOneLine } from '../text-layout.ts';

/** What an author wrote is broken into lines that are no wider. */
export const textWidthMax = 245;

/** The same for the actions beside a line, which would push its states apart. */
const effectsWidthMax = 150;

/** The same in a state that is wide, as there are others inside. */
const headerWidthMax = 480;

/** Whether a state has others inside. */
export function isContainer({ kind }: Pick<OutlineState, 'kind'>): boolean {
  return kind === 'compound' || kind === 'parallel';
}

/** Whether a state stands for the one inside its neighbours that was active last. */
export function isHistory({ kind }: Pick<OutlineState, 'kind'>): boolean {
  return kind === 'shallow history' || kind === 'deep history';
}

/** Whether a chart needs no frame, because nothing belongs to it as a whole but its name. */
export function isBare({ states: [root], arrows }: ChartOutline): boolean {
  if (root?.kind !== 'compound' || happeningLines(root, [], noNotes).length > 0) return false;
  const { path, tags, description } = root;
  const isEnd = arrows.some(({ source, targets }) => source === path || targets.includes(path));
  return !isEnd && tags.length === 0 && description === null;
}

/** The first lines of a state: its name and, where it shows nowhere else, what it is. */
export function nameLines({ key, kind }: OutlineState): readonly Line[] {
  const lines = linesOf('name', key);
  if (kind !== 'parallel') return lines;
  const last = lines.at(-1)?.runs ?? [];
  return [...lines.slice(0, -1), { runs: [...last, run('word', '  ∥ parallel')] }];
}

/** What the author says of a state. */
export function descriptionLines({
  description,
}: Pick<OutlineState, 'description'>): readonly Line[] {
  return (description ?? '').split(/\s*\n\s*/).flatMap((line) => linesOf('word', line));
}

/**
 * What happens in a state: its effects when it is entered and left, and the arrows that change no state.
 *
 * @param all - The arrows of the chart.
 * @param notes - What was counted, by the names of arrows.
 */
export function happeningLines(
  { path, kind, entry, exit, invokes = [], spawns = [] }: OutlineState,
  all: readonly OutlineArrow[],
  notes: Notes,
  width = isContainer({ kind }) ? headerWidthMax : textWidthMax,
): readonly Line[] {
  const inside = all.filter(({ source, targets }) => source === path && targets.length === 0);
  return [
    ...entry.flatMap((effect) => headedLines('entry / ', effect)),
    ...exit.flatMap((effect) => headedLines('exit / ', effect)),
    ...invokes.flatMap((actor) => actorLines('invoke ', actor)),
    ...spawns.flatMap((actor) => actorLines('can spawn ', actor)),
    ...inside.flatMap((arrow) =>
      joinedLines(arrowLines(arrow, all, notes), width).map((line) => ({
        ...line,
        arrow: arrow.name,
      })),
    ),
  ];
}

function actorLines(word: string, { name, chart }: OutlineActor): readonly Line[] {
  if (chart === null) return headedLines(word, name);
  const subchart = { kind: 'actor', name } as const;
  return headedLines(`${word}machine `, name).map((line) => ({ ...line, subchart }));
}

/** A text behind a word that says what it is. */
function headedLines(word: string, text: string): readonly Line[] {
  const [first, ...rest] = linesOf('plain', text, word);
  const behind = first?.runs[0]?.text.slice(word.length) ?? '';
  return [{ runs: [run('word', word), run('plain', behind)] }, ...rest];
}

/** An arrow as it is drawn. */
export interface DrawnArrow extends OutlineArrow {
  /** Where it leads, if no line shows it: to the start of its own state, or out of the picture. */
  readonly leadsTo?: string;
}

/** What was counted, by the path of a state or the name of an arrow. */
export type Notes = ReadonlyMap<string, string>;

/** No notes. */
export const noNotes: Notes = new Map();

/**
 * The label of an arrow: what it waits for, its guard in square brackets, its effects after a slash.
 *
 * @param all - The arrows of the chart, of which those that wait for the same are tried in order.
 * @param isNarrow - Whether to prefer more lines to longer ones.
 */
export function arrowLines(
  arrow: DrawnArrow,
  all: readonly OutlineArrow[],
  notes: Notes,
  isNarrow = false,
): readonly Line[] {
  const { effects, name, leadsTo } = arrow;
  const [trigger, ...more] = linesOf(
    'trigger',
    arrow.kind === 'after' ? delayText(arrow.trigger) : arrow.trigger,
  );
  const start = [...orderRuns(arrow, all), ...triggerRuns(arrow, trigger?.runs ?? [])];
  const whole = [{ runs: start }, ...more];
  const head = whole.at(-1)?.runs ?? [];
  const note = notes.get(name);
  return [
    ...whole.slice(0, -1),
    ...withTarget(withGuard(head, guardOf(arrow, all), isNarrow), leadsTo),
    ...effectLines(effects, isNarrow),
    ...enteredAgain(arrow).flatMap((path) => linesOf('word', `re-enters ${keyOf(path)}`)),
    ...descriptionLines(arrow),
    ...(note === undefined ? [] : [{ runs: [run('note', note)] }]),
  ];
}

function effectLines(effects: readonly string[], isNarrow: boolean): readonly Line[] {
  if (!isNarrow) return linesOf('effect', effects.map(onOneLine).join(', '), '/ ');
  const each = effects.flatMap((effect, at) =>
    linesOf('effect', at < effects.length - 1 ? `${effect},` : effect, at === 0 ? '/ ' : ''),
  );
  return joinedLines(each, effectsWidthMax);
}

/** The lines with as few breaks as there is room for. */
export function joinedLines(lines: readonly Line[], width: number): readonly Line[] {
  const found: Line[] = [];
  for (const line of lines) {
    const last = found.at(-1);
    const joint = { runs: [...(last?.runs ?? []), run('effect', ' '), ...line.runs] };
    if (last !== undefined && lineWidth(joint) <= width) found[found.length - 1] = joint;
    else found.push(line);
  }
  return found;
}

function withGuard(head: readonly LabelPiece[], guard: string, isNarrow: boolean): readonly Line[] {
  if (guard === '') return [{ runs: head }];
  const [line = '', ...more] = linesOf('guard', guard).map(({ runs }) => runs[0]?.text ?? '');
  // A short guard stands behind what it guards.
  if (!isNarrow && more.length === 0 && line.length <= shortGuard) {
    return [{ runs: [...head, run('guard', ` ${line}`)] }];
  }
  return [{ runs: head }, ...[line, ...more].map((text) => ({ runs: [run('guard', text)] }))];
}

const shortGuard = 12;

function withTarget(lines: readonly Line[], leadsTo: string | undefined): readonly Line[] {
  if (leadsTo === undefined) return lines;
  const target = linesOf('target', leadsTo, '→ ');
  const last = lines.at(-1) ?? { runs: [] };
  const joint = { runs: [...last.runs, run('plain', ' '), ...(target[0]?.runs ?? [])] };
  const isShort = target.length === 1 && lineWidth(joint) <= textWidthMax;
  return isShort ? [...lines.slice(0, -1), joint] : [...lines, ...target];
}

/**
 * The state that an arrow also leaves and enters, although its line looks like any other: that in which it starts if it
 * leads inside, or the whole machine.
 */
function enteredAgain({ source, targets, reenters }: OutlineArrow): readonly string[] {
  if (!reenters) return [];
  if (source !== '' && targets.includes('')) return [''];
  return targets.some((target) => target !== source && isWithin(target, source)) ? [source] : [];
}

function keyOf(path: string): string {
  return path === '' ? 'the machine' : path.slice(path.lastIndexOf('.') + 1);
}

/** Whether a state is inside another, by their paths. */
export function isWithin(path: string, around: string): boolean {
  return around === '' || path.startsWith(`${around}.`);
}

/**
 * The guard in brackets. Without one: `[else]` for what is left when the guards before it are false, and `[never]` after an
 * arrow that is always taken.
 */
function guardOf({ guard, ...arrow }: DrawnArrow, all: readonly DrawnArrow[]): string {
  const rivals = rivalsOf(arrow, all);
  const earlier = rivals.slice(
    0,
    rivals.findIndex(({ name }) => name === arrow.name),
  );
  if (earlier.some((other) => other.guard === null)) return '[never]';
  if (guard !== null) return `[${onOneLine(guard)}]`;
  return earlier.length > 0 ? '[else]' : '';
}

/** The place among those that are tried one after the other. A guard and its `[else]` need none. */
function orderRuns(arrow: OutlineArrow, all: readonly OutlineArrow[]): readonly LabelPiece[] {
  const rivals = rivalsOf(arrow, all);
  const place = rivals.findIndex(({ name }) => name === arrow.name) + 1;
  const isEitherOr = rivals.length === 2 && rivals[0]!.guard !== null && rivals[1]!.guard === null;
  return rivals.length > 1 && !isEitherOr ? [run('effect', `${place}. `)] : [];
}

/** The arrows of the same state that wait for the same. */
function rivalsOf(
  { source, kind, trigger }: Pick<OutlineArrow, 'source' | 'kind' | 'trigger'>,
  all: readonly OutlineArrow[],
): readonly OutlineArrow[] {
  return all.filter((one) => one.source === source && one.kind === kind && one.trigger === trigger);
}

/** A delay as people say it: `2 s` for 2000. A name stays as it is. */
export function delayText(delay: string): string {
  if (!/^\d+$/.test(delay)) return delay;
  const ms = Number(delay);
  if (ms >= 120_000 && ms % 60_000 === 0) return `${ms / 60_000} min`;
  return ms >= 1000 && ms % 100 === 0 ? `${ms / 1000} s` : `${ms} ms`;
}

function triggerRuns(
  { kind }: OutlineArrow,
  trigger: readonly LabelPiece[],
): readonly LabelPiece[] {
  switch (kind) {
    case 'event':
      return trigger;
    case 'after':
      return [run('trigger', 'after '), ...trigger];
    case 'always':
    case 'done':
      return [run('trigger', kind)];
  }
}

function linesOf(face: FaceName, text: string, prefix = ''): readonly Line[] {
  if (text === '') return [];
  const lines = wrapped(prefix + onOneLine(text), textWidthMax, faces[face]);
  return lines.map((line) => ({ runs: [run(face, line)] }));
}

function run(face: FaceName, text: string): LabelPiece {
  return { face, text };
}

/** How a piece of text of a chart is set. */
export const faces = {
  /** The name of a state. */
  name: { size: 16, bold: true },
  /** What an arrow waits for. */
  trigger: { size: 13, isMono: true },
  guard: { size: 13, isMono: true },
  /** The actions of an arrow, and its place among its alternatives. */
  effect: { size: 13, isMono: true },
  plain: { size: 12 },
  /** The state to which an arrow without a line leads. */
  target: { size: 12, bold: true },
  /** A word that is the same in every chart, such as `entry`. */
  word: { size: 12 },
  tag: { size: 12 },
  /** What was counted. */
  note: { size: 12 },
} as const satisfies Readonly<Record<string, Face>>;

/** The name of a way to set text. */
export type FaceName = keyof typeof faces;

/** A piece of text before it has a place. */
export interface LabelPiece {
  readonly text: string;
  readonly face: FaceName;
}

/** A line of text, of several pieces. */
export interface Line {
  readonly runs: readonly LabelPiece[];
  /** The arrow of which the line is all that is drawn: one that changes no state. */
  readonly arrow?: string;
  /** The chart of which the line is all that is drawn here. */
  readonly subchart?: Subchart;
}

/** A machine that a chart runs, which has a picture of its own. */
export interface Subchart {
  readonly kind: 'actor';
  /** The name of the actor that runs it. */
  readonly name: string;
}

/** The width of a line. */
export function lineWidth({ runs }: Line): number {
  return runs.reduce((width, { text, face }) => width + textWidth(text, faces[face]), 0);
}

/** A chart with what was counted in it. */
export interface NotedOutline extends ChartOutline {
  readonly notes: Notes;
}

/** The label of an arrow as lines of plain text. */
export function arrowTexts(
  arrow: OutlineArrow,
  { arrows, notes }: NotedOutline,
): readonly string[] {
  return arrowLines(arrow, arrows, notes).map(textOf);
}

/** What a state says besides its name as lines of plain text: its tags, its description, and what happens in it. */
export function stateTexts(
  state: OutlineState,
  { arrows, notes }: NotedOutline,
): readonly string[] {
  const { tags, path } = state;
  const note = notes.get(path);
  return [
    ...(tags.length === 0 ? [] : [`tags: ${tags.join(', ')}`]),
    ...descriptionLines(state).map(textOf),
    ...(note === undefined ? [] : [note]),
    ...happeningLines(state, arrows, notes, textWidthMax).map(textOf),
  ];
}

function textOf({ runs }: Line): string {
  return runs.map(({ text }) => text).join('');
}
