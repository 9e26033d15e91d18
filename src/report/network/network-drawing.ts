import type { Partition } from '../../protocol/faults.ts';
import { partitionText } from '../../engine/system/action.ts';
import type { StateRecord } from '../../engine/system/view.ts';
import {
  baseline,
  fitted,
  withMargin,
  overlaps,
  textWidth,
  type Box,
  type Point,
} from '../geometry.ts';
import { envelope, type PlacedEnvelope } from './envelope-layout.ts';
import { processBox, type Segment, type WallSegment } from './network-layout.ts';
import {
  colorOf,
  lookElements,
  lookRules,
  isSetApart,
  lookSays,
  resourceElement,
  resourceSays,
} from './process-look.ts';
import {
  arrowHead,
  element,
  numberText,
  pictureText,
  pointsText,
  textElement,
  type Picture,
  type PictureOptions,
  type StyleRules,
  type SvgElement,
} from '../svg.ts';
import { onOneLine } from '../text-layout.ts';
import {
  type PlacedProcess,
  type PlacedTimer,
  type PlacedChannel,
  type InFlightPicture,
  type Traveler,
  timerRadius,
  type InFlightDetails,
  inFlightPicture,
  wholeBox,
  middleOf,
  leaving,
} from './network-picture.ts';

const faces = {
  title: { size: 17, bold: true },
  note: { size: 13, bold: true },
  timer: { size: 11, bold: true },
  sign: { size: 16, bold: true },
};

const rules: StyleRules = {
  '.process .mark': 'fill: none; stroke: var(--bad); stroke-width: 6',
  '.process .mark-sign': 'fill: var(--bad); stroke: var(--surface); stroke-width: 2',
  '.process .mark-text': 'fill: var(--surface)',
  '.process.changed .box': 'stroke-width: 4',
  '.traveler rect': 'fill: var(--accent); stroke: var(--surface); stroke-width: 1.5',
  '.traveler text': 'fill: var(--surface)',
  '.traveler.lost rect': 'fill: var(--bad)',
  '.note': 'fill: var(--bad)',
  '.process .box': 'fill: var(--panel); stroke-width: 2.5',
  '.process.down .box': 'stroke-dasharray: 4 4; fill: #30353c',
  '.process.down > text, .process.down .icon': 'fill: #ffffff',
  '.channel path': 'fill: none; stroke: var(--line); stroke-width: 1.75',
  '.channel polygon': 'fill: var(--line)',
  '.tie': 'stroke: var(--line); stroke-dasharray: 2 2',
  '.wall': 'stroke: var(--muted); stroke-width: 12; stroke-dasharray: 9 3',
  '.wall.one-way': 'stroke-width: 4; stroke-dasharray: 12 8',
  '.timer circle': 'fill: var(--surface); stroke: var(--warn); stroke-width: 2.5',
  '.timer text, .solid .timer text': 'fill: var(--ink)',
  '.timer path': 'fill: none; stroke: var(--warn); stroke-width: 2',
  '.pause circle': 'fill: var(--ink); stroke: var(--surface); stroke-width: 1.5',
  '.pause path': 'stroke: var(--surface); stroke-width: 3',
  '.envelope rect': 'fill: var(--surface); stroke: var(--accent); stroke-width: 1.5',
  '.envelope path': 'fill: none; stroke: var(--accent); stroke-width: 1.5',
  '.envelope .around': 'stroke: none; pointer-events: all',
  ...lookRules,
};

/** How to draw a state with its processes and messages. */
export interface InFlightOptions extends PictureOptions, InFlightDetails {
  /** The protocol and the step, such as `Paxos, step 3`. */
  readonly title: string;
}

/** Draws the processes of a state and the messages in flight as an SVG document that ends with a line break. */
export function inFlightSvg(record: StateRecord, options: InFlightOptions): string {
  const { title, partition } = options;
  const picture = drawInFlight(inFlightPicture(record, options), title, partition);
  return pictureText(titled(picture, partition), options);
}

/** Adds the title and the partition above a picture, for a file. */
export function titled(picture: Picture, partition: Partition | undefined): Picture {
  const { width, title } = picture;
  const lines = [
    { text: title, ...faces.title },
    ...(partition === undefined
      ? []
      : [{ text: partitionNote(partition), kind: 'note', ...faces.note }]),
  ];
  const top = 12 + 22 * lines.length;
  return {
    ...picture,
    height: picture.height + top,
    content: [
      ...lines.map(({ text, ...line }, index) =>
        textElement(fitted(text, width - 28, line), { x: 14, y: 24 + 22 * index, ...line }),
      ),
      element('g', { transform: `translate(0 ${top})` }, picture.content),
    ],
  };
}

function partitionNote(partition: Partition): string {
  return `╫ The network is partitioned: ${partitionText(partition)}`;
}

/** Draws a layout of {@link inFlightPicture}. */
export function drawInFlight(
  picture: InFlightPicture,
  title: string,
  partition: Partition | undefined,
): Picture {
  const { width, height, processes, wall, resource, sent, traveler } = picture;
  const isSent = ({ messages }: PlacedEnvelope) => messages.every((index) => sent.has(index));
  // The other messages are already where they will be, so that nothing jumps.
  const channels = picture.isBeforeSending
    ? picture.channels.filter(({ envelopes }) => !envelopes.every(isSent))
    : picture.channels;
  const said = [
    ...(partition === undefined ? [] : [partitionNote(partition)]),
    ...processes.map(processSays),
    ...(resource === undefined ? [] : [resourceSays(resource)]),
    ...channels.map(channelSays),
    ...(channels.length === 0 ? ['No message is in flight'] : []),
  ];
  return {
    kind: 'in-flight',
    title,
    description: `${said.join('. ')}.`,
    width,
    height,
    rules,
    content: [
      ...wall.map(wallElement),
      ...(resource === undefined ? [] : [resourceElement(resource)]),
      ...channels.map(channelElement),
      ...processes.map(processElement),
      ...channels.flatMap(({ envelopes, way: [sender] }) => {
        const original = picture.isCopied ? envelopes.find((one) => !isSent(one)) : undefined;
        const start = original === undefined ? sender : middleOf(original);
        return envelopes
          .filter((one) => !picture.isBeforeSending || !isSent(one))
          .map((one) => envelopeElement(one, isSent(one) && start));
      }),
      ...(traveler === undefined ? [] : [travelerElement(traveler)]),
    ],
  };
}

function processSays(process: PlacedProcess): string {
  const { id, state, isPaused, side, timers, look, isMarked } = process;
  const whereIs = side === '' ? '' : ` (${side})`;
  const running = timers.map(({ says }) => `; ${says}`).join('');
  const marked = isMarked ? '; part of a violation' : '';
  return `${look.name ?? id}${whereIs} is ${state}${isPaused ? ', and paused' : ''}${lookSays(look)}${running}${marked}`;
}

function channelSays({ from, to, messages }: PlacedChannel): string {
  return `From ${from} to ${to}: ${messages.join(', ')}`;
}

function processElement(process: PlacedProcess): SvgElement {
  const { id, state, isUp, isPaused, timers, place, x, y, width, height } = process;
  const { look, isMarked, isChanged } = process;
  const hasIcon = look.icon !== undefined;
  const kinds = [
    `process color-${colorOf(look, place)}`,
    // What is on its disk survives a crash, so its badge and icon stay.
    ...(isUp ? (isSetApart(look) ? ['solid'] : []) : ['down']),
    ...(isPaused ? ['paused'] : []),
    ...(isChanged ? ['changed'] : []),
  ];
  const { padding, name } = processBox;
  const title = onOneLine(look.name ?? id);
  const indent = hasIcon ? processBox.icon : 0;
  // A long name is smaller, but whole.
  const room = width - 2 * padding - indent;
  const size = Math.min(name.size, (name.size * room) / textWidth(title, name));
  const at = { x: x + (width + indent) / 2, anchor: 'middle' } as const;
  return element('g', { class: kinds.join(' ') }, [
    element('title', {}, [processSays(process)]),
    ...(isMarked ? [element('rect', { class: 'mark', ...withMargin(process, 7), rx: 15 })] : []),
    element('rect', { class: 'box', x, y, width, height, rx: 10 }),
    textElement(title, { ...at, y: y + (state === '' ? 30 : 21), ...name, size }),
    ...(state === '' ? [] : [textElement(state, { ...at, y: y + 38, ...processBox.state })]),
    ...lookElements(look, process, timers.length + Number(isPaused)),
    ...timers.map(timerElement),
    ...(isPaused ? [pauseElement({ x: x + width - 14, y: y - 2 })] : []),
    ...(isMarked ? markElements(process) : []),
  ]);
}

/** The sign of a violation, at the lower right corner of a process. */
function markElements({ x, y, width, height }: Box): readonly SvgElement[] {
  const at = { x: x + width - 2, y: y + height + 3 };
  return [
    element('circle', { class: 'mark-sign', cx: at.x, cy: at.y, r: 13 }),
    textElement('✕', { x: at.x, y: at.y + 6, anchor: 'middle', kind: 'mark-text', ...faces.sign }),
  ];
}

/** The sign of a paused process. */
function pauseElement({ x, y }: Point): SvgElement {
  return element('g', { class: 'pause' }, [
    element('circle', { cx: x, cy: y, r: timerRadius + 1 }),
    element('path', { d: `M${numberText(x - 3)} ${numberText(y - 5)}v10m6 0v-10` }),
  ]);
}

/** A traveling message at its end. `--x` and `--y` lead back to its start. */
function travelerElement({ text, from, to, isLost, color }: Traveler): SvgElement {
  const { face } = envelope;
  const { width, height } = travelerSize(text);
  const box = { x: to.x - width / 2, y: to.y - height / 2 };
  const kind = `traveler${isLost ? ' lost' : colorClass(color)}`;
  return element('g', { class: kind, style: wayBack(from, to) }, [
    element('rect', { ...box, width, height, rx: 6 }),
    textElement(text, { x: to.x, y: box.y + baseline(height, face), anchor: 'middle', ...face }),
  ]);
}

function colorClass(color: number | undefined): string {
  return color === undefined ? '' : ` color-${color}`;
}

/** The size of the label of a traveling message. */
export function travelerSize(text: string): Pick<Box, 'width' | 'height'> {
  const { face, padding, height } = envelope;
  return { width: textWidth(text, face) + 2 * padding, height };
}

/** Where the label of a traveling message ends: beside a process, without covering what is drawn at its edges. */
export function besideProcess(
  { width, height }: InFlightPicture,
  process: Box,
  { text, from }: Pick<Traveler, 'text' | 'from'>,
): Point {
  const own = travelerSize(text);
  const around = withMargin(wholeBox(process), 2);
  const ends = {
    x: around.x - own.width / 2,
    y: around.y - own.height / 2,
    width: around.width + own.width,
    height: around.height + own.height,
  };
  // A wide label may already be there.
  const end = overlaps(ends, { ...from, width: 0, height: 0 }) ? from : leaving(ends, from);
  const within = (size: number, room: number, at: number) =>
    Math.max(size / 2 + 2, Math.min(room - size / 2 - 2, at));
  return { x: within(own.width, width, end.x), y: within(own.height, height, end.y) };
}

function wayBack(from: Point, to: Point): string {
  return `--x: ${numberText(from.x - to.x)}px; --y: ${numberText(from.y - to.y)}px`;
}

/**
 * An envelope with its text. On touch screens, the area around it is part of the target.
 *
 * @param start - Where it comes from, if the last step sent it.
 */
function envelopeElement(placed: PlacedEnvelope, start: Point | false): SvgElement {
  const { x, width, text, messages } = placed;
  const { height, face } = envelope;
  const y = placed.y + (placed.height - height) / 2;
  const [left, top] = [x + 7, y + height / 2 - 5];
  const attributes = {
    class: `envelope${colorClass(placed.color)}${start === false ? '' : ' sent'}`,
    'data-messages': messages.join(' '),
    style: start === false ? undefined : wayBack(start, middleOf(placed)),
  };
  return element('g', attributes, [
    ...(placed.height === height
      ? []
      : [
          element('path', {
            class: 'around',
            d: `M${numberText(x)} ${numberText(placed.y)}h${numberText(width)}v${placed.height}h${-width}z`,
          }),
        ]),
    element('rect', { x, y, width, height, rx: 5 }),
    ...(placed.indent < envelope.icon
      ? []
      : [
          element('path', {
            d: `M${numberText(left)} ${numberText(top)}h14v10h-14zl7 5l7 -5`,
          }),
        ]),
    textElement(text, { x: x + placed.indent, y: y + baseline(height, face), ...face }),
  ]);
}

/** A timer as a clock: with its remaining ticks or, if the model has no time, with hands. */
function timerElement({ says, text, x, y }: PlacedTimer): SvgElement {
  return element('g', { class: 'timer' }, [
    element('title', {}, [says]),
    element('circle', { cx: x, cy: y, r: timerRadius }),
    text === ''
      ? element('path', { d: `M${numberText(x)} ${numberText(y - 6)}v6h4` })
      : textElement(text, { x, y: y + 4, anchor: 'middle', ...faces.timer }),
  ]);
}

function wallElement({ oneWay, ...line }: WallSegment): SvgElement {
  return lineElement(oneWay ? 'wall one-way' : 'wall', line);
}

function lineElement(kind: string, { from, to }: Segment): SvgElement {
  return element('line', { class: kind, x1: from.x, y1: from.y, x2: to.x, y2: to.y });
}

function channelElement(channel: PlacedChannel): SvgElement {
  const [a, b, c] = channel.way;
  const [start, bend, end] = [a, b, c].map(({ x, y }) => `${numberText(x)} ${numberText(y)}`);
  return element('g', { class: 'channel' }, [
    element('title', {}, [channelSays(channel)]),
    element('path', { d: `M${start ?? ''} Q${bend ?? ''} ${end ?? ''}` }),
    element('polygon', { points: pointsText(arrowHead(b, c, 9)) }),
    ...(channel.tie === undefined ? [] : [lineElement('tie', channel.tie)]),
  ]);
}
