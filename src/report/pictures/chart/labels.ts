import type {
  ChartOutline,
  OutlineActor,
  OutlineArrow,
  OutlineState,
} from '../../../engine/statechart/chart-outline.ts';
import { largest, textWidth, wrapped, type Face } from '../geometry.ts';
import { counted, onOneLine } from '../../text-layout.ts';

/** What an author wrote is broken into lines that are no wider. */
export const textWidthMax = 245;

/** A name is broken only if it is wider than this. */
const nameWidthMax = 330;

/** The width of the actions beside a line, which would push its states apart. */
const effectsWidthMax = 150;

/** The width of the words in a state that is wide, as there are others inside. */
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
export function nameLines({
  path,
  key,
  kind,
  hides,
  handles = [],
  lists,
}: DrawnState): readonly Line[] {
  if (lists !== undefined) return lists.flatMap((name) => linesOf('word', name));
  const lines = linesOf('name', key);
  if (hides !== undefined) {
    const subchart = { kind: 'state', name: path } as const;
    const keys = linesOf('word', hides.join(', '));
    const link = linesOf('plain', `${counted(hides.length, 'state')} inside`);
    return [
      ...lines,
      ...link.map((line) => ({ ...line, subchart })),
      ...(keys.length > 3 ? [] : keys),
      ...linesOf('trigger', handles.join(', '), 'on '),
    ];
  }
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
  /** Its place among its alternatives in the whole chart, of which a picture may show only some. */
  readonly choice?: ArrowChoice;
  /** Where it starts and ends, if that is inside a closed state: `from charging`. */
  readonly via?: readonly string[];
}

/** How an arrow is chosen among those that wait for the same. */
export interface ArrowChoice {
  /** From 1; 0 if the order needs no number. */
  readonly place: number;
  /** With its brackets; empty if there is none. */
  readonly guard: string;
}

/** A state as it is drawn. */
export interface DrawnState extends OutlineState {
  /** Of a closed state, whose inside has a picture of its own: the keys of its children. */
  readonly hides?: readonly string[];
  /** Of a closed state: the events that it handles inside, and that no arrow out of it names. */
  readonly handles?: readonly string[];
  /** Of a box that is no state, but stands for several that have the same arrow: their names. */
  readonly lists?: readonly string[];
}

/** A chart as it is drawn, or a part of it. */
export interface DrawnOutline extends ChartOutline {
  readonly states: readonly DrawnState[];
  readonly arrows: readonly DrawnArrow[];
  /** The paths and names on the main path of the whole chart. */
  readonly main?: ReadonlySet<string>;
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
  const { effects, name, leadsTo, via = [] } = arrow;
  const { place, guard } = arrow.choice ?? choiceAmong(all, arrow);
  const [trigger, ...more] = linesOf(
    'trigger',
    arrow.kind === 'after' ? delayText(arrow.trigger) : arrow.trigger,
  );
  const order = place === 0 ? [] : [run('effect', `${place}. `)];
  const start = [...order, ...triggerRuns(arrow, trigger?.runs ?? [])];
  const whole = [{ runs: start }, ...more];
  const head = whole.at(-1)?.runs ?? [];
  const note = notes.get(name);
  return [
    ...whole.slice(0, -1),
    ...withTarget(withGuard(head, guard, isNarrow), leadsTo),
    ...via.flatMap((text) => linesOf('word', text)),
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
 * How an arrow is chosen among those of its state that wait for the same. Without a guard, it says `[else]` for what is left
 * when the guards before it are false, and `[never]` after an arrow that is always taken. A guard and its `[else]` need no
 * numbers.
 */
export function choiceAmong(all: readonly OutlineArrow[], arrow: OutlineArrow): ArrowChoice {
  const { name, source, kind, trigger, guard } = arrow;
  const rivals = all.filter(
    (other) => other.source === source && other.kind === kind && other.trigger === trigger,
  );
  const index = rivals.findIndex((other) => other.name === name);
  const isEitherOr = rivals.length === 2 && rivals[0]!.guard !== null && rivals[1]!.guard === null;
  const place = rivals.length > 1 && !isEitherOr ? index + 1 : 0;
  if (rivals.slice(0, index).some((other) => other.guard === null))
    return { place, guard: '[never]' };
  if (guard !== null) return { place, guard: `[${onOneLine(guard)}]` };
  return { place, guard: index > 0 ? '[else]' : '' };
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
  const whole = prefix + onOneLine(text);
  const longest = largest(whole.split(' ').map((word) => textWidth(word, faces[face])));
  const width = Math.min(Math.max(textWidthMax, longest), nameWidthMax);
  const lines = wrapped(whole, width, faces[face]);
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
  plain: { size: 13 },
  /** The state to which an arrow without a line leads. */
  target: { size: 13, bold: true },
  /** A word that is the same in every chart, such as `entry`. */
  word: { size: 13 },
  tag: { size: 13 },
  /** What was counted. */
  note: { size: 13 },
} as const satisfies Readonly<Record<string, Face>>;

/** The name of a way to set text. */
export type FaceName = keyof typeof faces;

/** A piece of text before it has a place. */
export interface LabelPiece {
  /** The words of the piece. */
  readonly text: string;
  /** The name of the style in which the piece is set. */
  readonly face: FaceName;
}

/** A line of text, of several pieces. */
export interface Line {
  /** The pieces, from left to right. */
  readonly runs: readonly LabelPiece[];
  /** The arrow of which the line is all that is drawn: one that changes no state. */
  readonly arrow?: string;
  /** The chart of which the line is all that is drawn here. */
  readonly subchart?: Subchart;
}

/** What has a picture of its own: a machine that a chart runs, or the inside of a closed state. */
export interface Subchart {
  /** Whether it is a machine that the chart runs, or a closed state. */
  readonly kind: 'actor' | 'state';
  /** The name of the actor, or the path of the state. */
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
