import { separates, type Partition } from '../../../protocol/faults.ts';
import type { Envelope } from '../../../protocol/role.ts';
import type { StateLooks, Step } from '../../../traces/simulation/step.ts';
import { eventText } from '../../../engine/system/action.ts';
import { around, overlaps, type Box, type Point } from '../geometry.ts';
import { element, type SvgElement } from '../svg.ts';
import { onOneLine } from '../../text-layout.ts';
import { cracksOf, type Crack } from './crack.ts';
import type { OwnedCell } from './data-pieces.ts';
import { edgeOf, linkElements, loopElements } from './links.ts';
import { logGrid, peersWithLogs } from './log-grid.ts';
import { placeDot, wayOf, type PlacedEnvelope, type Terrain } from './message-dots.ts';
import { frameOf, shownThings, type FrameOptions } from './network-frame.ts';
import type { ProcessLayout } from './network-layout.ts';
import { stepMessage, violatorsIn, type Beat, type UserWords } from './network-step.ts';
import { channelText } from '../../step-words.ts';
import {
  keptOn,
  labelPiece,
  linesIn,
  pathPoint,
  centerOf,
  typefaces,
  pieceAt,
  tagPieces,
  takeBeside,
  takeClear,
  type Dimensions,
  type Piece,
  type Surface,
} from './pieces.ts';
import { figureOf, reachOf, type ShownThing } from './primitives.ts';
import { drawingOf, drawnMessage, type Drawing } from './process-look.ts';

/** How to picture a step. */
export interface InFlightDetails extends FrameOptions {
  /** Returns the indices of the messages in flight to leave out after a step. By default, none. */
  readonly omittedAt?: ((step: Step) => ReadonlySet<number> | undefined) | undefined;
  /** The properties whose violation is pointed out. */
  readonly violated?: readonly string[] | undefined;
  /**
   * The phase of the step's animation to draw. By default, the picture shows the state after the
   * step.
   */
  readonly beat?: Beat | undefined;
  /**
   * Whether simulated time is running. Labels then show only the types of messages, and blocked
   * messages fade out.
   */
  readonly isRunning?: boolean | undefined;
  /** Whether messages go without labels, as in a figure that runs by itself. */
  readonly isUnlabeled?: boolean | undefined;
  readonly words?: UserWords | undefined;
  /** Messages that the network has dropped, to draw crossed out on their routes. */
  readonly dropped?: readonly Envelope[] | undefined;
  /**
   * Whether a corner of the picture shows the last reply to a client that isn't modeled as a
   * process.
   */
  readonly showsReply?: boolean | undefined;
  /**
   * A message in flight that its receiver ignores, as in {@link channelText}, and why. It bounces
   * off.
   */
  readonly ignored?: { readonly message: string; readonly reason: string } | undefined;
}

/** A process or a resource with the box of its shape. */
export interface PlacedProcess extends ShownThing, Box {
  readonly center: Point;
  /**
   * The boxes of the shape, including its surroundings such as a ring, and of each of its notes.
   */
  readonly boxes: readonly Box[];
  readonly owned: readonly OwnedCell[];
  /** The SVG elements of the process, with its center at the origin. */
  readonly content: readonly SvgElement[];
}

/** The messages in flight from one process to another. */
export interface PlacedChannel {
  readonly from: string;
  readonly to: string;
  /** The messages, such as `prepare` or `vote ×2`, in delivery order if the network has one. */
  readonly messages: readonly string[];
  readonly envelopes: readonly PlacedEnvelope[];
}

/** The places of everything in the picture of a step. */
export interface InFlightPicture extends Dimensions, Terrain, Omit<Drawing, 'things'> {
  readonly step: Step;
  readonly details: InFlightDetails;
  readonly looks: StateLooks;
  /** The layout of the processes. It fills the whole picture, unless there is a grid of logs. */
  readonly layout: ProcessLayout;
  /** The processes, and the resource that they share. */
  readonly things: readonly PlacedProcess[];
  readonly channels: readonly PlacedChannel[];
  /** The message that causes the step, while it travels. */
  readonly cause: PlacedEnvelope | undefined;
  /** The pairs of processes that communicate. Each key is their two ids, sorted and joined. */
  readonly partners: ReadonlySet<string>;
  /** The loops and links. */
  readonly ties: readonly SvgElement[];
  readonly harms: readonly SvgElement[];
  /** The loops around quorums, and the links between processes. */
  readonly reply: { readonly text: string; readonly element: SvgElement } | undefined;
  /** The boxes that are already covered, which further labels must avoid. */
  readonly taken: readonly Box[];
  readonly lines: readonly (readonly Point[])[];
  /** The grid of logs, and its area in the picture. */
  readonly grid: { readonly piece: Piece; readonly box: Box } | undefined;
}

/**
 * Computes the positions of everything in the picture of a step. While the step's message travels,
 * the picture shows the state before the step.
 */
export function inFlightPicture(step: Step, details: InFlightDetails = {}): InFlightPicture {
  const { looksAt = ({ looks }) => looks, omittedAt, violated = [], beat } = details;
  const shown = beat === 'cause' ? (step.before ?? step) : step;
  const { partition } = shown;
  const looks = looksAt(shown);
  const { things: drawn, ...drawing } = drawingOf(shown, looks);
  const marked = beat === 'cause' ? new Set() : violatorsIn(step, violated);
  const all = shownThings(shown, drawn, looks, details);
  const seatedIn = (frame: ReturnType<typeof frameOf>) => ({
    ...frame,
    things: all.flatMap((thing, index) => {
      const seat = frame.layout.seats[index];
      return seat ? placedAt({ ...thing, isMarked: marked.has(thing.id) }, seat, frame.layout) : [];
    }),
  });
  const usual = seatedIn(frameOf(step, details));
  const { layout, gridBox, partners, things } = isCrowded(usual.things)
    ? seatedIn(frameOf(shown, details, true))
    : usual;
  const processes = things.filter(({ role }) => role !== undefined);
  const cracks = cracksOf(partition, processes, layout);
  const terrain = { processes, partition, cracks, layout };
  const taken = [...things.flatMap(({ boxes }) => boxes), ...cracks.flatMap(crackBoxes)];
  const lines: (readonly Point[])[] = [];
  const surface = { ...layout, taken, lines };
  const { ties, harms } = tiesAndHarms(drawing, things, surface, shown === step ? step : undefined);
  const reply = details.showsReply === true ? placedReply(shown, surface) : undefined;
  // A finger needs 44 pixels.
  const size = details.room?.isTouched === true ? 44 / layout.scale : 26;
  const channels = channelsOf(shown.state.messages, omittedAt?.(shown)).flatMap((channel) =>
    placedChannel(channel, { step: shown, looks, terrain, surface, size }),
  );
  const cause = shown === step ? undefined : causeAmong(channels, step);
  const grid = gridBox && { box: gridBox, piece: gridPiece(drawn, gridBox, partition) };
  const whole = around([{ ...layout, x: 0, y: 0 }, ...(gridBox ? [gridBox] : [])]);
  const problems = drawing.problems
    .slice(0, problemsMax)
    .flatMap((problem) => linesIn(problem, whole.width - 8, typefaces.small));
  return {
    ...drawing,
    ...terrain,
    width: whole.width,
    height: whole.height + problemHeight * problems.length,
    problems,
    step,
    details,
    looks,
    layout,
    things,
    channels: shown === step ? channels : renumbered(channels, step, cause),
    cause,
    partners,
    ties,
    harms,
    reply,
    taken,
    lines,
    grid,
  };
}

/**
 * Places the links, the loops around quorums and the tags that describe damage, before any
 * messages. The tags get the first choice of a place.
 *
 * @param step - If this step's message is refused, the refusal is drawn instead of a link.
 */
function tiesAndHarms(
  drawing: Pick<Drawing, 'links' | 'loops'>,
  things: readonly PlacedProcess[],
  surface: Surface & ProcessLayout,
  step: Step | undefined,
) {
  const { from, to } = (step && stepMessage(step)) ?? {};
  const isRefused = things.some(({ id, refusal }) => id === to && refusal !== '');
  const links = drawing.links.filter((link) => !isRefused || link.from !== from || link.to !== to);
  const harmed = things.filter(({ harm }) => harm !== '');
  // This call only records where the links run, so that the tags that describe damage can avoid
  // them.
  if (harmed.length > 0) linkElements(links, things, { ...surface, taken: [] });
  const harms = harmed.map((thing) => {
    const { harm, boxes } = thing;
    const tags = tagPieces(harm, 'harm', 'cross');
    const tag = tags.at(-1) as Piece;
    const box = around(boxes);
    // If there is no free place, the tag that describes the damage covers something less important.
    const beside = takeBeside(surface, boxes, tags);
    const place = beside?.place ?? keptOn(surface, { ...box, ...tag });
    // A line connects the tag to the damaged process.
    const ends = [centerOf(place), edgeOf({ ...thing, boxes: [] }, centerOf(place), 0)];
    const line = element('path', { class: 'spark', d: `M${ends.map(pathPoint).join('L')}` });
    return { line, tag: pieceAt(beside?.piece ?? tag, place) };
  });
  const loops = loopElements(drawing.loops, things, surface);
  return {
    ties: [...loops, ...linkElements(links, things, surface), ...harms.map(({ line }) => line)],
    harms: harms.map(({ tag }) => tag),
  };
}

/** Puts the last reply to the client into a free corner, in as few lines as possible. */
function placedReply({ path }: Step, surface: Surface): InFlightPicture['reply'] {
  const last = path.map(newReply).findLast((one) => one !== undefined);
  if (last === undefined) return undefined;
  const text = onOneLine(`To the client: ${last}`);
  for (const isTop of [true, false]) {
    const labels = [260, 140, 100].map((width) => labelPiece(text, width));
    const taken = takeClear(surface, labels, [], ({ width, height }) => [
      {
        x: surface.width - width - 14,
        y: isTop ? 14 : surface.height - height - 14,
        width,
        height,
      },
    ]);
    if (taken) return { text, element: pieceAt({ ...taken.piece, kind: 'client' }, taken.place) };
  }
  return undefined;
}

function newReply({ taken, looks, before }: Step): string | undefined {
  const id = taken !== undefined && 'process' in taken.action ? taken.action.process : '';
  const text = looks.processes[id]?.client?.reply;
  return text === before?.looks.processes[id]?.client?.reply ? undefined : text;
}

function isCrowded(things: readonly PlacedProcess[]): boolean {
  const touches = (one: PlacedProcess, other: PlacedProcess) =>
    one.boxes.some((box) => other.boxes.some((its) => overlaps(box, its)));
  return things.some((one, at) => things.slice(at + 1).some((other) => touches(one, other)));
}

/**
 * The line height of the error messages about a protocol's `looks`, which are printed below the
 * picture.
 */
export const problemHeight = 18;
const problemsMax = 8;

/** The space between the grid of logs and the border of its background. */
export const gridPadding = 16;

function gridPiece(things: Drawing['things'], box: Dimensions, partition?: Partition): Piece {
  const width = box.width - 2 * gridPadding;
  const height = box.height - 1.5 * gridPadding;
  return logGrid(peersWithLogs(things), { width, height, partition });
}

/**
 * Draws a process or resource at its position in the layout. It is only moved if it would stick out
 * of the picture.
 */
function placedAt(
  thing: ShownThing,
  seat: ProcessLayout['seats'][number],
  plate: Dimensions,
): PlacedProcess {
  const figure = figureOf(thing, seat);
  const reach = reachOf(figure);
  const kept = keptOn(plate, { ...reach, x: seat.x + reach.x, y: seat.y + reach.y });
  const center = { x: Math.round(kept.x - reach.x), y: Math.round(kept.y - reach.y) };
  const moved = <Place extends Point>(place: Place): Place => {
    return { ...place, x: place.x + center.x, y: place.y + center.y };
  };
  return {
    ...thing,
    ...moved(figure.shape),
    center,
    boxes: figure.boxes.map(moved),
    owned: figure.owned.map(moved),
    content: figure.content,
  };
}

/** Small boxes along the line of a partition, which labels and dots keep clear of. */
function crackBoxes({ points }: Crack): readonly Box[] {
  return points.slice(1).flatMap((to, index) => {
    const from = points[index] as Point;
    return [0, 0.25, 0.5, 0.75].map((part) => {
      const x = from.x + (to.x - from.x) * part;
      const y = from.y + (to.y - from.y) * part;
      return { x: x - 5, y: y - 5, width: 10, height: 10 };
    });
  });
}

interface Channel {
  readonly from: string;
  readonly to: string;
  readonly own: { readonly index: number; readonly message: Envelope }[];
}

/** Groups the messages by channel. */
function channelsOf(messages: readonly Envelope[], omitted?: ReadonlySet<number>): Channel[] {
  const channels = new Map<string, Channel>();
  for (const [index, message] of messages.entries()) {
    if (omitted?.has(index) === true) continue;
    const { from, to } = message;
    const key = JSON.stringify([from, to]);
    const channel = channels.get(key) ?? { from, to, own: [] };
    channel.own.push({ index, message });
    channels.set(key, channel);
  }
  return [...channels.values()];
}

/**
 * The maximum number of dots for one channel. Further messages share the last dot, and all blocked
 * messages share one dot.
 */
const dotsMax = 4;

interface Placing {
  readonly step: Step;
  readonly looks: StateLooks;
  readonly terrain: Terrain;
  readonly surface: Surface;
  /** The width of the clickable area of a dot. */
  readonly size: number;
}

function placedChannel({ from, to, own }: Channel, placing: Placing): readonly PlacedChannel[] {
  const { step, looks, terrain, surface, size } = placing;
  const way = wayOf(terrain, { from, to });
  if (way === undefined) return [];
  const singles = way.isBlocked ? 0 : dotsMax - 1;
  const groups = [...own.slice(0, singles).map((one) => [one]), own.slice(singles)];
  const envelopes = groups.flatMap((group) => {
    const last = group.at(-1)?.message;
    if (last === undefined) return [];
    const drawn = drawnMessage(step, last, looks);
    const more = group.length === 1 ? '' : `, and ${group.length - 1} more`;
    return {
      ...drawn,
      ...placeDot(way, surface, { width: size, height: size }),
      label: drawn.label + more,
      phrase: drawn.phrase && drawn.phrase + more,
      text: onOneLine(last.type) + more,
      messages: group.map(({ index }) => index).reverse(),
    };
  });
  const texts = own.map(({ message }) => onOneLine(eventText({ ...message })));
  return [{ from, to, messages: countedTexts(texts), envelopes }];
}

/** The dot of the message that a step delivers or drops, among those of the state before it. */
function causeAmong(channels: readonly PlacedChannel[], step: Step): PlacedEnvelope | undefined {
  const message = stepMessage(step);
  const text = message && channelText(message);
  const index = step.before?.state.messages.findIndex((one) => channelText(one) === text) ?? -1;
  return channels
    .flatMap(({ envelopes }) => envelopes)
    .find(({ messages }) => messages.includes(index));
}

/**
 * Gives the dots of the state before a step the message indices of the state after it, because
 * clicks during the animation apply to the later state.
 */
function renumbered(channels: readonly PlacedChannel[], step: Step, cause?: PlacedEnvelope) {
  const [before = [], after = []] = [step.before, step].map((one) =>
    one?.state.messages.map(channelText),
  );
  const indexAfter = (index: number) => {
    const found = after.indexOf(before[index] ?? '');
    if (found >= 0) after[found] = '';
    return found < 0 ? [] : found;
  };
  return channels.map((channel) => ({
    ...channel,
    envelopes: channel.envelopes
      .filter((one) => one !== cause)
      .map((one) => ({ ...one, messages: one.messages.flatMap(indexAfter) })),
  }));
}

/**
 * Whether a message can't arrive after a step: a partition is in its way, or its receiver is down.
 */
export function isBlocked({ partition, state }: Step, { from, to }: Envelope): boolean {
  const isDown = state.processes.some(({ id, alive }) => id === to && !alive);
  return isDown || (partition !== undefined && separates(partition, from, to));
}

/** The texts of the messages, with a count for equal ones. */
function countedTexts(texts: readonly string[]): readonly string[] {
  return [...new Set(texts)].map((text) => {
    const count = texts.filter((other) => other === text).length;
    return count === 1 ? text : `${text} ×${count}`;
  });
}
