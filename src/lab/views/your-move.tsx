import { useMemo } from 'preact/hooks';
import type { IconName } from '../../report/pictures/theme.ts';
import { selectedNode } from '../../traces/simulation/run.ts';
import { playing, stopPlaying } from '../commands/player.ts';
import { changeModel, makeMove } from '../commands/steps.ts';
import { processCounts } from '../session/faults.ts';
import { mainMoves } from '../session/main-moves.ts';
import { movesHere, type OpenProtocol } from '../state/lab.ts';
import { areActionsListed, isNarrow, isSimple } from '../state/layout.ts';
import { amountText } from '../state/what-goes-wrong.ts';
import { Icon } from './header.tsx';

const moveIcons = {
  Request: 'plus',
  Crash: 'power',
  Freeze: 'snow',
  Split: 'split',
  Heal: 'heal',
} as const satisfies Record<string, IconName>;

/**
 * The four buttons that act on a running system. A click in the picture does the same to any other
 * process. A disabled button still takes the focus and a tap, so that it can give its reason.
 */
export function MoveButtons({ shown }: { readonly shown: OpenProtocol }) {
  return (
    <>
      <div class="move-top">
        <h2 id="moves-title" tabIndex={-1}>
          Your move
        </h2>
        {isSimple.value && <ListSwitch />}
        <CountChooser shown={shown} />
      </div>
      <p class="moves">
        {mainMoves(selectedNode(shown.session), movesHere.value).map(({ word, move }, place) => (
          <button
            type="button"
            class="btn"
            key={place}
            aria-disabled={move.kind === 'disabled'}
            title={move.title}
            onClick={() => makeMove(move)}
          >
            <Icon name={moveIcons[word]} />
            {word}
          </button>
        ))}
      </p>
    </>
  );
}

/**
 * Shows or hides the list of the steps that can happen next. Opening the list stops simulated time.
 */
function ListSwitch() {
  const isOpen = areActionsListed.value && playing.value !== 'time';
  const change = () => {
    stopPlaying();
    areActionsListed.value = !isOpen;
    // A phone has room for the picture and the moves, but not for the headline, too.
    if (!isOpen && isNarrow.value) {
      requestAnimationFrame(() => document.querySelector('.columns')?.scrollIntoView());
    }
  };
  return (
    <button type="button" class="bare" aria-expanded={isOpen} onClick={change}>
      All moves
    </button>
  );
}

/** Starts over with another number of processes. */
function CountChooser({ shown: { model, settings } }: { readonly shown: OpenProtocol }) {
  const choice = useMemo(() => processCounts(model), [model]);
  if (choice === undefined) return null;
  const { name, now, counts } = choice;
  return (
    <select
      id="count"
      class="bare"
      aria-label={`Number of ${name}`}
      value={String(now)}
      onChange={({ currentTarget: { value } }) =>
        changeModel({ parameters: { ...settings.parameters, [name]: value } }, false)
      }
    >
      {[...new Set([...counts, now])].map((count) => (
        <option key={count} value={String(count)}>
          {amountText(name, count)}
        </option>
      ))}
    </select>
  );
}
