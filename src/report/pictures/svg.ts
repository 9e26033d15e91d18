import { inReadingOrder } from '../text-layout.ts';
import { palette } from './theme.ts';
import { apart, fontFamily, textWidth, toward, type Face, type Point } from './geometry.ts';

/** An SVG element as data. */
export interface SvgElement {
  readonly name: string;
  readonly attributes: SvgAttributes;
  readonly children: readonly SvgChild[];
}

/** The content of an element: elements, or the text of a label. */
export type SvgChild = SvgElement | string;

/** Attributes by their names; one that is undefined is left out. */
export type SvgAttributes = Readonly<Record<string, string | number | undefined>>;

/** Makes an element. */
export function element(
  name: string,
  attributes: SvgAttributes = {},
  children: readonly SvgChild[] = [],
): SvgElement {
  return { name, attributes, children };
}

/**
 * Serializes an element, with a line for each child element. A text element stays on one line. The
 * result ends with a line break.
 *
 * Numbers are rounded to hundredths, so equal pictures give equal text on every machine.
 */
export function svgText(root: SvgElement): string {
  return lines(root, '');
}

function lines(one: SvgElement, indent: string): string {
  const { name, children } = one;
  const start = `${indent}<${name}${attributesText(one.attributes)}`;
  if (children.length === 0) return `${start}/>\n`;
  const elements = children.filter((child) => typeof child !== 'string');
  // Keep the pieces of a text on one line, because SVG would render a line break as a space.
  const inside =
    elements.length === children.length && name !== 'text'
      ? `\n${elements.map((child) => lines(child, `${indent}  `)).join('')}${indent}`
      : children.map(svgLine).join('');
  return `${start}>${inside}</${name}>\n`;
}

/** An element, or the text of a label, as text on one line. */
export function svgLine(child: SvgChild): string {
  if (typeof child === 'string') return escaped(child);
  const { name, attributes, children } = child;
  return `<${name}${attributesText(attributes)}>${children.map(svgLine).join('')}</${name}>`;
}

function attributesText(attributes: SvgAttributes): string {
  let text = '';
  for (const name of Object.keys(attributes)) {
    const value = attributes[name];
    if (value === undefined) continue;
    text += ` ${name}="${typeof value === 'number' ? numberText(value) : escaped(value)}"`;
  }
  return text;
}

/** Formats a number for SVG, with at most two decimals. */
export function numberText(value: number): string {
  const rounded = Math.round(value * 100) / 100;
  return String(Object.is(rounded, -0) ? 0 : rounded);
}

const names: Readonly<Record<string, string>> = {
  '&': '&amp;',
  '<': '&lt;',
  '>': '&gt;',
  '"': '&quot;',
  "'": '&#39;',
};

/**
 * Escapes a text for an XML element or attribute. Characters that XML can't hold, such as control
 * characters and lone surrogates, become U+FFFD. Characters that change the direction of the text
 * are escaped.
 *
 * Source: W3C, "Extensible Markup Language (XML) 1.0", §2.2 and §2.4.
 */
export function escaped(text: string): string {
  return isPlain.test(text) ? text : written(text);
}

/** Matches ASCII text without characters that XML must escape, which is the common case. */
const isPlain = /^[ !#-%(-;=?-~]*$/;

function written(text: string): string {
  return inReadingOrder(text)
    .replace(/[^\t\n\r\u0020-\ud7ff\ue000-\ufffd\u{10000}-\u{10ffff}]/gu, '\ufffd')
    .replace(/[&<>"']/g, (character) => names[character] as string);
}

/** How a picture is to be drawn. */
export interface PictureOptions {
  /** The color theme. By default, the picture follows the reader's system. */
  readonly theme?: Theme;
  /**
   * The prefix of the ids in the picture. By default, its kind. Pictures on the same page need
   * different prefixes.
   */
  readonly id?: string;
}

/** A picture: what it shows, in words and in shapes. */
export interface Picture {
  /**
   * The CSS class of the root element, such as `chart`. The picture's rules apply only inside it.
   */
  readonly kind: string;
  /** What the picture shows, in a few words. */
  readonly title: string;
  /** The content of the picture in words, for screen readers. */
  readonly description: string;
  readonly width: number;
  readonly height: number;
  /** The picture's CSS rules, in addition to those that all pictures have. */
  readonly rules: StyleRules;
  readonly content: readonly SvgElement[];
  /** Whether its content has links. */
  readonly hasLinks?: boolean;
  /** The colors that its rules name. By default, {@link themes}. */
  readonly colors?: ThemeColors;
  /** The CSS for animations. A picture with a fixed theme isn't animated. */
  readonly motion?: string;
}

/** The colors of each theme, by their names. */
type ThemeColors = Readonly<Record<keyof typeof themes, Readonly<Record<string, string>>>>;

/** The CSS rules that all pictures share. */
const commonRules: StyleRules = {
  text: `font-family: ${fontFamily}; white-space: pre; fill: var(--ink)`,
  '.backdrop': 'fill: var(--surface)',
};

/**
 * Serializes a picture as an SVG document, for a file or for embedding in a page. The result ends
 * with a line break.
 *
 * The document needs no external font, style or script. Its labels are real text, which can be
 * searched, copied and read aloud.
 */
export function pictureText(picture: Picture, options: PictureOptions = {}): string {
  const { name, attributes, children } = pictureElement(picture, options);
  const views = options.theme === undefined || options.theme === 'auto' ? themeViews : [];
  return svgText(element(name, attributes, [...children, ...views]));
}

/** The targets of addresses such as `chart.svg#dark`, which select a theme. */
const themeViews = (['light', 'dark'] as const).map((id) => element('view', { id }));

/** A whole picture as data. */
export function pictureElement(
  picture: Picture,
  { theme = 'auto', id = picture.kind }: PictureOptions = {},
): SvgElement {
  const { kind, title, description, width, height, content, hasLinks = false } = picture;
  const ids = { title: `${id}-title`, description: `${id}-description` };
  return element(
    'svg',
    {
      xmlns: 'http://www.w3.org/2000/svg',
      class: `faultline-${kind}`,
      // Use the role `group` if there are links, because a screen reader hides the links inside an
      // `img`.
      role: hasLinks ? 'group' : 'img',
      'aria-labelledby': `${ids.title} ${ids.description}`,
      width,
      height,
      viewBox: `0 0 ${width} ${height}`,
    },
    [
      element('title', { id: ids.title }, [title]),
      element('desc', { id: ids.description }, [description]),
      element('style', {}, [`\n${sheetOf(picture, theme)}`]),
      element('rect', { class: 'backdrop', width, height }),
      ...content,
    ],
  );
}

/**
 * Caches the last style sheet for each kind of picture and theme, because the rules hardly ever
 * change.
 */
const sheets = new Map<string, { readonly rules: StyleRules; readonly sheet: string }>();

function sheetOf({ kind, rules, colors, motion = '' }: Picture, theme: Theme): string {
  const known = sheets.get(`${kind} ${theme}`);
  if (known?.rules === rules) return known.sheet;
  const still = styleSheet(`.faultline-${kind}`, theme, { ...commonRules, ...rules }, colors);
  const sheet = theme === 'auto' ? still + motion : still;
  sheets.set(`${kind} ${theme}`, { rules, sheet });
  return sheet;
}

/** The position and alignment of a text. */
export interface TextPlace {
  readonly x: number;
  /** The vertical position of the baseline. */
  readonly y: number;
  /** The CSS class of the text. */
  readonly kind?: string;
  /** Which end of the text is at x; by default the start. */
  readonly anchor?: 'start' | 'middle' | 'end';
}

/** A piece of a line of text that has its own font. */
export interface TextRun extends Face {
  readonly text: string;
  /** The CSS class of the piece. */
  readonly kind: string;
}

/**
 * A line of text.
 *
 * It is as wide as `textWidth` says in every font: where letters are wider than those of Helvetica,
 * they are narrowed, so that no word sticks out of its box.
 */
export function textElement(text: string, place: TextPlace & Face): SvgElement {
  const attributes = { ...placeOf(place), ...setIn(place), ...lengthOf(textWidth(text, place)) };
  return element('text', attributes, [text]);
}

/** Draws a line of text that consists of pieces in different fonts. */
export function runsElement(runs: readonly TextRun[], place: TextPlace): SvgElement {
  const width = runs.reduce((sum, run) => sum + textWidth(run.text, run), 0);
  return element(
    'text',
    { ...placeOf(place), ...lengthOf(width) },
    runs.map((run) => element('tspan', { class: run.kind, ...setIn(run) }, [run.text])),
  );
}

function placeOf({ x, y, kind, anchor }: TextPlace): SvgAttributes {
  return { x, y, class: kind, 'text-anchor': anchor === 'start' ? undefined : anchor };
}

function setIn({ size, bold = false }: Face): SvgAttributes {
  return { 'font-size': size, 'font-weight': bold ? 'bold' : undefined };
}

function lengthOf(width: number): SvgAttributes {
  return width === 0 ? {} : { textLength: width, lengthAdjust: 'spacingAndGlyphs' };
}

/**
 * The corners of an arrowhead, the tip first. Arrowheads are polygons instead of SVG markers, whose
 * ids would clash when a page has two pictures.
 *
 * @param from - A point on the arrow before its tip. If it equals the tip, the head points right.
 * @param length - The distance from the tip to the base, which is also the width of the base.
 */
export function arrowHead(from: Point, tip: Point, length: number): readonly Point[] {
  const back = apart(from, tip) === 0 ? { x: tip.x - 1, y: tip.y } : from;
  return [tip, toward(tip, back, length, -length / 2), toward(tip, back, length, length / 2)];
}

/** Formats points for the `points` attribute of a polygon or a polyline. */
export function pointsText(points: readonly Point[]): string {
  return points.map(({ x, y }) => `${numberText(x)},${numberText(y)}`).join(' ');
}

/**
 * The `d` attribute of a path through some points, with rounded corners.
 *
 * @param radius - The radius of the corners. It is reduced where points are close together.
 */
export function roundedPath(points: readonly Point[], radius: number): string {
  const [first, ...rest] = points;
  if (first === undefined) return '';
  const parts = [`M${at(first)}`];
  for (const [index, point] of rest.entries()) {
    const before = points[index] as Point;
    const after = rest[index + 1];
    if (after === undefined) {
      parts.push(`L${at(point)}`);
      continue;
    }
    const room = Math.min(apart(before, point), apart(point, after)) / 2;
    const bend = Math.min(radius, room);
    parts.push(`L${at(toward(point, before, bend))}`);
    parts.push(`Q${at(point)} ${at(toward(point, after, bend))}`);
  }
  return parts.join(' ');
}

function at({ x, y }: Point): string {
  return `${numberText(x)} ${numberText(y)}`;
}

/**
 * The colors of all pictures, named by their meaning. CSS rules refer to them as `var(--ink)` and
 * so on.
 *
 * Except for the surfaces, the soft colors and `grid`, each has a contrast of at least 4.5 to 1
 * against a surface. A soft color is the fill that goes with the outline color of the same name.
 */
export const themes = { light: themeColors(0), dark: themeColors(1) };

/** @param side - 0 for the light theme, 1 for the dark one. */
function themeColors(side: 0 | 1) {
  return {
    surface: palette.plate[side],
    panel: ['#f6f5f1', '#1f232b'][side] as string,
    ink: palette.ink[side],
    muted: palette['ink-2'][side],
    line: ['#686d78', '#98a0ae'][side] as string,
    grid: ['#d9d7cf', '#3a414c'][side] as string,
    accent: palette['hue-1-line'][side],
    'accent-soft': ['#e7f1ff', '#22324b'][side] as string,
    good: palette.ok[side],
    'good-soft': palette['ok-wash'][side],
    bad: palette.fault[side],
    'bad-soft': palette['fault-wash'][side],
    warn: ['#855600', '#e8b44c'][side] as string,
    'warn-soft': ['#fdf0d2', '#41341a'][side] as string,
    // Processes have the hues of the network picture, in the same order. Text needs darker shades
    // than lines do.
    'process-1': palette['hue-1-line'][side],
    'process-2': ['#8f6500', '#ffcd57'][side] as string,
    'process-3': palette['hue-3-line'][side],
    'process-4': ['#09766e', '#66ddd0'][side] as string,
    'process-5': palette['hue-5-line'][side],
    'process-6': ['#587400', '#c3de6a'][side] as string,
    'process-7': palette.ice[side],
    'process-8': palette['ink-2'][side],
  };
}

/** The name of a colour. */
export type Colour = keyof (typeof themes)['light'];

/** One theme, or what the reader's system asks for. */
export type Theme = keyof typeof themes | 'auto';

/**
 * The CSS rules of a picture: declarations by selector. A key may have commas only between
 * selectors.
 */
export type StyleRules = Readonly<Record<string, string>>;

/**
 * The style sheet of a picture: its colors, and its rules, which apply within the picture only.
 *
 * With the theme `auto`, the colors are custom properties that follow the system, and are light in
 * print. A page can override that with `data-theme="light"` or `"dark"` on an ancestor, or in the
 * URL, as in `<img src="chart.svg#dark">`. With a fixed theme, the colors are written into the
 * rules, for programs without custom properties, such as drawing editors.
 *
 * @param selector - Matches the root of the picture.
 */
export function styleSheet(
  selector: string,
  theme: Theme,
  rules: StyleRules,
  colors: ThemeColors = themes,
): string {
  const own = Object.entries(rules)
    .map(([inside, style]) => `${within(selector, inside)} { ${style} }\n`)
    .join('');
  // The picture is never wider than its container.
  const fitting = `${selector} { max-width: 100%; height: auto }\n`;
  if (theme !== 'auto')
    return fitting + own.replaceAll(/var\(--([\w-]+)\)/g, literal(colors[theme]));
  const dark = declarations(colors.dark);
  return [
    `${selector} { ${declarations(colors.light)} }`,
    `@media screen and (prefers-color-scheme: dark) { ${selector} { ${dark} } }`,
    `${asked(selector, 'light')} { ${declarations(colors.light)} }`,
    `@media screen { ${asked(selector, 'dark')} { ${dark} } }`,
    fitting + own,
  ].join('\n');
}

/**
 * A selector for a picture whose theme is chosen by `data-theme` on an ancestor, or by an address
 * such as `chart.svg#dark`.
 */
function asked(selector: string, theme: keyof typeof themes): string {
  return `:is([data-theme='${theme}'] ${selector}, ${selector}:has(> #${theme}:target))`;
}

/** Prefixes each selector of a comma-separated list with `outer`. */
function within(outer: string, inside: string): string {
  return inside
    .split(',')
    .map((one) => `${outer} ${one.trim()}`)
    .join(', ');
}

/** The custom properties of a theme, as declarations. */
function declarations(colors: ThemeColors['light']): string {
  return Object.entries(colors)
    .map(([name, value]) => `--${name}: ${value};`)
    .join(' ');
}

function literal(colors: ThemeColors['light']) {
  return (_: string, name: string): string => colors[name] ?? 'none';
}
