import { wrapped, type Face } from '../../report/geometry.ts';
import type { DrawingArea } from '../../report/network/network-layout.ts';
import { drawInFlight, networkPicture, titled } from '../../report/network/network-drawing.ts';
import { inFlightPicture, isBlocked } from '../../report/network/network-picture.ts';
import { channelText } from '../../report/network/network-step.ts';
import { spanOf, textAt } from '../../report/network/pieces.ts';
import type { ClockRun } from '../../report/spacetime/clock-events.ts';
import { clockPicture } from '../../report/spacetime/clock-picture.ts';
import { element, pictureText, type Theme } from '../../report/svg.ts';
import type { Envelope } from '../../protocol/role.ts';
import type { StateLooks, Step } from '../../traces/simulation/step.ts';
import { trafficKey } from '../../traces/simulation/traffic.ts';
import type { Action } from '../../engine/system/action.ts';
import type { StateRecord } from '../../engine/system/view.ts';
import { briefSentence } from '../../report/step-caption.ts';

/**
 * The indices of the messages in flight that were delivered before. A network with `delivery: 'keeps'` can deliver them
 * again, but an audience needs to see what is on its way.
 */
export function deliveredMessages({ path, model, state }: Step): ReadonlySet<number> {
  if (model.network.delivery !== 'keeps') return new Set();
  const delivered = new Set(path.flatMap(({ taken }) => deliveredBy(taken?.action) ?? []));
  return new Set(state.messages.flatMap((one, at) => (delivered.has(channelText(one)) ? at : [])));
}

function deliveredBy(action: Action | undefined): string | undefined {
  if (action?.kind !== 'deliver') return undefined;
  return channelText({ ...action.message, from: action.from, to: action.process });
}

/**
 * The indices of the messages in flight that say nothing about what can happen next, in a network that keeps messages:
 * those that their receiver ignores, unless they are new. A failure doesn't bring them back: a message that can't arrive
 * is judged by the last state in which it could.
 *
 * @param isIdleShown - Whether a message that changes nothing, but was never delivered, is still of interest.
 */
export function spentMessages(
  step: Step,
  isIdleShown: (message: Envelope, isNew: boolean) => boolean,
): ReadonlySet<number> {
  const isKept = step.model.network.delivery === 'keeps';
  const delivered = deliveredMessages(step);
  const { inFlight } = step.traffic;
  const { path } = step;
  const isSpent = (message: Envelope, index: number) => {
    const key = trafficKey(message);
    const sentIn = inFlight.findLast((one) => one.key === key)?.sentIn ?? 0;
    const last = path.slice(sentIn).findLast((one) => canArrive(one, message));
    if (last === undefined) return false;
    const text = channelText(message);
    const delivery = last.enabled.find(({ action }) => deliveredBy(action) === text);
    if (delivery?.isIdle === false) return false;
    if (delivered.has(index)) return true;
    const isNew = last.depth === sentIn;
    return delivery === undefined ? isKept && !isNew : !isIdleShown(message, isNew);
  };
  return new Set(step.state.messages.flatMap((one, index) => (isSpent(one, index) ? index : [])));
}

function canArrive(step: Step, message: Envelope): boolean {
  const isFrozen = step.state.processes.some(({ id, paused }) => id === message.to && paused);
  return !isFrozen && !isBlocked(step, message);
}

/** A step, as a sentence for an audience. Empty for an initial state. */
export function captionOf({ before, taken, looks }: Step): string {
  return before === undefined || taken === undefined
    ? ''
    : briefSentence(taken, before.looks, looks);
}

interface StillOptions {
  readonly title: string;
  /** The violated properties to point out. */
  readonly violated: readonly string[];
  readonly theme?: Theme;
}

/** The state after a step as an SVG document, with the looks of its processes and the signs of a violation. */
export function stillPicture(
  step: Step,
  { title, violated, theme = 'auto' }: StillOptions,
): string {
  const picture = inFlightPicture(step, { violated, logs: 'grid', run: step.path.slice(-50) });
  return pictureText(titled(drawInFlight(picture, title)), { theme });
}

/** The picture on a printed sheet is a few centimeters wide, so its processes are close to each other. */
const drawingOfSheet = { width: 520, height: 340, isTouched: false };

/** What a picture on a sheet or a slide shows. */
export interface HandoutOptions extends Pick<StillOptions, 'title' | 'violated'> {
  readonly looks: StateLooks;
  /** The events to draw instead of the processes, in a lesson with a diagram. */
  readonly clocks?: ClockRun | undefined;
  /** Returns the indices of the messages to leave out, besides those that were delivered before. */
  readonly omittedOf: (messages: StateRecord['messages']) => ReadonlySet<number>;
}

/** The state after a step for a printed sheet, as an SVG document. */
export function sheetPicture(step: Step, options: HandoutOptions): string {
  const drawn = drawnHandout(step, options, drawingOfSheet);
  return pictureText(drawn, { theme: 'light' });
}

function drawnHandout(step: Step, options: HandoutOptions, room: DrawingArea) {
  const { title, violated, looks, clocks, omittedOf } = options;
  if (clocks !== undefined) return clockPicture(clocks, room);
  const picture = inFlightPicture(step, {
    room,
    violated,
    logs: room === drawingOfSlide ? 'grid' : 'beside',
    looksAt: (one) => (one === step ? looks : one.looks),
    omittedAt: () => new Set([...deliveredMessages(step), ...omittedOf(step.state.messages)]),
  });
  return drawInFlight(picture, title);
}

/** The size of a slide, and the space around its content. The pictures of all slides have the same size. */
const slide = { width: 1280, height: 720, margin: 40 };
const drawingOfSlide = { width: 1200, height: 480, isTouched: false };

/** The first slide of a lesson, as an SVG document. */
export function titleSlide(title: string, about: string): string {
  const { width, height, margin } = slide;
  const lines = (text: string, face: Face) =>
    wrapped(text, width - 4 * margin, face).map((line) => ({ line, face }));
  const all = [...lines(title, { size: 56, bold: true }), ...lines(about, { size: 32 })];
  const top = height / 2 - 30 * (all.length - 1);
  const content = all.map(({ line, face }, index) =>
    textAt(line, { x: width / 2, y: top + 64 * index }, face, 'mid'),
  );
  return pictureText(networkPicture(slide, title, about, content), { theme: 'light' });
}

interface SlideOptions extends HandoutOptions {
  /** The small line at the top, such as the title of the lesson. */
  readonly heading: string;
  /** One or more lines below the picture. */
  readonly text: string;
}

/** The state after a step between a heading and a text, as an SVG document in the format 16:9. */
export function slidePicture(step: Step, { heading, text, ...options }: SlideOptions): string {
  const { width, margin } = slide;
  const room = width - 2 * margin;
  const drawn = drawnHandout(step, options, drawingOfSlide);
  const linesOf = (size: number) =>
    text.split('\n').flatMap((line) => wrapped(line, room * 0.95, { size }));
  const box = { x: margin, y: margin, width: room, height: drawingOfSlide.height };
  const top = box.y + box.height;
  // A long text is smaller, so that the picture stays large.
  const size =
    [32, 28, 24].find((one) => top + linesOf(one).length * one * 1.3 < slide.height) ?? 20;
  const lines = linesOf(size);
  // The choices of a question, and their continued lines, are one block.
  const first = lines.findIndex((line) => line.startsWith('☐'));
  const block = first < 0 ? [] : lines.slice(first);
  const left = (width - Math.max(...block.map((line) => spanOf(line, { size })))) / 2;
  return pictureText(
    {
      ...drawn,
      ...slide,
      content: [
        element('svg', { ...box, viewBox: `0 0 ${drawn.width} ${drawn.height}` }, drawn.content),
        textAt(heading, { x: margin, y: 21 }, { size: 18 }, 'soft'),
        ...lines.map((line, index) => {
          const y = top + (index + 0.7) * size * 1.3;
          return first >= 0 && index >= first
            ? textAt(line, { x: left, y }, { size })
            : textAt(line, { x: width / 2, y }, { size }, 'mid');
        }),
      ],
    },
    { theme: 'light' },
  );
}
