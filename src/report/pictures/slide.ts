import { wrap } from '../text-layout.ts';
import type { Face } from './geometry.ts';
import { networkPicture } from './network/network-drawing.ts';
import type { DrawingArea } from './network/network-layout.ts';
import { spanOf, textAt } from './network/pieces.ts';
import { element, pictureText, type Picture } from './svg.ts';

/** The words of a slide. */
export interface SlideText {
  /** The small line at the top, such as the title of the lesson. */
  readonly heading: string;
  readonly headline: string;
  /** The explanation below the headline. */
  readonly rest: string;
  /** The possible answers, if the slide asks a question. They are shown beside the picture. */
  readonly choices?: readonly string[];
}

const size = { width: 1280, height: 720 };
const margin = 40;

/**
 * Makes a slide in the format 16:9, as an SVG document.
 *
 * @param draw - Draws the picture for the room that the words leave. Without it, this is a title
 *   slide.
 */
export function slideOf(
  { heading, headline, rest, choices = [] }: SlideText,
  draw?: (room: DrawingArea) => Picture,
): string {
  const scale = draw === undefined ? 1.6 : 1;
  let y = draw === undefined ? 220 : 22;
  const lines = (text: string, x: number, face: Face, kind?: string) =>
    wrap(text, size.width - margin - x, (part) => spanOf(part, face)).map((line) => {
      y += face.size * 1.35;
      return textAt(line, { x, y: y - face.size / 2 }, face, kind);
    });
  const words = [
    ...lines(heading, margin * scale, { size: 18 * scale }, 'soft'),
    ...lines(headline, margin * scale, { size: 34 * scale, bold: true }),
    ...lines(rest, margin * scale, { size: 21 * scale }, 'soft'),
  ];
  // With room for two lines of explanation, the picture stays in place from one slide to the next.
  y = Math.max(y + 16, 168);
  const room = { width: choices.length > 0 ? 780 : 1200, height: size.height - 28 - y };
  const drawn = draw?.({ ...room, isTouched: false }) ?? networkPicture(size, headline, rest, []);
  const viewBox = `0 0 ${drawn.width} ${drawn.height}`;
  const picture = element('svg', { x: margin, y, ...room, viewBox }, drawn.content);
  const left = margin + room.width + 28;
  const listed = choices.flatMap((choice) => {
    y += 24;
    const box = textAt('☐', { x: left, y: y + 20 }, { size: 24 });
    return [box, ...lines(choice, left + 36, { size: 24 })];
  });
  const content = [picture, ...words, ...listed];
  return pictureText({ ...drawn, ...size, content }, { theme: 'light' });
}
