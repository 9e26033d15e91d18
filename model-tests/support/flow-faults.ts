import type { FlowLayout } from '#faultline/internal';

type FlowText = FlowLayout['rows'][number]['label'];

/**
 * Finds visible flaws in a picture of a message flow: labels that overlap, stick out or cross the
 * line of a role.
 *
 * @returns One sentence per flaw.
 */
export function flowFaults({ rows, lanes, width, height }: FlowLayout): readonly string[] {
  const boxes = rows.flatMap(({ label, size, states }) =>
    [label, ...(size.text === '' ? [] : [size]), ...states].map((text) => ({
      text: text.text,
      ...spanOf(text),
      y: text.y,
    })),
  );
  return boxes.flatMap(({ text, left, right, y }, index) => [
    ...(text.trim() === '' ? ['words are missing'] : []),
    ...(left < 0 || right > width || y > height - 20 ? [`"${text}" sticks out`] : []),
    ...lanes
      .filter(({ x }) => left < x && x < right)
      .map(({ role }) => `"${text}" stands on the line of ${role}`),
    ...boxes
      .slice(index + 1)
      // From the top of the capital letters to the baseline.
      .filter((other) => Math.abs(other.y - y) < 9 && other.left < right && left < other.right)
      .map((other) => `"${text}" and "${other.text}" overlap`),
  ]);
}

function spanOf({ x, width, anchor }: FlowText) {
  const left = x - { start: 0, middle: width / 2, end: width }[anchor];
  return { left, right: left + width };
}
