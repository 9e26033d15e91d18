import { iconHtml, type IconName } from './theme.ts';

/**
 * The emblem of a course, as HTML for a page that includes `tokensCss`. It is decorative, and
 * hidden from screen readers.
 *
 * @param id - The id of the course. Any other text gets an empty picture.
 */
export function coursePicture(id: string): string {
  const parts = emblems.get(id)?.() ?? [];
  return `<svg viewBox="0 0 292 112" stroke-width="1.5" stroke-linejoin="round" aria-hidden="true">${parts.join('')}</svg>`;
}

const emblems = new Map<string, () => readonly string[]>([
  ['who-leads', leaderAndLogs],
  ['who-holds-the-lock', frozenAndHolder],
  ['all-or-nothing', lostTransfer],
  ['what-happened-first', pastAndFuture],
]);

function leaderAndLogs(): readonly string[] {
  const cells = [5, 4, 3].flatMap((length, row) =>
    Array.from({ length }, (_, index) => {
      const paint = index < 3 ? solid(index < 2 ? 1 : 3) : `${pale(3)} stroke-dasharray="4 3"`;
      return `<rect x="${108 + 30 * index}" y="${21 + 26 * row}" width="26" height="22" rx="6" ${paint}/>`;
    }),
  );
  return [
    `<circle cx="60" cy="58" r="20" ${solid(3)}/>`,
    icon('crown', 60, 58, 'on-hue'),
    ...cells,
  ];
}

function frozenAndHolder(): readonly string[] {
  return [
    '<path d="M58 25h60l7 7v40l-7 7h-1l-3 5-3-5h-4l-3 9-3-9H75l-2 4-3-4h-4l-3 7-4-7h-1l-7-7V32z" fill="var(--ice-wash)" stroke="var(--ice)"/>',
    '<rect x="58" y="32" width="60" height="40" rx="13" fill="var(--hue-1)" fill-opacity=".3" stroke="var(--ice)" stroke-opacity=".5"/>',
    icon('snow', 88, 52, 'ink'),
    `<rect x="168" y="22" width="72" height="48" rx="13" ${solid(2)}/>`,
    icon('padlock', 204, 46, 'on-hue'),
    '<rect x="168" y="80" width="72" height="10" rx="5" fill="var(--line)"/>',
    `<rect x="168" y="80" width="45" height="10" rx="5" ${solid(2)}/>`,
  ];
}

function lostTransfer(): readonly string[] {
  const amount = (x: number, y: number, size: number, text: string) =>
    `<text x="${x}" y="${y}" text-anchor="middle" fill="var(--ink)" style="font: 650 ${size}px var(--mono)">${text}</text>`;
  const bank = (x: number, hue: number) =>
    `<path d="M${x - 34} 33a34 7.6 0 0 1 68 0v46a34 7.6 0 0 1-68 0zm0 0a34 7.6 0 0 0 68 0" ${pale(hue)}/>${amount(x, 71, 17, '$0')}`;
  return [
    bank(66, 4),
    bank(226, 5),
    '<path d="M104 66h40" stroke="var(--hue-4-line)" stroke-linecap="round" stroke-width="3" stroke-dasharray="0 7" opacity=".6"/>',
    `<circle cx="150" cy="66" r="8" ${solid(4)}/>`,
    icon('cross', 173, 66, 'fault'),
    amount(146, 45, 13, '$100'),
  ];
}

function pastAndFuture(): readonly string[] {
  const event = (x: number, y: number, paint: string) =>
    `<circle cx="${x}" cy="${y}" r="6" ${paint}/>`;
  const concurrent = 'fill="var(--plate)" stroke="var(--ink-2)" stroke-width="2"';
  return [
    '<path d="M24 30h244M24 58h244M24 86h244" stroke="var(--edge)"/>',
    '<path d="M83 33l36 16M193 62l31 16" stroke="var(--ink)" stroke-width="1.75"/>',
    '<path d="M127 52l-11 1 4-9zM232 82l-11-.2 4.6-9z" fill="var(--ink)"/>',
    event(76, 30, solid(1)),
    event(48, 58, solid(1)),
    event(210, 30, concurrent),
    event(100, 86, concurrent),
    '<circle cx="140" cy="58" r="13" fill="var(--plate)" stroke="var(--ink)" stroke-width="2"/>',
    event(140, 58, 'fill="var(--ink)"'),
    `<path d="M186 49l9 9-9 9-9-9zM240 77l9 9-9 9-9-9z" ${solid(2)}/>`,
  ];
}

function solid(hue: number): string {
  return `fill="var(--hue-${hue})" stroke="var(--hue-${hue}-line)"`;
}

function pale(hue: number): string {
  return `fill="var(--hue-${hue}-wash)" stroke="var(--hue-${hue}-line)"`;
}

function icon(name: IconName, x: number, y: number, color: string): string {
  const size = 22;
  const paths = iconHtml(name).replace(/<\/?svg[^>]*>/g, '');
  return `<g transform="translate(${x - size / 2} ${y - size / 2}) scale(${size / 24})" color="var(--${color})">${paths}</g>`;
}
