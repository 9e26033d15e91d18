import { useState } from 'preact/hooks';
import { drawingOf } from '../../report/pictures/network/process-look.ts';
import type { CompactDiagram } from '../../report/pictures/spacetime/compact.ts';
import type { Step } from '../../traces/simulation/step.ts';
import type { Lanes } from '../session/lanes.ts';
import { moveLane, resetLanes, showLane } from '../state/layout.ts';
import { looksAt } from './words.tsx';

interface LaneHeadsProps {
  /** The ids of the processes, in their original order. */
  readonly ids: readonly string[];
  readonly lanes: Lanes;
  readonly diagram: CompactDiagram;
  /** The selected step. */
  readonly node: Step;
}

/**
 * The names of the lanes, in the hues of their processes. A click on one offers to move or hide it.
 */
export function LaneHeads({ ids, lanes: { shown, hidden }, diagram, node }: LaneHeadsProps) {
  const [chosen, choose] = useState('');
  const things = drawingOf(node, looksAt(node)).things.filter(({ id }) => ids.includes(id));
  const place = shown.indexOf(chosen);
  const isChanged = ids.some((id, index) => id !== shown[index]);
  // Names that are wider than their lanes are staggered over several lines.
  const widest = Math.min(160, Math.max(...things.map(({ name }) => name.length * 7.7 + 16)));
  const lines = Math.ceil(widest / diagram.plan.gap);
  const tool = (text: string, isPossible: boolean, use: () => void) => (
    <button type="button" class="small" key={text} disabled={!isPossible} onClick={use}>
      {text}
    </button>
  );
  return (
    <>
      <div class="buttons lane-tools">
        {place >= 0 && [
          tool('Move left', place > 0, () => moveLane(ids, chosen, -1)),
          tool('Move right', place < shown.length - 1, () => moveLane(ids, chosen, 1)),
          tool('Hide', shown.length > 1, () => showLane(chosen, false)),
        ]}
        {things
          .filter(({ id }) => hidden.includes(id))
          .map(({ id, name }) => tool(`Show ${name}`, true, () => showLane(id, true)))}
        {isChanged && tool('Reset lanes', true, resetLanes)}
      </div>
      <div class="lane-heads" role="group" aria-label="Lanes">
        {shown.map((id, index) => {
          const { name = id, hue = 0 } = things.find((thing) => thing.id === id) ?? {};
          const x = Math.min(diagram.lanes.get(id) ?? 0, diagram.width + 8 - widest / 2);
          return (
            <button
              type="button"
              key={id}
              data-lane={id}
              aria-pressed={id === chosen}
              style={`left: ${x}px; grid-row: ${1 + (index % lines)}; max-width: ${lines * diagram.plan.gap}px`}
              onClick={() => choose(id === chosen ? '' : id)}
            >
              <span class={`tag h${hue}`}>{name}</span>
            </button>
          );
        })}
      </div>
    </>
  );
}
