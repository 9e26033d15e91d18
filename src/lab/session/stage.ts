import { wrapped, type Face } from '../../report/geometry.ts';
import type { DrawingArea } from '../../report/network/network-layout.ts';
import { drawInFlight, titled } from '../../report/network/network-drawing.ts';
import { inFlightPicture, type InFlightDetails } from '../../report/network/network-picture.ts';
import {
  channelText,
  stagedStep,
  violatorsIn,
  type StagedStep,
} from '../../report/network/network-step.ts';
import { element, pictureText, textElement, type Picture, type Theme } from '../../report/svg.ts';
import type { StateLooks, Step } from '../../traces/simulation/step.ts';
import type { StateRecord } from '../../engine/system/view.ts';
import type { EnvelopeInFlight } from './messages.ts';
import { briefSentence } from '../../report/step-caption.ts';

/** A step, divided into beats; undefined for an initial state. */
export function stagedStepTo({ before, taken, state }: Step): StagedStep | undefined {
  return before && taken && stagedStep(taken.action, before.state, state);
}

/** The messages that were delivered up to a step, in order. */
function deliveredBefore({ path }: Step): readonly string[] {
  return path.flatMap(({ taken }) => {
    if (taken?.action.kind !== 'deliver') return [];
    const { process, from, message } = taken.action;
    return channelText({ ...message, from, to: process });
  });
}

/**
 * The messages in flight that say nothing about what can happen next, in a network that keeps messages: those that were
 * delivered before and would change nothing if they were delivered again, and earlier ones that their receiver ignores.
 *
 * @param flying - The messages in flight, in the order of the state.
 */
export function spentMessages(
  step: Step,
  flying: readonly EnvelopeInFlight[],
): ReadonlySet<number> {
  if (step.model.network.delivery !== 'keeps') return new Set();
  const delivered = new Set(deliveredBefore(step));
  const reached = step.state.processes.filter(({ alive, paused }) => alive && paused !== true);
  const ids = new Set(step.partition === undefined ? reached.map(({ id }) => id) : []);
  return new Set(
    flying.flatMap(({ message, actions, age }, index) => {
      const delivery = actions.find(({ step }) => step.action.kind === 'deliver');
      const isIdle = delivery === undefined || delivery.step.isIdle;
      const isIgnored = delivery === undefined && age > 0 && ids.has(message.to);
      return isIgnored || (isIdle && delivered.has(channelText(message))) ? index : [];
    }),
  );
}

/**
 * The same without messages that were delivered before. A network with `delivery: 'keeps'` can deliver them again, but
 * an audience needs to see what is on its way.
 */
export function clearStepTo(node: Step): StagedStep | undefined {
  const step = stagedStepTo(node);
  if (step === undefined || node.model.network.delivery !== 'keeps') return step;
  const delivered = deliveredBefore(node);
  const earlier = delivered.slice(0, step.action.kind === 'deliver' ? -1 : undefined);
  // The message of this step is on its way, even if it was delivered before.
  const own = delivered[earlier.length];
  const without = (record: StateRecord, texts: readonly string[]): StateRecord => ({
    ...record,
    messages: record.messages.filter((message) => !texts.includes(channelText(message))),
  });
  const before = without(
    step.before,
    earlier.filter((text) => text !== own),
  );
  return stagedStep(step.action, before, without(step.after, delivered));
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
  const drawn = drawnState(step, step.state, { title, violated });
  return pictureText(titled(drawn, step.partition), { theme });
}

/** The picture on a printed sheet is a few centimeters wide, so its processes are close to each other. */
const drawingOfSheet = { width: 440, height: 300, isTouched: false };

/** What a picture on a sheet or a slide shows. */
export interface HandoutOptions extends Pick<StillOptions, 'title' | 'violated'> {
  readonly looks: StateLooks;
  /** Returns the indices of the messages to leave out, besides those that were delivered before. */
  readonly omittedOf: (messages: StateRecord['messages']) => ReadonlySet<number>;
}

/** The state after a step for a printed sheet, as an SVG document. */
export function sheetPicture(step: Step, options: HandoutOptions): string {
  const drawn = drawnHandout(step, options, drawingOfSheet);
  return pictureText(drawn, { theme: 'light' });
}

function drawnHandout(step: Step, { omittedOf, ...options }: HandoutOptions, room: DrawingArea) {
  const record = clearStepTo(step)?.after ?? step.state;
  const omitted = omittedOf(record.messages);
  return drawnState(step, record, { ...options, room, omitted, isBrief: true });
}

function drawnState(
  step: Step,
  record: StateRecord,
  { title, violated, ...details }: Pick<StillOptions, 'title' | 'violated'> & InFlightDetails,
): Picture {
  const { partition, looks } = step;
  const marked = violatorsIn(step, violated);
  const picture = inFlightPicture(record, { partition, looks, marked, ...details });
  return drawInFlight(picture, title, partition);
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
    textElement(line, { x: width / 2, y: top + 64 * index, anchor: 'middle', ...face }),
  );
  const picture = {
    kind: 'in-flight',
    title,
    description: about,
    width,
    height,
    rules: {},
    content,
  };
  return pictureText(picture, { theme: 'light' });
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
    text.split('\n').flatMap((line) => wrapped(line, room, { size }));
  const box = { x: margin, y: margin, width: room, height: drawingOfSlide.height };
  const top = box.y + box.height;
  // A long text is smaller, so that the picture stays large.
  const size =
    [32, 28, 24].find((one) => top + linesOf(one).length * one * 1.3 < slide.height) ?? 20;
  const lines = linesOf(size);
  return pictureText(
    {
      ...drawn,
      ...slide,
      content: [
        element('svg', { ...box, viewBox: `0 0 ${drawn.width} ${drawn.height}` }, drawn.content),
        textElement(heading, { x: margin, y: 27, size: 18 }),
        ...lines.map((line, index) =>
          textElement(line, {
            x: width / 2,
            y: top + (index + 0.8) * size * 1.3,
            anchor: 'middle',
            size,
          }),
        ),
      ],
    },
    { theme: 'light' },
  );
}
