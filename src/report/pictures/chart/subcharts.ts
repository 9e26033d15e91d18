import type { ChartOutline, RelatedChart } from '../../../engine/statechart/chart-outline.ts';
import { largest } from '../geometry.ts';
import { element, textElement, type Picture, type SvgElement } from '../svg.ts';
import type { LayoutEngine } from './graph.ts';
import { faces, type Subchart } from './labels.ts';
import { isDrawable, type ChartLayout } from './layout.ts';
import { pageLayout } from './page-layout.ts';
import { chartPicture, subchartsIn, type ChartOverlay } from './picture.ts';
import { insideOf, withShortLabels } from './simplify.ts';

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
  /** The results to draw on top of the chart, such as coverage counts. */
  readonly overlay: ChartOverlay | undefined;
  /** The index of the page that shows a subchart. */
  readonly pageOf: (subchart: Subchart) => number | undefined;
}

/**
 * Lays out a chart, its collapsed states, and the machines that run as its actors, each as a
 * separate picture.
 *
 * @param first - The part to begin with.
 * @param family - All charts, by name.
 * @param overlay - The results to draw on the first chart.
 * @returns The first part, then the others: collapsed states right after their overview, machines
 *   in the order in which they are named.
 * @throws FaultlineError `FL601` for a first chart that is too large for a picture. Other charts
 *   that are too large are left out.
 *
 * Cost: one layout for each picture, of at most 50 machines.
 */
export async function chartPages(
  first: ChartScope,
  family: ReadonlyMap<string, RelatedChart>,
  engine: LayoutEngine,
  overlay?: ChartOverlay,
): Promise<readonly ChartPage[]> {
  const places = new Map<string, number>();
  const pages: ChartPage[] = [];
  // The loop also visits the machines that it appends to this list.
  const machines = [first];
  const addPage = async (part: ChartScope): Promise<void> => {
    const { children } = family.get(part.chart) as RelatedChart;
    const outline = outlineOf(part, family);
    const known = part.chart === first.chart ? overlay : undefined;
    // The picture of a collapsed state uses the same short labels as the chart's overview.
    const isPart = part !== first && part.inside !== undefined;
    const layout = await pageLayout(
      isPart ? withShortLabels(outline) : outline,
      engine,
      known?.notes,
    );
    const partOf = ({ kind, name }: Subchart): ChartScope | undefined => {
      if (kind === 'state') return { chart: part.chart, inside: name };
      const child = children.get(name);
      return child === undefined ? undefined : { chart: child, inside: undefined };
    };
    const pageOf = (subchart: Subchart) => {
      const next = partOf(subchart);
      return next && places.get(keyOf(next));
    };
    places.set(keyOf(part), pages.length);
    pages.push({ ...part, outline, layout, overlay: known, pageOf });
    for (const next of subchartsIn(layout).map(partOf)) {
      if (next === undefined || places.has(keyOf(next))) continue;
      if (next.inside !== undefined) await addPage(next);
      else if (machines.length < machinesMax && isDrawable(outlineOf(next, family))) {
        if (!machines.some((other) => keyOf(other) === keyOf(next))) machines.push(next);
      }
    }
  };
  for (const machine of machines) await addPage(machine);
  return pages;
}

const machinesMax = 50;

/**
 * Lays out a chart and its collapsed states, without the machines that it runs. See
 * {@link chartPages}.
 */
export function outlinePages(
  outline: ChartOutline,
  engine: LayoutEngine,
  overlay?: ChartOverlay,
): Promise<readonly ChartPage[]> {
  const family = new Map([[outline.id, { outline, children: new Map<string, string>() }]]);
  return chartPages({ chart: outline.id, inside: undefined }, family, engine, overlay);
}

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

/** The space above each picture but the first, for the link back. */
const headHeight = 28;

/**
 * Combines all pictures of a chart in one SVG, which shows the first chart with its collapsed
 * states below it. If a browser opens the file, a click on the name of another chart switches to
 * that chart.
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
  const actorsStart = pages.findIndex(({ inside }, index) => index > 0 && inside === undefined);
  const shown = actorsStart < 0 ? pictures : pictures.slice(0, actorsStart);
  const size = {
    width: largest(shown.map(({ width }) => width)),
    height: shown.reduce((sum, { height }) => sum + headHeight + height, -headHeight),
  };
  return {
    ...first,
    ...size,
    description: shown.map(({ description }) => description).join(' '),
    content: [...first.content, ...view(0, size, 0), ...added.flat()],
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

/** An SVG `view`, so that an address such as `chart.svg#part-1` shows one page at its own size. */
function view(
  page: number,
  { width, height }: Pick<Picture, 'width' | 'height'>,
  y: number,
): readonly SvgElement[] {
  const id = viewOf(page);
  // The picture must have the aspect ratio of the page, or parts of the neighboring pages would
  // show.
  const size = [
    `width: min(100vw, 100vh * ${width / height}, ${width}px)`,
    `height: min(100vh, 100vw * ${height / width}, ${height}px)`,
  ].join('; ');
  return [
    element('view', { id, viewBox: `0 ${y} ${width} ${height}` }),
    element('style', {}, [`svg:has(> #${id}:target) { ${size} }`]),
  ];
}
