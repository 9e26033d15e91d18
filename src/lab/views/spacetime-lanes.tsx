import type { RefObject } from 'preact';
import { useEffect, useMemo, useRef, useState } from 'preact/hooks';
import type { Lane, Spacetime } from '../../report/spacetime/diagram.ts';
import type { Lanes } from '../session/lanes.ts';
import { moveLane, resetLanes, showLane } from '../state/layout.ts';

/** The lanes of the diagram. */
export interface LaneHeadsProps {
  /** The ids of the processes, in their original order. */
  readonly ids: readonly string[];
  readonly lanes: Lanes;
  /** The lanes as drawn. */
  readonly drawn: readonly Lane[];
  /** The width of the picture, in its own units. */
  readonly width: number;
  /** The selected lane; empty if there is none. */
  readonly chosen: string;
  readonly choose: (id: string) => void;
  /** The processes that are involved in a violation. */
  readonly offending: ReadonlySet<string>;
}

/** The sticky names of the lanes, which can be dragged, moved with Alt and the arrow keys, or selected. */
export function LaneHeads(props: LaneHeadsProps) {
  const { ids, lanes, drawn, width, chosen, choose, offending } = props;
  const { shown } = lanes;
  const strip = useRef<HTMLDivElement>(null);
  const [atKeys, setAtKeys] = useState('');
  const reached = shown.includes(atKeys) ? atKeys : shown[0];
  const drag = useLaneDrag(strip, { ids, lanes, drawn, width });
  const onKey = (event: KeyboardEvent, id: string) => {
    const by = { ArrowLeft: -1, ArrowRight: 1 }[event.key];
    if (by === undefined) return;
    event.preventDefault();
    if (event.altKey) return moveLane(ids, id, by);
    const next = shown[shown.indexOf(id) + by];
    strip.current?.querySelector<HTMLElement>(`[data-lane="${CSS.escape(next ?? id)}"]`)?.focus();
  };
  return (
    <div
      ref={strip}
      class="lane-heads"
      role="toolbar"
      aria-label="Lanes: Alt with the arrow keys moves one"
    >
      {/* The order of the elements never changes, because moving one would lose the mouse and the focus. */}
      {ids.map((id, place) => {
        const lane = shown.includes(id) ? laneOf(drawn, id) : undefined;
        return (
          lane !== undefined && (
            <button
              type="button"
              key={id}
              data-lane={id}
              class={offending.has(id) ? 'offends' : ''}
              title="Drag it, or move it with Alt and ← →; a click shows more"
              aria-pressed={id === chosen}
              tabIndex={id === reached ? 0 : -1}
              style={`left: ${(lane.x / width) * 100}%; --own: var(--process-${(place % 8) + 1})`}
              onFocus={() => setAtKeys(id)}
              onKeyDown={(event) => onKey(event, id)}
              onPointerDown={(event) => drag.begin(id, event)}
              onPointerMove={drag.move}
              onLostPointerCapture={drag.end}
              onClick={({ detail }) => {
                // A key press has the detail 0. It may come right after a drag.
                if (detail === 0 || !drag.hasMoved()) choose(id === chosen ? '' : id);
              }}
            >
              {id}
            </button>
          )
        );
      })}
    </div>
  );
}

/** Moves a lane by dragging. */
function useLaneDrag(
  strip: RefObject<HTMLDivElement | null>,
  {
    ids,
    lanes: { shown },
    drawn,
    width,
  }: Pick<LaneHeadsProps, 'ids' | 'lanes' | 'drawn' | 'width'>,
) {
  const drag = useRef<{ readonly id: string; hasMoved: boolean } | undefined>(undefined);
  return {
    begin: (id: string, { currentTarget, pointerId, button }: PointerEvent) => {
      if (button !== 0 || !(currentTarget instanceof Element)) return;
      currentTarget.setPointerCapture(pointerId);
      drag.current = { id, hasMoved: false };
    },
    move: ({ clientX }: PointerEvent) => {
      const box = strip.current?.getBoundingClientRect();
      if (drag.current === undefined || box === undefined) return;
      const { id } = drag.current;
      const x = ((clientX - box.left) / box.width) * width;
      const far = (one: string) => Math.abs((laneOf(drawn, one)?.x ?? Infinity) - x);
      const nearest = [...shown].sort((one, other) => far(one) - far(other))[0] ?? id;
      if (nearest === id) return;
      drag.current.hasMoved = true;
      moveLane(ids, id, shown.indexOf(nearest) - shown.indexOf(id));
    },
    // The click event follows, and must be ignored after a drag.
    end: () => void setTimeout(() => (drag.current = undefined)),
    hasMoved: () => drag.current?.hasMoved === true,
  };
}

/** The controls for the selected lane and for hidden lanes. */
export function LaneTools({
  ids,
  lanes: { shown, hidden },
  chosen,
}: Pick<LaneHeadsProps, 'ids' | 'lanes' | 'chosen'>) {
  const place = shown.indexOf(chosen);
  const isMoved = [...shown, ...hidden].some((id, index) => id !== ids[index]);
  return (
    <div class="buttons lane-tools">
      {place >= 0 && (
        <>
          <span>Lane {chosen}:</span>
          <button type="button" disabled={place === 0} onClick={() => moveLane(ids, chosen, -1)}>
            ← Move left
          </button>
          <button
            type="button"
            disabled={place === shown.length - 1}
            onClick={() => moveLane(ids, chosen, 1)}
          >
            Move right →
          </button>
          <button
            type="button"
            disabled={shown.length === 1}
            onClick={() => showLane(chosen, false)}
          >
            Hide
          </button>
        </>
      )}
      {hidden.map((id) => (
        <button type="button" key={id} onClick={() => showLane(id, true)}>
          Show {id}
        </button>
      ))}
      {(isMoved || hidden.length > 0) && (
        <button type="button" onClick={resetLanes}>
          Reset lanes
        </button>
      )}
    </div>
  );
}

function laneOf(drawn: readonly Lane[], id: string): Lane | undefined {
  return drawn.find(({ process }) => process === id);
}

/** Longer diagrams have a minimap. */
export const stepsWithoutMap = 60;
/** The width of the minimap, in pixels. */
export const widthOfMap = 60;

interface MinimapProps {
  readonly diagram: Spacetime;
  /** The ids of the processes, which determine their colors. */
  readonly ids: readonly string[];
  /** The visible width of the diagram. */
  readonly width: number;
  readonly selected: number;
  /** The element that scrolls the diagram. */
  readonly holder: RefObject<HTMLDivElement | null>;
}

/** An overview of a long diagram. A click or a drag scrolls to that position. */
export function Minimap({ diagram, ids, width, selected, holder }: MinimapProps) {
  const { rows, height } = diagram;
  const [seen, setSeen] = useState({ top: 0, part: 1 });
  useEffect(() => {
    const scrolled = holder.current;
    if (scrolled === null) return;
    const look = () => {
      const { scrollTop, scrollHeight, clientHeight } = scrolled;
      setSeen({ top: scrollTop / scrollHeight, part: clientHeight / scrollHeight });
    };
    look();
    scrolled.addEventListener('scroll', look);
    return () => scrolled.removeEventListener('scroll', look);
  }, [diagram, holder]);
  const marks = useMemo(() => [...marksOf(diagram, ids, width)], [diagram, width]);
  const scroll = ({ buttons, currentTarget, clientY }: PointerEvent) => {
    const scrolled = holder.current;
    if (buttons !== 1 || scrolled === null || !(currentTarget instanceof Element)) return;
    const box = currentTarget.getBoundingClientRect();
    const middle = ((clientY - box.top) / box.height) * scrolled.scrollHeight;
    scrolled.scrollTop = middle - scrolled.clientHeight / 2;
  };
  return (
    <svg
      class="minimap"
      viewBox={`0 0 ${width} ${height}`}
      preserveAspectRatio="none"
      // It adds no information, and the diagram itself can be scrolled by keyboard.
      aria-hidden="true"
      onPointerDown={scroll}
      onPointerMove={scroll}
    >
      {marks.map(([colour, way]) => (
        <path key={colour} d={way} style={`fill: var(--${colour})`} />
      ))}
      {rows
        .filter(({ step }) => step === selected)
        .map(({ top, bottom }) => (
          <rect key="selected" class="selected" x={0} y={top} width={width} height={bottom - top} />
        ))}
      <rect class="seen" x={0} y={seen.top * height} width={width} height={seen.part * height} />
    </svg>
  );
}

/** The events as one path per color. One element per step would make this as large as the diagram. */
function marksOf(
  { lanes, happenings }: Spacetime,
  ids: readonly string[],
  width: number,
): ReadonlyMap<string, string> {
  const ways = new Map<string, string>();
  for (const { lane, y, mark } of happenings) {
    const own = lane === undefined ? undefined : lanes[lane];
    const [x, wide] = own === undefined ? [0, width] : [own.x - 30, 60];
    const place = ids.indexOf(own?.process ?? '');
    const colour = place < 0 ? 'muted' : `process-${(place % 8) + 1}`;
    const shown = mark === 'crash' || mark === 'lost' ? 'bad' : colour;
    ways.set(shown, `${ways.get(shown) ?? ''}M${x} ${y - 12}h${wide}v24h${-wide}z`);
  }
  return ways;
}
