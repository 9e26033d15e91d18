import { useLayoutEffect } from 'preact/hooks';
import { eventText, type Action } from '../../engine/system/action.ts';
import type { InFlightPicture } from '../../report/network/network-picture.ts';
import { withCapital } from '../../report/step-words.ts';
import { enabledHere } from '../../traces/simulation/run.ts';
import { inWordsOfLesson } from '../commands/lesson.ts';
import { allowAndTake, takeAction } from '../commands/steps.ts';
import { faultBudgets } from '../session/faults.ts';
import { lessonPlace, type OpenProtocol } from '../state/lab.ts';
import { isFigure } from '../state/layout.ts';
import { placeBeside } from './message-row.tsx';

interface ProcessCardProps {
  readonly shown: OpenProtocol;
  readonly picture: InFlightPicture;
  /** The id of the process. */
  readonly id: string;
}

/** What a reader can do to a process: send it a request, let a timer run out, crash, freeze or restart it. */
export function ProcessCard({ shown, picture, id }: ProcessCardProps) {
  useLayoutEffect(() => {
    if (isFigure) crashOrRestart(shown, id);
  }, [id]);
  const box = picture.processes.find((process) => process.id === id);
  if (box === undefined || isFigure) return null;
  const possible = enabledHere(shown).flatMap(({ action, label, says }, choice) => {
    const does = verbOf(action, id);
    return does === undefined ? [] : [{ does, says, label, action, choice }];
  });
  const missing = faultBudgets(shown.model).flatMap(({ name, whyNot }) => {
    const does = name === 'crash' ? 'Crash' : name === 'pause' ? 'Freeze' : undefined;
    const isListed = possible.some((one) => one.does === does);
    // A lesson decides which failures its tasks allow.
    const isOver = whyNot !== undefined || isListed || lessonPlace.value !== undefined;
    return does === undefined || isOver ? [] : [{ does, name }];
  });
  return (
    <div class="envelope-actions process-card" style={placeBeside(box, picture)}>
      <p>
        <strong>{box.name}</strong> <span class="quiet">{box.state}</span>
      </p>
      {possible.length === 0 && !box.isUp && <p class="quiet">It can't restart in this model.</p>}
      <p class="buttons">
        {possible.map(({ does, says, label, action, choice }) => (
          <button key={label} type="button" data-does={label} onClick={() => takeAction(choice)}>
            {says === undefined ? does : inWordsOfLesson(withCapital(says, action))}
          </button>
        ))}
        {box.isUp &&
          !box.isFrozen &&
          missing.map(({ does, name }) => (
            <button
              key={name}
              type="button"
              data-allows={name}
              onClick={() =>
                allowAndTake(name, ({ action }) => {
                  return action.kind === name && verbOf(action, id) !== undefined;
                })
              }
            >
              {does}
            </button>
          ))}
      </p>
    </div>
  );
}

/** A figure has no room for the card: a click crashes a process, and another restarts it. */
function crashOrRestart(shown: OpenProtocol, id: string): void {
  const restart = enabledHere(shown).findIndex(({ action }) => verbOf(action, id) === 'Restart');
  if (restart >= 0) takeAction(restart);
  else allowAndTake('crash', ({ action }) => verbOf(action, id) === 'Crash');
}

/** What an action does to a process, in a few words. Undefined if it is none of the card. */
function verbOf(action: Action, id: string): string | undefined {
  if (!('process' in action) || action.process !== id) return undefined;
  switch (action.kind) {
    case 'stimulus':
      return `Request: ${eventText(action.event)}`;
    case 'timeout':
      return `Time out: ${action.timer}`;
    case 'crash':
      // Crashes in the middle of a step are among the failures.
      return action.during === undefined ? 'Crash' : undefined;
    case 'restart':
      return action.amnesia ? 'Restart without its data' : 'Restart';
    case 'pause':
      return 'Freeze';
    case 'resume':
      return 'Wake';
    default:
      return undefined;
  }
}
