import type { ComponentChildren, FunctionComponent, RefObject } from 'preact';
import { useEffect, useMemo, useRef, useState } from 'preact/hooks';

interface UnhurriedProps<Value> {
  readonly value: Value;
  readonly children: (value: Value) => ComponentChildren;
}

/** The delay before something outside the viewport is rendered, in milliseconds. */
const restMs = 200;

/**
 * Defers an expensive component while it is outside the viewport, until its value stops changing. Renders immediately
 * when it is near the viewport.
 */
export function DeferredRender<Value>({ value, children }: UnhurriedProps<Value>) {
  const holder = useRef<HTMLDivElement>(null);
  const isInSight = useRef(false);
  const drawn = useRef<Value | undefined>(undefined);
  const [, drawAgain] = useState({});
  useEffect(() => {
    const near = { rootMargin: '50%' };
    const observer = new IntersectionObserver((entries) => {
      isInSight.current = entries.at(-1)?.isIntersecting === true;
      if (isInSight.current) drawAgain({});
    }, near);
    if (holder.current !== null) observer.observe(holder.current);
    return () => observer.disconnect();
  }, []);
  if (isInSight.current) drawn.current = value;
  useEffect(() => {
    if (drawn.current === value) return;
    const rest = setTimeout(() => {
      drawn.current = value;
      drawAgain({});
    }, restMs);
    return () => clearTimeout(rest);
  }, [value]);
  return <div ref={holder}>{drawn.current !== undefined && children(drawn.current)}</div>;
}

interface OnDemandProps {
  readonly summary: string;
  readonly class?: string;
  /** Whether to open it without a click. */
  readonly isWanted?: boolean;
  /** Renders the content. */
  readonly children: () => ComponentChildren;
}

/** Details that are only rendered when open. */
export function OnDemand({ summary, isWanted = false, children, ...rest }: OnDemandProps) {
  const [isOpen, setOpen] = useState(false);
  const isShown = isOpen || isWanted;
  return (
    <details
      {...rest}
      open={isShown}
      onToggle={(event) => {
        // Ignore nested elements.
        if (event.target === event.currentTarget) setOpen(event.currentTarget.open);
      }}
    >
      <summary>{summary}</summary>
      {isShown && children()}
    </details>
  );
}

/** The maximum number of rows to show at once. */
const rowsMax = 300;

/** The visible part of a long list. */
export interface ListPart {
  /** The first row, and the one after the last; counted from 0. */
  readonly from: number;
  readonly to: number;
  /** The total number of rows. */
  readonly count: number;
  /** Moves by a number of parts. */
  readonly turn: (by: number) => void;
}

/** Shows the part of a list that contains the selected row, until the reader moves to another. */
export function useListPart(count: number, selected: number): ListPart {
  const [turned, setTurned] = useState({ selected, by: 0 });
  const own = Math.floor(Math.max(0, selected) / rowsMax);
  const by = turned.selected === selected ? turned.by : 0;
  const from = (own + by) * rowsMax;
  return {
    from,
    count,
    to: Math.min(count, from + rowsMax),
    turn: (further) => setTurned({ selected, by: by + further }),
  };
}

/** The controls for a list with several parts. */
export function ListPartTools({
  part,
  label,
}: {
  readonly part: ListPart;
  readonly label: string;
}) {
  const { from, to, count, turn } = part;
  if (count <= rowsMax) return null;
  return (
    <p class="buttons" role="group" aria-label={`Parts of ${label}`}>
      <button type="button" disabled={from === 0} onClick={() => turn(-1)}>
        ← Earlier
      </button>
      <span role="status">
        {from + 1} to {to} of {count}
      </span>
      <button type="button" disabled={to === count} onClick={() => turn(1)}>
        Later →
      </button>
    </p>
  );
}

/** The first and last visible part, counted from 0. */
export interface VisibleParts {
  readonly first: number;
  readonly last: number;
}

/**
 * Tracks which parts of a scrolling element are visible, so that the others need not be rendered.
 *
 * @param partsIn - Computes the visible parts from the scroll position.
 * @returns The parts, and a function that updates them immediately.
 */
export function useVisibleParts(
  holder: RefObject<HTMLElement | null>,
  partsIn: (holder: HTMLElement) => VisibleParts,
): readonly [VisibleParts, () => void] {
  const [parts, setParts] = useState<VisibleParts>({ first: 0, last: 4 });
  const look = () => {
    if (holder.current === null) return;
    const now = partsIn(holder.current);
    setParts((known) => (known.first === now.first && known.last === now.last ? known : now));
  };
  useEffect(() => {
    const scrolled = holder.current;
    if (scrolled === null) return;
    const resized = new ResizeObserver(look);
    resized.observe(scrolled);
    scrolled.addEventListener('scroll', look);
    return () => {
      resized.disconnect();
      scrolled.removeEventListener('scroll', look);
    };
  }, [holder]);
  return [parts, look];
}

/** Renders a component again only if one of its props has changed. */
export function memoized<Props extends object>(
  View: FunctionComponent<Props>,
): FunctionComponent<Props> {
  return (props) => useMemo(() => <View {...props} />, Object.values(props));
}
