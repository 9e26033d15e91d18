import { useLayoutEffect } from 'preact/hooks';
import { stimulusText, type Action } from '../../engine/system/action.ts';
import type { FaultKindOn, RepairKind } from '../../protocol/faults.ts';
import type { InFlightPicture } from '../../report/pictures/network/network-picture.ts';
import { withCapital } from '../../report/step-words.ts';
import { selectedNode } from '../../traces/simulation/run.ts';
import { inWordsOfLesson } from '../commands/lesson.ts';
import { changeModel, makeMove, takeAction } from '../commands/steps.ts';
import { cutsOff } from '../session/faults.ts';
import { recoverySettings } from '../session/further-moves.ts';
import { faultMove, faultVerbs } from '../session/main-moves.ts';
import { lessonPlace, movesHere, type OpenProtocol } from '../state/lab.ts';
import { isFigure } from '../state/layout.ts';
import { placeBeside } from './message-row.tsx';

interface ProcessCardProps {
  readonly shown: OpenProtocol;
  readonly picture: InFlightPicture;
  /** The id of the process. */
  readonly id: string;
}

/**
 * What a reader can do to a process: send it a request, let a timer run out, crash, freeze, restart
 * or cut it off.
 */
export function ProcessCard({ shown, picture, id }: ProcessCardProps) {
  useLayoutEffect(() => {
    if (isFigure) crashOrRestart(shown, id);
  }, [id]);
  const box = picture.processes.find((process) => process.id === id);
  if (box === undefined || isFigure) return null;
  const possible = movesHere.value.flatMap((move, choice) => {
    const { action, label, says } = move;
    const does = verbOf(action, id);
    return does === undefined ? [] : [{ does, says, label, action, choice }];
  });
  // A lesson decides which failures its tasks allow.
  const mayFail = box.isUp && !box.isFrozen && lessonPlace.value === undefined;
  const missing = (['crash', 'pause'] as const).filter(
    (name) => mayFail && !possible.some(({ action }) => action.kind === name),
  );
  const step = selectedNode(shown.session);
  const { partition, enabled } = step;
  const canCutOff =
    lessonPlace.value === undefined
      ? partition === undefined && picture.processes.length > 1
      : enabled.some(({ action }) => cutsOff(action, id, shown.model));
  return (
    <div class="envelope-actions process-card" style={placeBeside(box, picture)}>
      <p>
        <strong>{box.name}</strong> <span class="quiet">{box.state}</span>
      </p>
      {possible.length === 0 && !box.isUp && <NoRestart shown={shown} id={id} />}
      <p class="buttons">
        {possible.map(({ does, says, label, action, choice }) => (
          <button key={label} type="button" data-does={label} onClick={() => takeAction(choice)}>
            {says === undefined ? does : inWordsOfLesson(withCapital(says, action))}
          </button>
        ))}
        {[...missing, ...(canCutOff ? (['partition'] as const) : [])].map((name) => {
          const move = faultMove(step, name, id);
          return (
            <button
              key={name}
              type="button"
              data-allows={name}
              aria-disabled={move.kind === 'disabled'}
              title={move.title}
              onClick={() => makeMove(move)}
            >
              {faultVerbs[name]}
            </button>
          );
        })}
      </p>
    </div>
  );
}

/**
 * Explains why a process can't restart. A model with restarts may exist but lack a step of the run,
 * for example because its messages keep their order.
 */
function NoRestart({ shown, id }: Omit<ProcessCardProps, 'picture'>) {
  const recovering = lessonPlace.value === undefined ? recoverySettings(shown, id) : undefined;
  if (recovering === undefined) return <p class="quiet">It can't restart in this model.</p>;
  return (
    <p class="quiet">
      It can't restart: the model with restarts lacks one of your steps.{' '}
      <button type="button" onClick={() => changeModel(recovering)}>
        Go back to before that step
      </button>
    </p>
  );
}

/**
 * Crashes a running process, or restarts a crashed one. An embedded figure does this on a click,
 * because it has no room for the process's menu.
 */
function crashOrRestart({ session }: OpenProtocol, id: string): void {
  const restart = movesHere.value.findIndex(({ action }) => verbOf(action, id) === 'Restart');
  if (restart >= 0) takeAction(restart);
  else makeMove(faultMove(selectedNode(session), 'crash', id));
}

const verbs: Partial<Record<string, string>> = {
  crash: faultVerbs.crash,
  pause: faultVerbs.pause,
  resume: 'Wake',
} satisfies Record<
  Exclude<FaultKindOn<'process'> | RepairKind, 'amnesia' | 'drift' | 'restart' | 'heal'>,
  string
>;

/**
 * What an action does to a process, in a few words. Undefined if the action doesn't belong on the
 * process's card.
 */
function verbOf(action: Action, id: string): string | undefined {
  if (action.kind === 'tick' && Object.keys(action.drift ?? {}).join() === id) {
    return action.drift?.[id] === 1 ? 'Clock runs fast' : 'Clock runs slow';
  }
  if (!('process' in action) || action.process !== id) return undefined;
  if (action.kind === 'stimulus') return `Request: ${stimulusText(action.event)}`;
  if (action.kind === 'timeout') return `Time out: ${action.timer}`;
  if (action.kind === 'restart') return action.amnesia ? 'Restart without its data' : 'Restart';
  // A crash in the middle of a step is offered in the Failures pane instead.
  return action.kind === 'crash' && action.during !== undefined ? undefined : verbs[action.kind];
}
