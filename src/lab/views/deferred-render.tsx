import type { ComponentChildren, FunctionComponent } from 'preact';
import { useEffect, useMemo, useRef, useState } from 'preact/hooks';

interface DeferredProps<Value> {
  readonly value: Value;
  readonly children: (value: Value) => ComponentChildren;
}

/** The delay before something outside the viewport is rendered, in milliseconds. */
const restMs = 200;

/**
 * Defers an expensive component while it is outside the viewport, until its value stops changing.
 * Renders immediately when it is near the viewport.
 */
export function DeferredRender<Value>({ value, children }: DeferredProps<Value>) {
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
  /** Whether to open the details without a click. */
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

/** Renders a component again only if one of its props has changed. */
export function memoized<Props extends object>(
  View: FunctionComponent<Props>,
): FunctionComponent<Props> {
  return (props) => useMemo(() => <View {...props} />, Object.values(props));
}
