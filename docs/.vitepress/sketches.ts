// The four figures of "Why is it hard?": space-time diagrams of two processes. They show ideas; the
// runs are in the lab.

const top = 56;
const bottom = 136;

const sketches = new Map<string, { readonly says: string; readonly parts: readonly string[] }>([
  [
    'delay',
    {
      says: 'A sends message 1 and then message 2. Message 2 reaches B first.',
      parts: [
        ...lanes(),
        arrow(84, 304, 'h1'),
        arrow(136, 166, 'h2'),
        dot(84, top, 'h1', '1'),
        dot(136, top, 'h2', '2'),
        text(110, top - 26, 'sent in order'),
        text(166, bottom + 22, '2 arrives'),
        text(304, bottom + 22, '1 arrives'),
      ],
    },
  ],
  [
    'loss',
    {
      says: 'A sends a request. B does the work, but its reply is lost, and A times out.',
      parts: [
        ...lanes(),
        arrow(84, 140, 'h1'),
        `<path class="h2 wire" d="M176 ${bottom}l34-44"/>`,
        cross(215, 86),
        dot(84, top, 'h1', ''),
        dot(176, bottom, 'h2 reply', ''),
        `<circle class="event" cx="290" cy="${top}" r="6"/>`,
        text(84, top - 26, 'request'),
        text(176, bottom + 26, 'done'),
        text(262, 92, 'reply lost', 'bad'),
        text(290, top - 26, 'Was it done?'),
      ],
    },
  ],
  [
    'partial failure',
    {
      says: 'B crashes. A keeps running, sends it a message, and hears nothing.',
      parts: [
        ...lanes(128),
        `<path class="lane down" d="M140 ${bottom}H344"/>`,
        cross(128, bottom),
        arrow(160, 216, 'h1'),
        dot(160, top, 'h1', ''),
        `<circle class="event" cx="290" cy="${top}" r="6"/>`,
        text(128, bottom + 26, 'crashes', 'bad'),
        text(290, top - 26, 'Dead, or slow?'),
      ],
    },
  ],
  [
    'no global clock',
    {
      says: 'A sends a message at 10:00:05 by its clock. B receives it at 10:00:03 by its own.',
      parts: [
        ...lanes(),
        arrow(130, 250, 'h1'),
        dot(130, top, 'h1', ''),
        text(130, top - 26, 'sent at 10:00:05'),
        text(250, bottom + 22, 'received at 10:00:03', 'bad'),
      ],
    },
  ],
]);

/** A figure as HTML. */
export function sketchOf(name: string): string {
  const sketch = sketches.get(name);
  if (sketch === undefined) throw new Error(`There is no sketch "${name}".`);
  return `<div class="sketch"><svg viewBox="0 0 360 184" role="img" aria-label="${sketch.says}">${sketch.parts.join('')}</svg></div>`;
}

/** @param end - Where the lane of B ends. */
function lanes(end = 344): readonly string[] {
  const lane = (y: number, to: number, hue: string, name: string) =>
    `<path class="lane" d="M48 ${y}H${to}"/><circle class="${hue} process" cx="32" cy="${y}" r="17"/>${text(32, y, name, 'name')}`;
  return [lane(top, 344, 'h1', 'A'), lane(bottom, end, 'h2', 'B')];
}

/** A message from A to B. */
function arrow(from: number, to: number, hue: string): string {
  const degrees = Math.round((Math.atan2(bottom - top, to - from) * 180) / Math.PI);
  return `<g class="${hue}"><path class="wire" d="M${from} ${top}L${to} ${bottom}"/><path class="head" transform="translate(${to} ${bottom}) rotate(${degrees})" d="M1 0l-12-5v10z"/></g>`;
}

function dot(x: number, y: number, classes: string, label: string): string {
  return `<circle class="dot ${classes}" cx="${x}" cy="${y}" r="10"/>${label && text(x, y, label, 'number')}`;
}

function cross(x: number, y: number): string {
  return `<path class="spark" d="M${x - 6} ${y - 6}l12 12m0-12l-12 12"/>`;
}

function text(x: number, y: number, words: string, kind = ''): string {
  return `<text class="${kind}" x="${x}" y="${y}">${words}</text>`;
}
