import type { ChartOutline, RelatedChart } from '../../engine/statechart/chart-outline.ts';
import { element, textElement, type Picture, type SvgElement } from '../svg.ts';
import type { LayoutEngine } from './graph.ts';
import { faces, type Subchart } from './labels.ts';
import { chartLayout, isDrawable, type ChartLayout } from './layout.ts';
import { chartPicture, subchartsIn, type ChartOverlay } from './picture.ts';
import { insideOf } from './simplify.ts';

/** A chart, or the inside of one of its states. */
export interface ChartScope {
  /** The name of the chart. */
  readonly chart: string;
  /** The path of the state; undefined for the whole chart. */
  readonly inside: string | undefined;
}

/** The picture of a chart or of a part of it. */
export interface ChartPage extends ChartScope {
  readonly outline: ChartOutline;
  readonly layout: ChartLayout;
  /** What is known of the chart besides what its author wrote. */
  readonly overlay: ChartOverlay | undefined;
  /** The position among the pages of what a line of the picture names. */
  readonly pageOf: (subchart: Subchart) => number | undefined;
}

/**
 * Lays out a chart, and the machines that run as its actors.
 *
 * @param first - The part to begin with.
 * @param family - All charts, by name.
 * @param overlay - What is known of the first chart.
 * @returns The first part, then the others in the order in which they are named.
 * @throws FaultlineError `FL601` for a first chart that is too large for a picture. The others are left out.
 *
 * Cost: one layout for each of at most 50 pages.
 */
export async function chartPages(
  first: ChartScope,
  family: ReadonlyMap<string, RelatedChart>,
  engine: LayoutEngine,
  overlay?: ChartOverlay,
): Promise<readonly ChartPage[]> {
  const parts = [first];
  const places = new Map([[keyOf(first), 0]]);
  const pages: ChartPage[] = [];
  for (const part of parts) {
    const { children } = family.get(part.chart) as RelatedChart;
    const outline = outlineOf(part, family);
    const known = part.chart === first.chart ? overlay : undefined;
    const layout = await chartLayout(outline, engine, known?.notes);
    const partOf = ({ name }: Subchart): ChartScope | undefined => {
      const child = children.get(name);
      return child === undefined ? undefined : { chart: child, inside: undefined };
    };
    for (const next of subchartsIn(layout).map(partOf)) {
      if (next === undefined || places.has(keyOf(next)) || parts.length === pagesMax) continue;
      if (!isDrawable(outlineOf(next, family))) continue;
      places.set(keyOf(next), parts.length);
      parts.push(next);
    }
    const pageOf = (subchart: Subchart) => {
      const next = partOf(subchart);
      return next && places.get(keyOf(next));
    };
    pages.push({ ...part, outline, layout, overlay: known, pageOf });
  }
  return pages;
}

const pagesMax = 50;

function outlineOf(
  { chart, inside }: ChartScope,
  family: ReadonlyMap<string, RelatedChart>,
): ChartOutline {
  const { outline } = family.get(chart) as RelatedChart;
  return inside === undefined ? outline : (insideOf(outline, inside) ?? outline);
}

function keyOf({ chart, inside }: ChartScope): string {
  return JSON.stringify([chart, inside ?? null]);
}

/** The space above each picture but the first, for the way back. */
const headHeight = 28;

/**
 * Draws all pages in one picture. It shows the first; the names of the others are links that show them instead, in a
 * browser that opens the file.
 *
 * Source: W3C, "Scalable Vector Graphics (SVG) 2", section 16.3, "Linking into SVG content".
 */
export function pagesPicture(pages: readonly ChartPage[]): Picture {
  const pictures = pages.map(({ layout, overlay, pageOf }) =>
    chartPicture(layout, overlay?.marks, overlay?.caption, (subchart) => {
      const page = pageOf(subchart);
      return page === undefined ? undefined : `#${viewOf(page)}`;
    }),
  );
  const [first, ...others] = pictures as [Picture, ...Picture[]];
  if (others.length === 0) return first;
  let top = first.height;
  const added = others.map((picture, index) => {
    const { width, height, content } = picture;
    const y = top;
    top += headHeight + height;
    const back = pages.findIndex(({ layout, pageOf }) =>
      subchartsIn(layout).some((subchart) => pageOf(subchart) === index + 1),
    );
    return [
      element('g', { transform: `translate(0 ${y})` }, [
        element('rect', { class: 'backdrop', width, height: headHeight + height }),
        backLink(back, pages[back] as ChartPage),
        element('g', { transform: `translate(0 ${headHeight})` }, content),
      ]),
      ...view(index + 1, { width, height: headHeight + height }, y),
    ];
  });
  return {
    ...first,
    content: [...first.content, ...view(0, first, 0), ...added.flat()],
  };
}

function viewOf(page: number): string {
  return page === 0 ? 'whole' : `part-${page}`;
}

function backLink(page: number, { layout }: ChartPage): SvgElement {
  const name = layout.states[0]?.key ?? layout.id;
  return element('a', { class: 'link', href: `#${viewOf(page)}` }, [
    textElement(`← ${name}`, { x: 12, y: 20, ...faces.plain }),
  ]);
}

/** What an address such as `chart.svg#part-1` shows, in its own size. */
function view(
  page: number,
  { width, height }: Pick<Picture, 'width' | 'height'>,
  y: number,
): readonly SvgElement[] {
  const id = viewOf(page);
  // In another shape, the neighbors would be seen.
  const size = [
    `width: min(100vw, 100vh * ${width / height}, ${width}px)`,
    `height: min(100vh, 100vw * ${height / width}, ${height}px)`,
  ].join('; ');
  return [
    element('view', { id, viewBox: `0 ${y} ${width} ${height}` }),
    element('style', {}, [`svg:has(> #${id}:target) { ${size} }`]),
  ];
}
