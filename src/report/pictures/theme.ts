// The visual design that the site, the lab and the stories share. Controls use the text color, and
// hues are reserved for the model.

/** The colors by their meaning: one for both themes, or a light and a dark one. */
export const palette = {
  bg: ['#f6f5f1', '#0c0e12'],
  plate: ['#ffffff', '#171a21'],
  ink: ['#16181d', '#eef0f4'],
  'ink-2': ['#575c67', '#a6adba'],
  edge: ['#80858f', '#7c8494'],
  line: ['#e2e0d9', '#2b303b'],
  fault: ['#cc2d1b', '#ff7566'],
  'fault-wash': ['#fdf1ef', '#2c2227'],
  ok: ['#11704a', '#5bd8a0'],
  'ok-wash': ['#e5efeb', '#1e2f2f'],
  ice: ['#2c6a80', '#a5dcee'],
  'ice-wash': ['#e6f4f9', '#1c2c36'],
  'on-hue': ['#11141a'],
  'hue-0': ['#dedcd5', '#b9bfca'],
  'hue-0-line': ['#80858f', '#7c8494'],
  'hue-0-wash': ['#ffffff', '#171a21'],
  'hue-1': ['#85b8ff'],
  'hue-1-line': ['#2166d1', '#85b8ff'],
  'hue-1-wash': ['#e7f1ff', '#212835'],
  'hue-2': ['#ffcd57'],
  'hue-2-line': ['#b07c00', '#ffcd57'],
  'hue-2-wash': ['#fff5dd', '#2c2a26'],
  'hue-3': ['#c9adff'],
  'hue-3-line': ['#7444d6', '#c9adff'],
  'hue-3-wash': ['#f4efff', '#272735'],
  'hue-4': ['#66ddd0'],
  'hue-4-line': ['#0a8077', '#66ddd0'],
  'hue-4-wash': ['#e0f8f6', '#1e2c31'],
  'hue-5': ['#ffa6d4'],
  'hue-5-line': ['#bd2f7b', '#ffa6d4'],
  'hue-5-wash': ['#ffedf6', '#2c2731'],
  'hue-6': ['#c3de6a'],
  'hue-6-line': ['#5f7d00', '#c3de6a'],
  'hue-6-wash': ['#f3f8e1', '#262c28'],
} as const satisfies Readonly<Record<string, readonly [string, string?]>>;

/** The system's fonts, as values of `font-family`. */
export const fonts = {
  sans: 'system-ui, -apple-system, "Segoe UI", Inter, Roboto, sans-serif',
  mono: 'ui-monospace, "SF Mono", "Cascadia Mono", "JetBrains Mono", Menlo, Consolas, monospace',
} as const;

/** The palette as declarations of custom properties, which follow `color-scheme`. */
export const paletteDeclarations = Object.entries<readonly [string, string?]>(palette)
  .map(([name, [light, dark]]) => `--${name}: ${dark ? `light-dark(${light}, ${dark})` : light};`)
  .join(' ');

/**
 * The design tokens, such as colors and fonts, as CSS. They follow the system, or
 * `data-theme="light"` or `"dark"` on the root element.
 *
 * The classes `h0` (neutral) to `h6` select a hue: `--h` fills, `--hl` strokes and `--hw` is a pale
 * ground.
 */
export const tokensCss = `:root { color-scheme: light dark; ${paletteDeclarations}
--sans: ${fonts.sans}; --mono: ${fonts.mono};
--small: 13px; --body: 15px; --large: 32px; --hero: 50px; --radius: 8px; --radius-plate: 16px;
--quick: 120ms; --change: 240ms; --travel: 700ms; --ease: cubic-bezier(.2, 0, 0, 1) }
:root[data-theme='light'] { color-scheme: light }
:root[data-theme='dark'] { color-scheme: dark }
@media (max-width: 640px) { :root { --large: 22px; --hero: 34px } }
@media (prefers-reduced-motion: reduce) { :root { --quick: 0s; --change: 0s; --travel: 0s } }
${[0, 1, 2, 3, 4, 5, 6].map((hue) => `.h${hue} { --h: var(--hue-${hue}); --hl: var(--hue-${hue}-line); --hw: var(--hue-${hue}-wash) }`).join('\n')}
`;

/**
 * The buttons as CSS: `btn` is plain, `btn main` and `btn quiet` are the other two kinds. `big` and
 * `play` are sizes.
 */
export const buttonsCss = `.btn { display: inline-flex; align-items: center; justify-content: center; gap: 7px; box-sizing: border-box; min-height: 36px; padding: 0 13px; flex: none; border: 1px solid var(--line); border-radius: var(--radius); background: var(--plate); color: var(--ink); font: 550 var(--small) var(--sans); text-decoration: none; cursor: pointer; transition: border-color var(--quick) }
.btn:hover { border-color: var(--edge) }
.btn:disabled { opacity: .45; cursor: default }
.btn[hidden] { display: none }
.btn.main { background: var(--ink); border-color: var(--ink); color: var(--bg) }
.btn.quiet { background: none; border-color: transparent; color: var(--ink-2); padding: 0 9px }
.btn.quiet:hover { color: var(--ink) }
.btn.big { min-height: 46px; padding: 0 20px; font-size: var(--body); border-radius: 10px }
.btn.play { width: 48px; height: 48px; padding: 0; border-radius: 50% }
.i { width: 18px; height: 18px; flex: none }
:focus-visible { outline: 2px solid var(--ink); outline-offset: 2px }
@media (max-width: 640px) { .btn { min-height: 44px; min-width: 44px } }
`;

/** An icon in a square of 24 units: a line of some width, a filled area, or both. */
interface Icon {
  readonly line?: string;
  readonly width?: number;
  readonly area?: string;
}

const icons = {
  alert: { line: 'M12 4.5v9.5M12 19.5h.01', width: 3 },
  back: { line: 'M19 12H5M11 6l-6 6 6 6' },
  check: { line: 'M5 12.5l4.7 4.7L19 7.5', width: 2.6 },
  clock: { line: 'M20.5 12a8.5 8.5 0 1 1-17 0 8.5 8.5 0 0 1 17 0zM12 7.5V12l3 2' },
  cross: { line: 'M6.5 6.5l11 11M17.5 6.5l-11 11', width: 2.4 },
  crown: { area: 'M3 7.5l5 4.5 4-7 4 7 5-4.5L19 18H5z' },
  down: { line: 'M7 10l5 5 5-5' },
  find: { line: 'M17 10.5a6.5 6.5 0 1 1-13 0 6.5 6.5 0 0 1 13 0zM15.5 15.5L20 20' },
  heal: { line: 'M3 12h6M6 8.5L9.5 12 6 15.5M21 12h-6M18 8.5L14.5 12l3.5 3.5' },
  menu: { line: 'M4 8h16M4 16h16' },
  moon: { line: 'M20 14.2A8.2 8.2 0 0 1 9.8 4 8.2 8.2 0 1 0 20 14.2z' },
  more: { line: 'M5 12h.01M12 12h.01M19 12h.01', width: 3 },
  next: { line: 'M5 12h14M13 6l6 6-6 6' },
  padlock: {
    line: 'M8 11V8a4 4 0 0 1 8 0v3',
    width: 2.2,
    area: 'M7.5 11.2h9q1.8 0 1.8 1.8v5.5q0 1.8-1.8 1.8h-9q-1.8 0-1.8-1.8V13q0-1.8 1.8-1.8z',
  },
  pause: { area: 'M6.5 5h3v14h-3zM14.5 5h3v14h-3z' },
  pen: { line: 'M4 20l1-4.5L16 4.5 19.5 8l-11 11z' },
  phone: { line: 'M8 3h8q2 0 2 2v14q0 2-2 2H8q-2 0-2-2V5q0-2 2-2zM11 17.5h2' },
  play: { area: 'M8 5l12 7-12 7z' },
  plus: { line: 'M12 5v14M5 12h14' },
  power: { line: 'M12 3v8M7 6.3a8 8 0 1 0 10 0' },
  printer: { line: 'M7 9V4h10v5M7 17H4V9h16v8h-3M7 14h10v6H7z' },
  replay: { line: 'M4.5 12a7.5 7.5 0 1 0 2.5-5.6L4.5 9M4.5 4v5h5' },
  snow: {
    line: 'M12 2.5v19M3.8 7.2l16.4 9.6M3.8 16.8l16.4-9.6M9.5 4l2.5 2.5L14.5 4M9.5 20l2.5-2.5 2.5 2.5M3.8 10.2l3.4-1-.9-3.4M20.2 13.8l-3.4 1 .9 3.4M3.8 13.8l3.4 1-.9 3.4M20.2 10.2l-3.4-1 .9-3.4',
    width: 1.6,
  },
  split: { line: 'M15 3l-6 7.5 6 3L9 21', width: 2.2 },
  ticket: { line: 'M3 6h18v4a2 2 0 0 0 0 4v4H3v-4a2 2 0 0 0 0-4zM9 9v6' },
} as const satisfies Readonly<Record<string, Icon>>;

/** The name of an icon. */
export type IconName = keyof typeof icons;

/**
 * The attributes of the `path` elements of an icon, for a square of 24 units. They draw in
 * `currentColor`.
 */
export function iconPaths(name: IconName): readonly Readonly<Record<string, string | number>>[] {
  const { line, width = 1.9, area }: Icon = icons[name];
  const round = { stroke: 'currentColor', 'stroke-linecap': 'round', 'stroke-linejoin': 'round' };
  return [
    ...(line === undefined ? [] : [{ d: line, fill: 'none', 'stroke-width': width, ...round }]),
    ...(area === undefined
      ? []
      : [{ d: area, fill: 'currentColor', 'stroke-width': 1.5, ...round }]),
  ];
}

/** An icon as HTML, hidden from screen readers: put a word or a label next to it. */
export function iconHtml(name: IconName): string {
  const paths = iconPaths(name).map((path) => {
    const attributes = Object.entries(path).map(([key, value]) => ` ${key}="${value}"`);
    return `<path${attributes.join('')}/>`;
  });
  return `<svg class="i" viewBox="0 0 24 24" aria-hidden="true">${paths.join('')}</svg>`;
}

const logoHalves = [
  'M13.4 1L8.7 10.7L12.9 13.9L10 20H5a4 4 0 0 1-4-4V5a4 4 0 0 1 4-4z',
  'M14 4L11.1 10.1L15.3 13.3L10.6 23H19a4 4 0 0 0 4-4V8a4 4 0 0 0-4-4z',
] as const;

/** The logo, a cracked plate, for a page that includes `tokensCss`. */
export const logoHtml = `<svg width="26" height="26" viewBox="0 0 24 24" aria-hidden="true"><path fill="var(--ink)" d="${logoHalves[0]}"/><path fill="var(--fault)" d="${logoHalves[1]}"/></svg>`;

/** The logo as an SVG file, light or dark like the system. */
export const faviconSvg = `<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 24 24"><style>path{fill:${palette.ink[0]}}path+path{fill:${palette.fault[0]}}@media(prefers-color-scheme:dark){path{fill:${palette.ink[1]}}path+path{fill:${palette.fault[1]}}}</style><path d="${logoHalves[0]}"/><path d="${logoHalves[1]}"/></svg>`;

/** The logo as the `href` of `<link rel="icon">`. */
export const faviconUrl = `data:image/svg+xml,${encodeURIComponent(faviconSvg)}`;
