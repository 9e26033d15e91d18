import { h, type ComponentChildren } from 'preact';
import { useLayoutEffect, useMemo, useRef, useState } from 'preact/hooks';
import { svgLine, type SvgChild, type SvgElement, type Theme } from '../../report/pictures/svg.ts';
import { pngOf, downloadFile } from '../commands/export.ts';
import { notices, problemOf, shownTheme } from '../state/page.ts';

/**
 * Updates an SVG picture in place. Unchanged parts keep their DOM elements, so focus and animations
 * survive. A changed process keeps its element too, so its color and progress bar change smoothly.
 */
export function PictureView({ picture }: { readonly picture: SvgElement }) {
  return useMemo(() => {
    const counts = new Map<string, number>();
    const parts = picture.children.filter(isElement).map((part) => {
      const id = part.attributes['data-thing'];
      if (id !== undefined) return patchable(part, `thing ${id}`);
      const source = svgLine(part);
      counts.set(source, (counts.get(source) ?? 0) + 1);
      const key = `${counts.get(source)} ${source}`;
      return h(part.name, { ...part.attributes, ...svgMarkup(part.children), key });
    });
    return <div class="drawn">{h('svg', picture.attributes, parts)}</div>;
  }, [picture]);
}

function patchable({ name, attributes, children }: SvgElement, key?: string): ComponentChildren {
  return children.every(isElement)
    ? h(
        name,
        { ...attributes, key },
        children.map((child) => patchable(child)),
      )
    : h(name, { ...attributes, ...svgMarkup(children) });
}

function isElement(child: SvgChild): child is SvgElement {
  return typeof child !== 'string';
}

/** The property that fills an element with parts of a picture. The renderer escapes all texts. */
export function svgMarkup(children: readonly SvgChild[]) {
  return { dangerouslySetInnerHTML: { __html: children.map(svgLine).join('') } };
}

/**
 * Renders a picture for the available space. Scaling it down would make it hard to read and to
 * click.
 */
export function FittedPicture({
  children,
}: {
  /**
   * Renders the picture for a width and, if the style sheet gives `.room` one, a height in pixels.
   */
  readonly children: (width: number, height: number) => ComponentChildren;
}) {
  const room = useRef<HTMLDivElement>(null);
  const [width, setWidth] = useState(0);
  const [height, setHeight] = useState(0);
  useLayoutEffect(() => {
    const element = room.current as HTMLElement;
    const look = () => {
      // A hidden element has no size, so keep the last one.
      if (element.clientWidth === 0) return;
      setWidth(element.clientWidth);
      setHeight(element.clientHeight);
    };
    look();
    const observer = new ResizeObserver(look);
    observer.observe(element);
    return () => observer.disconnect();
  }, []);
  return (
    <div class="fitted">
      <div class="room" ref={room} />
      {width > 0 && children(width, height)}
    </div>
  );
}

interface SavePictureProps {
  /** The file name without its extension. */
  readonly name: string;
  /** Renders the picture as an SVG document. */
  readonly draw: (theme: Theme) => string;
}

/** Saves a picture as SVG, or as PNG with twice the resolution. */
export function SavePicture({ name, draw }: SavePictureProps) {
  const save = async (ending: 'svg' | 'png') => {
    try {
      const svg = draw(shownTheme());
      downloadFile(`${name}.${ending}`, ending === 'svg' ? svg : await pngOf(svg));
    } catch (error) {
      notices.value = [problemOf(error)];
    }
  };
  return (
    <span class="buttons save-picture">
      {(['svg', 'png'] as const).map((ending) => (
        <button
          type="button"
          key={ending}
          aria-label={`Save the picture ${name} as ${ending.toUpperCase()}`}
          onClick={() => void save(ending)}
        >
          {ending.toUpperCase()}
        </button>
      ))}
    </span>
  );
}

/**
 * Scrolls a picture, but not the page, to one of its parts.
 *
 * @param margin - The space to keep above and below, relative to the height of the picture.
 */
export function scrollTo(holder: Element, part: Element, margin = 0): void {
  const own = part.getBoundingClientRect();
  const around = holder.getBoundingClientRect();
  holder.scrollLeft += own.left + own.width / 2 - around.left - around.width / 2;
  const room = margin * around.height;
  if (own.top - room < around.top || own.bottom + room > around.bottom) {
    holder.scrollTop += own.top + own.height / 2 - around.top - around.height / 2;
  }
}

/**
 * The number of the node, event or step of a picture that an element belongs to. Undefined if there
 * is none.
 */
export function drawnNumberAt(target: EventTarget | null, kind: 'node' | 'event' | 'step') {
  const drawn = target instanceof Element ? target.closest<SVGElement>(`[data-${kind}]`) : null;
  return drawn === null ? undefined : Number(drawn.dataset[kind]);
}
