import type { ComponentChildren } from 'preact';
import { useLayoutEffect, useRef, useState } from 'preact/hooks';
import { numberText, svgText, type SvgElement, type Theme } from '../../report/svg.ts';
import { pngOf, downloadFile } from '../commands/export.ts';
import { notices, problemOf, shownTheme } from '../state/page.ts';

interface DrawnProps {
  /** A picture from Faultline, whose labels are escaped. */
  readonly picture: SvgElement;
}

/**
 * Updates a picture in place: unchanged parts keep their elements and highlights, which is much faster than rendering
 * it again.
 */
export function PictureView({ picture }: DrawnProps) {
  const holder = useRef<HTMLDivElement>(null);
  useLayoutEffect(() => {
    if (holder.current !== null) drawInto(holder.current, picture);
  }, [picture]);
  return <div class="drawn" ref={holder} />;
}

/** The source text of each part. */
const sources = new WeakMap<Element, string>();

function drawInto(holder: Element, { name, attributes, children }: SvgElement): void {
  const root = holder.firstElementChild ?? holder.appendChild(svgElement(name));
  for (const [key, value = ''] of Object.entries(attributes)) {
    const text = typeof value === 'number' ? numberText(value) : value;
    if (root.getAttribute(key) !== text) root.setAttribute(key, text);
  }
  const left = new Map<string, Element[]>();
  for (const part of root.children) {
    const source = sources.get(part) ?? '';
    left.set(source, [...(left.get(source) ?? []), part]);
  }
  const wanted = children.map((child) => {
    const source = typeof child === 'string' ? child : svgText(child);
    return { source, part: left.get(source)?.shift() };
  });
  const unwanted = [...left.values()].flat();
  const fresh = svgElement(name);
  fresh.innerHTML = wanted.flatMap(({ source, part }) => (part ? [] : source)).join('');
  const made = [...fresh.children];
  const parts = wanted.map(({ source, part }) => {
    const own = part ?? patched(unwanted, made.shift() as Element);
    sources.set(own, source);
    return own;
  });
  for (const part of unwanted) if (!parts.includes(part)) part.remove();
  let next = root.firstElementChild;
  for (const part of parts) {
    if (part === next) next = next.nextElementSibling;
    else root.insertBefore(part, next);
  }
}

/** A process keeps its element and takes on its new look, so that its fill and its bar change smoothly. */
function patched(earlier: readonly Element[], fresh: Element): Element {
  const id = fresh.getAttribute('data-thing');
  const old =
    id === null ? undefined : earlier.find((one) => one.getAttribute('data-thing') === id);
  if (old !== undefined) patch(old, fresh);
  return old ?? fresh;
}

function patch(old: ChildNode, fresh: ChildNode): void {
  if (!(old instanceof Element && fresh instanceof Element) || old.tagName !== fresh.tagName) {
    old.replaceWith(fresh);
    return;
  }
  for (const name of old.getAttributeNames()) {
    // The lab sets the style of a ring that runs down.
    if (!fresh.hasAttribute(name) && name !== 'style') old.removeAttribute(name);
  }
  for (const { name, value } of fresh.attributes) old.setAttribute(name, value);
  const [was, is] = [[...old.childNodes], [...fresh.childNodes]];
  for (const [at, child] of is.entries()) {
    const own = was[at];
    if (own === undefined) old.append(child);
    else patch(own, child);
  }
  for (const child of was.slice(is.length)) child.remove();
}

function svgElement(name: string): Element {
  return document.createElementNS('http://www.w3.org/2000/svg', name);
}

/** Renders a picture for the available space. Scaling it down would make it hard to read and to click. */
export function FittedPicture({
  children,
}: {
  /** Renders the picture for a width and, if the style sheet gives `.room` one, a height in pixels. */
  readonly children: (width: number, height: number) => ComponentChildren;
}) {
  const room = useRef<HTMLDivElement>(null);
  const [[width, height], setSize] = useState<readonly [number, number]>([0, 0]);
  useLayoutEffect(() => {
    const element = room.current;
    if (element === null) return;
    const look = () => {
      const { clientWidth, clientHeight } = element;
      // A hidden element has no size, so keep the last one.
      if (clientWidth > 0) {
        setSize((before) =>
          before[0] === clientWidth && before[1] === clientHeight
            ? before
            : [clientWidth, clientHeight],
        );
      }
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
  const [own, around] = [part.getBoundingClientRect(), holder.getBoundingClientRect()];
  holder.scrollLeft += own.left + own.width / 2 - around.left - around.width / 2;
  const room = margin * around.height;
  if (own.top - room < around.top || own.bottom + room > around.bottom) {
    holder.scrollTop += own.top + own.height / 2 - around.top - around.height / 2;
  }
}
