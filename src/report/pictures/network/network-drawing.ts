import type { Envelope } from '../../../protocol/role.ts';
import { partitionText } from '../../../engine/system/action.ts';
import { fitsLabel } from '../../../traces/simulation/script.ts';
import { around, toward, withMargin, type Box, type Point } from '../geometry.ts';
import { element, roundedPath, type Picture, type SvgElement } from '../svg.ts';
import { onOneLine } from '../../text-layout.ts';
import { crackElement, partitionSides, plateElement, splitOf } from './crack.ts';
import { lineBetween, networkElement } from './links.ts';
import {
  flightElement,
  offsetText,
  placeDot,
  pointOn,
  wayOf,
  wireElement,
  type PlacedEnvelope,
} from './message-dots.ts';
import { gridPadding, problemHeight, type InFlightPicture } from './network-picture.ts';
import { stepCause, stagedStepTo, stepMessage } from './network-step.ts';
import { channelText, withNames } from '../../step-words.ts';
import { networkColors, networkMotion, networkRules } from './network-style.ts';
import {
  boxAround,
  centerOf,
  cutTo,
  moveTo,
  pathPoint,
  pieceAt,
  spanOf,
  tagPieces,
  takeBeside,
  takeFree,
  textAt,
  typefaces,
  type Dimensions,
  type Piece,
  type Surface,
} from './pieces.ts';
import { shownThingSays } from './primitives.ts';
import { drawnMessage } from './process-look.ts';

/**
 * Draws the processes and the messages in flight at a step. The lab, stories, slides and saved
 * files all use this picture.
 */
export function drawInFlight(picture: InFlightPicture, title: string): Picture {
  const { layout, things, cracks, grid, step, details } = picture;
  const surface = { ...layout, taken: [...picture.taken], lines: [...picture.lines] };
  const words = wordElements(picture, surface);
  const refusal = refusalElements(picture, surface);
  const { wires, dots } = messageElements(picture, surface);
  const isFresh = details.beat !== undefined && step.taken?.action.kind === 'partition';
  return networkPicture(picture, title, descriptionOf(picture), [
    plateElement(cracks, layout),
    ...(layout.orbit === undefined ? [] : [orbitElement(layout.orbit)]),
    networkElement(picture),
    element('g', { class: isFresh ? 'fresh' : undefined }, [
      ...cracks.map((crack) => crackElement(crack)),
    ]),
    ...legendElements(picture, surface),
    ...wires,
    ...picture.ties,
    ...things.map(({ id, center, content }) =>
      element('g', { 'data-thing': id, transform: moveTo(center) }, content),
    ),
    ...dots,
    ...droppedElements(picture, surface),
    ...refusal,
    ...picture.harms,
    ...words,
    ...(picture.reply === undefined ? [] : [picture.reply.element]),
    ...(grid === undefined ? [] : gridElements(grid)),
    ...picture.problems.map((line, at, { length }) =>
      textAt(
        line,
        { x: 4, y: picture.height - problemHeight * (length - at - 0.5) },
        typefaces.small,
        'bad',
      ),
    ),
  ]);
}

/** Wraps SVG elements in a picture that has the styles of the network picture. */
export function networkPicture(
  { width, height }: Dimensions,
  title: string,
  description: string,
  content: readonly SvgElement[],
): Picture {
  const style = { rules: networkRules, colors: networkColors, motion: networkMotion };
  return { kind: 'in-flight', title, description, width, height, content, ...style };
}

/** Adds the title above a picture, and a margin around it, for a file. */
export function titled(picture: Picture): Picture {
  const { width, height, title } = picture;
  const face = { size: 17, bold: true };
  return {
    ...picture,
    width: width + 32,
    height: height + 64,
    content: [
      textAt(cutTo(title, width, face), { x: 16, y: 25 }, face),
      element('g', { transform: moveTo({ x: 16, y: 48 }) }, picture.content),
    ],
  };
}

function descriptionOf(picture: InFlightPicture): string {
  const { partition, things, links, loops, channels, reply } = picture;
  const nameOf = (id: string) => things.find((thing) => thing.id === id)?.name ?? id;
  const said = [
    ...(partition === undefined ? [] : [`The network is partitioned: ${partitionText(partition)}`]),
    ...things.map(shownThingSays),
    ...links.map(({ from, to, label }) => `${nameOf(from)} to ${nameOf(to)}: ${label || 'a line'}`),
    ...loops.map(({ label, around: ids }) => `${label}: ${ids.map(nameOf).join(', ')}`),
    ...channels.map(({ from, to, messages }) => `From ${from} to ${to}: ${messages.join(', ')}`),
    ...(picture.details.dropped ?? []).map((message) => `Lost: ${channelText(message)}`),
    ...(channels.length === 0 ? ['No message is in flight'] : []),
    ...(reply === undefined ? [] : [reply.text]),
  ];
  return `${said.join('. ')}.`;
}

function orbitElement(orbit: Box): SvgElement {
  const { x, y } = centerOf(orbit);
  const rx = orbit.width / 2;
  const ry = orbit.height / 2;
  return element('ellipse', { class: 'orbit', cx: x, cy: y, rx, ry });
}

function gridElements({ box, piece }: NonNullable<InFlightPicture['grid']>): SvgElement[] {
  return [
    element('rect', { class: 'ground', ...withMargin(box, -0.5), rx: 16 }),
    pieceAt(piece, { x: box.x + gridPadding, y: box.y + gridPadding }),
  ];
}

/** The small print in the corners: what rings mean, and how large the sides of a partition are. */
function legendElements(picture: InFlightPicture, surface: Surface): readonly SvgElement[] {
  const { layout, processes, partition, cracks } = picture;
  const { width, height } = layout;
  const at = (piece: Piece, x: number, y: number) => {
    const place = takeFree(surface, [{ ...piece, x, y }]);
    return place === undefined ? [] : [pieceAt(piece, place)];
  };
  const ring = processes.find(({ bar, shape }) => shape === 'disc' && bar?.isRing)?.bar;
  const split = layout.seats.every(({ isOnRing }) => isOnRing)
    ? splitOf(cracks, layout)
    : undefined;
  const sides = processes
    .toSorted((one, other) => one.center.x - other.center.x)
    .filter((_, index) => split !== undefined && (index === 0 || index === processes.length - 1))
    .flatMap(({ id }, isRight) => {
      const [side = 0] = partitionSides(partition, id);
      const count = partition?.groups[side - 1]?.length ?? 0;
      const majority = 2 * count > processes.length ? 'majority' : 'no majority';
      const piece = sidePiece(`${count} of ${processes.length}`, majority);
      return isRight
        ? at(piece, width - 20 - piece.width, height - 32)
        : at(piece, 20, height - 43);
    });
  const isCompact = layout.seats[0]?.isCompact ?? true;
  return [...(ring && !isCompact ? at(ringPiece(ring.label), 20, 18) : []), ...sides];
}

function ringPiece(label: string): Piece {
  const content = [
    element('circle', { class: 'groove', cx: 8, cy: 8, r: 7, 'stroke-width': 3 }),
    element('path', { class: 'tie s0', d: 'M8 1a7 7 0 1 1-6.3 10' }),
    textAt(label, { x: 25, y: 8 }, typefaces.small, 'soft'),
  ];
  return { kind: 'legend', width: 25 + spanOf(label, typefaces.small), height: 16, content };
}

function sidePiece(count: string, says: string): Piece {
  const x = spanOf(count, typefaces.strong) + 5;
  const content = [
    textAt(count, { x: 0, y: 8 }, typefaces.strong),
    textAt(`· ${says}`, { x, y: 8 }, typefaces.small, 'soft'),
  ];
  return { kind: '', width: x + spanOf(`· ${says}`, typefaces.small), height: 16, content };
}

/**
 * The maximum numbers of message dots for each kind of label. Above `phrase`, labels show only
 * types. Above `type`, only moving dots have labels.
 */
const labelsMax = { phrase: 4, type: 8 };

/** Draws the messages and their routes, for the current phase of the step's animation. */
function messageElements(picture: InFlightPicture, surface: Surface) {
  const { step, channels, cause, details } = picture;
  const { beat, isRunning = false } = details;
  const sent = beat === 'cause' ? undefined : stagedStepTo(step)?.sent;
  const isSent = ({ messages }: PlacedEnvelope) => messages.some((index) => sent?.has(index));
  const shown = channels
    .flatMap(({ envelopes }) => envelopes)
    .filter((one) => beat !== 'change' || !isSent(one))
    .filter((one) => !isRunning || !one.way.isBlocked || (beat === 'sending' && isSent(one)));
  // Messages that a partition has dropped aren't in flight, so they need dots of their own.
  const lost =
    beat === 'cause' || (isRunning && beat === undefined) || step.taken?.action.kind === 'partition'
      ? []
      : step.cutOff.flatMap((message) => looseDot(picture, message, surface) ?? []);
  const room = picture.layout.seats[0]?.isCompact === true ? 2 * shown.length : shown.length;
  const label = isRunning || room > labelsMax.phrase ? 'type' : 'phrase';
  // The message that causes the step has the first choice of a place for its label.
  const traveler = cause === undefined ? [] : [travelerElement(picture, cause, surface)];
  surface.lines?.push(...shown.map(({ way }) => [way.start, pointOn(way, 0.5), way.end]));
  const dots = [...shown, ...lost].map((one) => {
    const isMoving = beat !== undefined && (isSent(one) || lost.includes(one));
    const kind = isRunning && one.way.isBlocked ? 'fades' : '';
    const from = isMoving ? one.way.start : undefined;
    const hasLabel = details.isUnlabeled !== true && (isMoving || shown.length <= labelsMax.type);
    return flightElement(one, surface, { from, kind, labeled: hasLabel ? label : undefined });
  });
  const ways = new Map(
    [...shown, ...lost, ...(cause ? [cause] : [])].map(({ way, hue }) => [way, hue]),
  );
  return {
    wires: [...ways].map(([way, hue]) => wireElement(way, hue)),
    dots: [...dots, ...traveler],
  };
}

/** The message that causes a step: it goes on to its receiver, or is lost where it is. */
function travelerElement(picture: InFlightPicture, one: PlacedEnvelope, surface: Surface) {
  const { isRunning = false, isUnlabeled = false } = picture.details;
  const labeled = isUnlabeled ? undefined : isRunning ? 'type' : 'phrase';
  const own = { ...one, messages: [] };
  if (picture.step.taken?.action.kind === 'drop') {
    return crossedOut(flightElement(own, surface, { kind: 'traveler fades', labeled }), one);
  }
  const { bend, end } = one.way;
  const arrived = { ...own, ...boxAround(toward(end, bend, 8), one), behind: bend };
  return flightElement(arrived, surface, { from: centerOf(one), kind: 'traveler', labeled });
}

/** Draws the dropped messages where they were lost. */
function droppedElements(picture: InFlightPicture, surface: Surface): readonly SvgElement[] {
  return (picture.details.dropped ?? []).flatMap((message) => {
    const way = wayOf(picture, message);
    if (way === undefined) return [];
    const dot = {
      ...drawnMessage(picture.step, message, picture.looks),
      ...placeDot(way, surface),
      text: `${onOneLine(message.type)} (lost)`,
      messages: [],
    };
    return crossedOut(flightElement(dot, surface, { labeled: 'type' }), dot);
  });
}

function crossedOut(drawn: SvgElement, dot: Box): SvgElement {
  const d = `M${pathPoint(centerOf(dot))}m-11-11l22 22m0-22l-22 22`;
  return element('g', {}, [drawn, element('path', { class: 'spark', d })]);
}

/** Draws a message that has bounced off its blocked route and is no longer in flight. */
function looseDot(
  picture: InFlightPicture,
  message: Envelope,
  surface: Surface,
  way = wayOf(picture, message),
) {
  if (way === undefined) return undefined;
  const dot: PlacedEnvelope = {
    ...drawnMessage(picture.step, message, picture.looks),
    ...placeDot({ ...way, end: toward(way.end, way.bend, 6), isBlocked: true }, surface),
    text: onOneLine(message.type),
    messages: [],
  };
  return dot;
}

/** A message that its receiver refuses: it bounces off a barrier, and a tag says why. */
function refusalElements(picture: InFlightPicture, surface: Surface): readonly SvgElement[] {
  const { beat, ignored } = picture.details;
  const message = beat === 'cause' ? undefined : bouncingMessage(picture);
  const [sender, receiver] = [message?.from, message?.to].map((id) =>
    picture.processes.find((one) => one.id === id),
  );
  const reason = ignored?.reason ?? receiver?.refusal;
  if (message === undefined || receiver === undefined || !reason) return [];
  const tag = tagPieces(`${ignored ? 'ignored' : 'refused'}: ${reason}`, 'kept');
  if (sender === undefined || sender === receiver) return [tagBeside(surface, receiver.boxes, tag)];
  const line = lineBetween(sender, receiver, picture.things, picture.layout.kind);
  const [bend, tip] = line.slice(-2) as [Point, Point];
  const end = toward(tip, bend, 5);
  const [left, right] = [-24, 24].map((aside) => toward(end, bend, 0, aside)) as [Point, Point];
  const [one, other] = [left, right].map(pathPoint);
  surface.taken.push(around([left, right].map((at) => boxAround(at, { width: 6, height: 6 }))));
  surface.lines?.push(line);
  const way = { start: toward(tip, bend, 70), bend: toward(tip, bend, 40), end, isBlocked: true };
  const dot = looseDot(picture, message, surface, way);
  if (dot === undefined) return [];
  return [
    element('path', { class: `tie s${dot.hue}`, d: roundedPath([...line.slice(0, -1), end], 26) }),
    element('path', { class: 'barrier', d: `M${one}L${other}` }),
    flightElement(dot, surface, {
      from: beat === undefined ? undefined : dot.way.end,
    }),
    tagBeside(surface, [dot], tag),
  ];
}

function bouncingMessage({ step, details: { ignored } }: InFlightPicture): Envelope | undefined {
  if (ignored === undefined) return stepMessage(step);
  return step.state.messages.find((message) => fitsLabel(ignored.message, channelText(message)));
}

/**
 * Draws the tags for input and output of the system: the request or timeout that causes a step, or
 * a user's words.
 */
function wordElements(picture: InFlightPicture, surface: Surface): readonly SvgElement[] {
  const { processes, step, looks } = picture;
  const { beat, words, isRunning } = picture.details;
  const said = (id: string, text: string, icon?: 'clock') => {
    const process = processes.find((one) => one.id === id);
    const tag = tagPieces(withNames(text, looks), '', icon);
    return process === undefined ? [] : [tagBeside(surface, process.boxes, tag, true)];
  };
  const action = step.taken?.action;
  if (beat !== 'cause') {
    const { request, reply } = words ?? {};
    return reply ? said(reply.from, reply.text) : request ? said(request.to, request.text) : [];
  }
  const cause = action && stepCause(action);
  if (!action || !cause || 'message' in action || !('process' in action)) return [];
  if (action.kind !== 'timeout')
    return said(action.process, onOneLine(step.taken?.says ?? cause.type));
  // While time passes, the timer's empty ring already shows the timeout.
  return isRunning === true ? [] : said(action.process, 'timeout', 'clock');
}

/** @param isMoving - Whether the tag moves towards the boxes. */
function tagBeside(
  surface: Surface,
  boxes: readonly Box[],
  tags: readonly Piece[],
  isMoving = false,
) {
  const { piece: tag, place } = takeBeside(surface, boxes, tags) ?? {};
  // If there is no room for the tag, the caption of the step still has the same information.
  if (tag === undefined || place === undefined) return element('g');
  if (!isMoving) return pieceAt(tag, place);
  const own = centerOf(place);
  const target = centerOf(around(boxes));
  const start = toward(own, target, -18);
  const style = offsetText('', { x: start.x - own.x, y: start.y - own.y });
  return element('g', { class: 'traveler moves', style }, [pieceAt(tag, place)]);
}
