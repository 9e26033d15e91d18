import { baseline, toward, type Point } from '../geometry.ts';
import { arrowHead, element, pointsText, textElement, type SvgElement } from '../svg.ts';
import { lineHeight, type MessageArrow, type Label } from './diagram.ts';
import type { Mark } from '../../step-words.ts';

/** How a diagram draws the arrow of a message. */
interface ArrowStyle {
  /** The CSS classes beside `arrow`. */
  readonly kind: string;
  /** The tooltip. */
  readonly says: string;
  readonly headLength: number;
  /** Whether a message that is still in flight ends in a ring instead of a head. */
  readonly isOpenInFlight: boolean;
}

/**
 * Draws the arrow of a message. It stops short of the receiver's mark, and ends in a cross if the
 * message is lost.
 */
export function arrowElement(
  { way, end }: Pick<MessageArrow, 'way' | 'end'>,
  { kind, says, headLength, isOpenInFlight }: ArrowStyle,
): SvgElement {
  const [before, last] = way.slice(-2) as [Point, Point];
  const tip = end === 'received' ? toward(last, before, 6) : last;
  const head =
    end === 'inFlight' && isOpenInFlight
      ? element('circle', { class: 'open', cx: tip.x, cy: tip.y, r: 3 })
      : element('polygon', { points: pointsText(arrowHead(before, tip, headLength)) });
  return element('g', { class: `arrow ${kind}` }, [
    element('title', {}, [says]),
    element('polyline', { points: pointsText([...way.slice(0, -1), tip]) }),
    end === 'lost' ? markElement('lost', tip) : head,
  ]);
}

/**
 * Draws the lines of a label.
 *
 * @param kind - The CSS classes.
 */
export function labelElements(label: Label, kind: string): readonly SvgElement[] {
  const { x, y, width, lines, align, size, bold } = label;
  const at = { left: x, middle: x + width / 2, right: x + width }[align];
  const anchor = ({ left: 'start', middle: 'middle', right: 'end' } as const)[align];
  const height = lineHeight(size);
  return lines.map((line, index) =>
    textElement(line, {
      x: at,
      y: y + index * height + baseline(height, { size }),
      kind,
      anchor,
      size,
      bold,
    }),
  );
}

/** Draws a symbol. Symbols differ in shape, not only in color. */
export function markElement(mark: Mark, { x, y }: Point): SvgElement {
  const polygon = (...corners: readonly (readonly [number, number])[]) =>
    element('polygon', {
      class: `mark ${mark}`,
      points: pointsText(corners.map(([right, down]) => ({ x: x + right, y: y + down }))),
    });
  switch (mark) {
    case 'received':
      return element('circle', { class: 'mark received', cx: x, cy: y, r: 5 });
    case 'local':
    case 'everywhere':
      return element('circle', { class: 'mark local', cx: x, cy: y, r: 4.5 });
    case 'timer':
      return polygon([0, -7], [7, 0], [0, 7], [-7, 0]);
    case 'timerSet':
      return element('path', { class: 'timer-line', d: `M${x} ${y - 7} v14` });
    case 'timerStopped':
      return element('path', { class: 'timer-end', d: `M${x - 5} ${y} h10` });
    case 'restart':
      return polygon([0, -7], [7, 5], [-7, 5]);
    case 'resume':
      return polygon([-5, -6], [7, 0], [-5, 6]);
    case 'crash':
    case 'lost': {
      const arm = mark === 'crash' ? 6 : 5;
      return path(
        mark,
        `M${x - arm} ${y - arm} l${2 * arm} ${2 * arm} m0 ${-2 * arm} l${-2 * arm} ${2 * arm}`,
      );
    }
    case 'pause':
      return path(mark, `M${x - 3} ${y - 6} v12 m6 -12 v12`);
    case 'overtakes':
      return path(mark, `M${x - 5} ${y - 5} l5 5 l-5 5 m6 -10 l5 5 l-5 5`);
    case 'forked':
      return path(mark, `M${x - 5} ${y} h10 m-5 -5 v10`);
  }
}

function path(mark: Mark, d: string): SvgElement {
  return element('path', { class: `mark ${mark}`, d });
}
