import { useMemo } from 'preact/hooks';
import { tellWhatCanGoWrong } from '../commands/check-model.ts';
import { passTime } from '../commands/pass-time.ts';
import { playing } from '../commands/player.ts';
import { changeModel } from '../commands/steps.ts';
import { processCounts } from '../session/faults.ts';
import { checking, open } from '../state/lab.ts';
import { paneLayout } from '../state/layout.ts';
import { SpeedChooser } from './timeline.tsx';

/** Lets time pass, and checks what could go wrong. */
export function TimeButtons() {
  const isRunning = playing.value === 'time';
  return (
    <>
      {' '}
      <p class="buttons time">
        <button type="button" class="strong" id="run" aria-pressed={isRunning} onClick={passTime}>
          {isRunning ? '‖ Stop' : '▶ Run'}
        </button>
        <GoWrongButton />
      </p>
      <p class="buttons counts">
        <CountChooser />
        {paneLayout.value === 'list' && <SpeedChooser />}
      </p>
    </>
  );
}

/** Starts over with another number of processes. */
function CountChooser() {
  const shown = open.value;
  const choice = useMemo(() => shown && processCounts(shown.model), [shown?.model]);
  if (shown === undefined || choice === undefined) return null;
  const { name, counts } = choice;
  return (
    <span class="buttons" role="group" aria-label={name}>
      {name}
      {counts.map((count) => (
        <button
          type="button"
          key={count}
          aria-pressed={count === shown.model.parameters[name]}
          onClick={() => {
            const parameters = { ...shown.settings.parameters, [name]: String(count) };
            changeModel({ parameters }, false);
          }}
        >
          {count}
        </button>
      ))}
    </span>
  );
}

/** Asks whether the protocol can go wrong. While the search runs, the button stops it. */
export function GoWrongButton() {
  const known = checking.value;
  const isRunning = known.kind === 'running';
  return (
    <button
      type="button"
      id="can-fail"
      aria-pressed={isRunning}
      onClick={isRunning ? known.stop : tellWhatCanGoWrong}
    >
      {isRunning ? '‖ Stop checking' : 'Can it go wrong?'}
    </button>
  );
}
