import type {
  ChartOutline,
  OutlineActor,
  OutlineArrow,
  OutlineState,
} from '../../../engine/statechart/chart-outline.ts';
import { largest, textWidth, wrapped, type Face } from '../geometry.ts';
import { counted, onOneLine } from '../../text-layout.ts';

/** The width at which descriptions and other free text of a chart are wrapped. */
export const textWidthMax = 245;

/** A name is broken only if it is wider than this. */
const nameWidthMax = 330;

/**
 * The maximum width of the actions in an arrow's label. Wider labels would push the states apart.
 */
const effectsWidthMax = 150;

/** The maximum width of the text at the top of a compound state. */
const headerWidthMax = 480;

/** Whether a state has child states. */
export function isContainer({ kind }: Pick<OutlineState, 'kind'>): boolean {
  return kind === 'compound' || kind === 'parallel';
}

/** Whether a state is a history state. */
export function isHistory({ kind }: Pick<OutlineState, 'kind'>): boolean {
  return kind === 'shallow history' || kind === 'deep history';
}

/**
 * Whether a chart can be drawn without a frame, because its root state has nothing to show but its
 * name.
 */
export function isBare({ states: [root], arrows }: ChartOutline): boolean {
  if (root?.kind !== 'compound' || happeningLines(root, [], noNotes).length > 0) return false;
  const { path, tags, description } = root;
  const isEnd = arrows.some(({ source, targets }) => source === path || targets.includes(path));
  return !isEnd && tags.length === 0 && description === null;
}

/**
 * The first lines of a state: its name, and its kind if the drawing doesn't show the kind
 * otherwise.
 */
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

/** The `description` of a state, as wrapped lines. */
export function descriptionLines({
  description,
}: Pick<OutlineState, 'description'>): readonly Line[] {
  return (description ?? '').split(/\s*\n\s*/).flatMap((line) => linesOf('word', line));
}

/**
 * The lines of text inside a state: its entry and exit actions, and the transitions that change no
 * state.
 *
 * @param all - The arrows of the chart.
 * @param notes - Annotations such as coverage counts, by the names of arrows.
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

/** The lines of a text that follows a keyword, such as `entry`. */
function headedLines(word: string, text: string): readonly Line[] {
  const [first, ...rest] = linesOf('plain', text, word);
  const behind = first?.runs[0]?.text.slice(word.length) ?? '';
  return [{ runs: [run('word', word), run('plain', behind)] }, ...rest];
}

/** An arrow as it is drawn. */
export interface DrawnArrow extends OutlineArrow {
  /**
   * The text that names the arrow's target if no line is drawn, as when it restarts its own state
   * or leaves the picture.
   */
  readonly leadsTo?: string;
  /**
   * The arrow's position among its alternatives in the whole chart. A picture may show only some of
   * them.
   */
  readonly choice?: ArrowChoice;
  /** The arrow's real source and target, if they are inside a collapsed state: `from charging`. */
  readonly via?: readonly string[];
}

/** How an arrow is chosen among the arrows of its state that have the same trigger. */
export interface ArrowChoice {
  /** The position in which the arrow is tried, from 1. It is 0 if the label needs no number. */
  readonly place: number;
  /** The guard in square brackets. Empty if the arrow has none. */
  readonly guard: string;
}

/** A state as it is drawn. */
export interface DrawnState extends OutlineState {
  /** For a collapsed state, whose inside has its own picture: the keys of its children. */
  readonly hides?: readonly string[];
  /**
   * For a collapsed state: the events that it handles inside, and that none of its outgoing arrows
   * names.
   */
  readonly handles?: readonly string[];
  /**
   * For a box that stands for several states with the same outgoing arrow: the names of these
   * states.
   */
  readonly lists?: readonly string[];
}

/** A chart as it is drawn, or a part of it. */
export interface DrawnOutline extends ChartOutline {
  readonly states: readonly DrawnState[];
  readonly arrows: readonly DrawnArrow[];
  /** The paths and names on the main path of the whole chart. */
  readonly main?: ReadonlySet<string>;
}

/** Annotations such as coverage counts, by the path of a state or the name of an arrow. */
export type Notes = ReadonlyMap<string, string>;

/** No notes. */
export const noNotes: Notes = new Map();

/**
 * The label of an arrow: its trigger, its guard in square brackets, its effects after a slash.
 *
 * @param all - All arrows of the chart. Arrows with the same source and trigger are tried in order.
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

/** Joins consecutive lines as far as they fit into a width. */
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
  // A short guard goes on the same line as its trigger.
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
 * The state that a transition with `reenter` exits and enters again, if the drawn arrow doesn't
 * make that clear: the source if the target is its descendant, or else the whole machine.
 */
function enteredAgain({ source, targets, reenters }: OutlineArrow): readonly string[] {
  if (!reenters) return [];
  if (source !== '' && targets.includes('')) return [''];
  return targets.some((target) => target !== source && isWithin(target, source)) ? [source] : [];
}

function keyOf(path: string): string {
  return path === '' ? 'the machine' : path.slice(path.lastIndexOf('.') + 1);
}

/** Whether the state at `path` is inside the state at `around`. */
export function isWithin(path: string, around: string): boolean {
  return around === '' || path.startsWith(`${around}.`);
}

/**
 * The number and guard that tell an arrow from the others of its state with the same trigger. An
 * arrow without a guard gets `[else]` after guarded arrows, and `[never]` after an arrow that is
 * always taken. A single guard and its `[else]` need no numbers.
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

/** The font of each kind of text in a chart. */
export const faces = {
  /** The name of a state. */
  name: { size: 16, bold: true },
  /** The trigger of an arrow, such as an event or a delay. */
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
  /** An annotation, such as a coverage count. */
  note: { size: 13 },
} as const satisfies Readonly<Record<string, Face>>;

/** The name of a text style in {@link faces}. */
export type FaceName = keyof typeof faces;

/** A piece of text with its style, but without a position. */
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
  /**
   * The name of the arrow, if this line of text is drawn instead of an arrow that changes no state.
   */
  readonly arrow?: string;
  /** The subchart that this line of text stands for. */
  readonly subchart?: Subchart;
}

/**
 * A part of a chart that has its own picture: a machine that the chart runs, or the inside of a
 * collapsed state.
 */
export interface Subchart {
  /** Whether it is a machine that the chart runs, or a collapsed state. */
  readonly kind: 'actor' | 'state';
  /** The name of the actor, or the path of the state. */
  readonly name: string;
}

/** The width of a line. */
export function lineWidth({ runs }: Line): number {
  return runs.reduce((width, { text, face }) => width + textWidth(text, faces[face]), 0);
}

/** A chart with its annotations, such as coverage counts. */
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

/**
 * What a state says besides its name as lines of plain text: its tags, its description, and what
 * happens in it.
 */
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
