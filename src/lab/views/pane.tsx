import type { ComponentChildren, RefObject } from 'preact';
import { useLayoutEffect, useRef } from 'preact/hooks';
import { lessonPlace, open } from '../state/lab.ts';
import { hidden, maximizedPane } from '../state/layout.ts';

/** The content of a pane. */
export interface PaneProps {
  /** The id, which keyboard shortcuts refer to. */
  readonly id: string;
  readonly title: string;
  /** The shortcut for this pane. */
  readonly keyName?: string;
  readonly children: ComponentChildren;
}

/** A section with a title. Enter on the title maximizes it. */
export function Pane({ id, title, keyName, children }: PaneProps) {
  const pane = useRef<HTMLElement>(null);
  useKeptFocus(pane);
  const isLarge = maximizedPane.value === id;
  if (hidden.value.has(id)) return null;
  const change = () => (maximizedPane.value = isLarge ? '' : id);
  return (
    <section
      ref={pane}
      class={`pane${isLarge ? ' large' : ''}`}
      id={id}
      aria-labelledby={`${id}-title`}
    >
      <div class="pane-top">
        <h2
          id={`${id}-title`}
          tabIndex={-1}
          onKeyDown={(event) => {
            if (event.key === 'Enter') change();
          }}
        >
          {title}
        </h2>
        {keyName !== undefined && <kbd aria-hidden="true">{keyName}</kbd>}
        <button
          type="button"
          class="size"
          aria-pressed={isLarge}
          aria-label={`${title}: maximize`}
          title={isLarge ? 'Restore' : 'Maximize'}
          onClick={change}
        >
          {isLarge ? '⤡' : '⤢'}
        </button>
      </div>
      {children}
    </section>
  );
}

/**
 * Keeps the focus near the reader's last action. If the focused element disappears, the next one in
 * its place receives the focus, or else the title.
 *
 * @param pane - The pane that is rendered again.
 */
function useKeptFocus(pane: RefObject<HTMLElement | null>): void {
  // The old elements still exist before rendering.
  const places = placesOf(document.activeElement, pane.current);
  useLayoutEffect(() => {
    if (places.length === 0 || document.activeElement !== document.body) return;
    const left = places.find(({ around }) => around.isConnected && stopsIn(around).length > 0);
    const stops = left === undefined ? [] : stopsIn(left.around);
    const next = stops[Math.min(left?.at ?? 0, stops.length - 1)];
    // Scrolling to the title could take the picture out of view while a run plays.
    (next ?? pane.current?.querySelector('h2'))?.focus({ preventScroll: next === undefined });
  });
}

/** The index of the focused element within each of its ancestors in the pane. */
function placesOf(focused: Element | null, pane: HTMLElement | null) {
  const places: { readonly around: Element; readonly at: number }[] = [];
  if (focused === null || pane?.contains(focused) !== true) return places;
  for (let around = focused.parentElement; around !== null; around = around.parentElement) {
    if (around === pane) break;
    places.push({ around, at: stopsIn(around).findIndex((stop) => stop === focused) });
  }
  return places;
}

function stopsIn(around: Element): readonly HTMLElement[] {
  return [...around.querySelectorAll<HTMLElement>('button:enabled:not(.word), summary')];
}

/** The props of a list that is a single tab stop. */
interface Roving<List extends HTMLElement> {
  readonly ref: RefObject<List | null>;
  readonly onFocusIn: () => void;
  readonly onKeyDown: (event: KeyboardEvent) => void;
}

/**
 * Makes a list a single tab stop: the up and down keys move between its buttons. Tab returns to the
 * last one.
 *
 * Source: W3C, "ARIA Authoring Practices Guide", "Managing Focus Within Components Using a Roving
 * tabindex".
 */
export function useRoving<List extends HTMLElement>(): Roving<List> {
  const ref = useRef<List>(null);
  const keepOneStop = () => {
    const stops = rovingStopsIn(ref.current);
    const reached =
      stops.find((stop) => stop === document.activeElement) ??
      stops.find((stop) => stop.hasAttribute('data-reached')) ??
      stops[0];
    for (const stop of stops) {
      const wanted = stop === reached ? '0' : '-1';
      // Setting an attribute, even to the same value, makes the browser recompute styles.
      if (stop.getAttribute('tabindex') === wanted) continue;
      stop.setAttribute('tabindex', wanted);
      stop.toggleAttribute('data-reached', stop === reached);
    }
  };
  // Rendering may add buttons.
  useLayoutEffect(keepOneStop);
  return {
    ref,
    onFocusIn: keepOneStop,
    onKeyDown: (event) => {
      const by = { ArrowUp: -1, ArrowDown: 1 }[event.key];
      const stops = rovingStopsIn(ref.current);
      const at = stops.findIndex((stop) => stop === event.target);
      if (by === undefined || at < 0) return;
      event.preventDefault();
      stops[at + by]?.focus();
    },
  };
}

/** The buttons that can be pressed, in order. */
function rovingStopsIn(list: HTMLElement | null): readonly HTMLElement[] {
  return [...(list?.querySelectorAll<HTMLElement>('button:enabled, summary') ?? [])];
}

/**
 * Scrolls as little as is needed to show an element. In a frame it doesn't, because that would
 * scroll the page around it.
 */
export function scrollToShow(element: Element | null): void {
  if (window.parent === window) element?.scrollIntoView({ block: 'nearest' });
}

/** The branch and stage of the last announcement. */
let told: readonly unknown[] = [];

interface ReachedProps {
  /**
   * The style of the message: `wrong` for a wrong answer, and `sober` for a solved task in which
   * the protocol goes wrong.
   */
  readonly tone?: '' | 'wrong' | 'sober';
  readonly children: ComponentChildren;
}

/** Announces that a goal is reached, and scrolls to the message once per branch. */
export function GoalReached({ tone = '', children }: ReachedProps) {
  const box = useRef<HTMLDivElement>(null);
  useLayoutEffect(() => {
    const session = open.value?.session;
    const now = [session?.nodes[session.tip], lessonPlace.value];
    // Outside a lesson, don't scroll: the headline announces the goal, and the moves should stay in
    // view.
    if (lessonPlace.value !== undefined && now.some((one, index) => one !== told[index])) {
      scrollToShow(box.current);
    }
    told = now;
  }, []);
  return (
    <div class={`reached ${tone}`} role="status" ref={box}>
      {children}
    </div>
  );
}
