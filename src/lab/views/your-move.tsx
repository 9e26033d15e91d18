import { useMemo } from 'preact/hooks';
import type { Action } from '../../engine/system/action.ts';
import { fillOf } from '../../protocol/valid-look.ts';
import { actionSentence } from '../../report/step-words.ts';
import type { IconName } from '../../report/pictures/theme.ts';
import { selectedNode } from '../../traces/simulation/run.ts';
import type { Step } from '../../traces/simulation/step.ts';
import { playing, stopPlaying } from '../commands/player.ts';
import {
  allowAndTake,
  changeModel,
  cutOffProcess,
  repairAll,
  takeAction,
} from '../commands/steps.ts';
import { processCounts } from '../session/faults.ts';
import { movesHere, type OpenProtocol } from '../state/lab.ts';
import { areActionsListed, isNarrow, isSimple } from '../state/layout.ts';
import { amountText } from '../state/what-goes-wrong.ts';
import { Icon } from './header.tsx';

/**
 * The four buttons that act on a running system. The last one partitions the network if there is
 * nothing to repair. A click in the picture does the same to any other process.
 */
export function MoveButtons({ shown }: { readonly shown: OpenProtocol }) {
  const node = selectedNode(shown.session);
  const enabled = movesHere.value;
  const target = mainProcess(node);
  const requestAmong = (moves: typeof node.enabled) => {
    const requests = moves.filter(({ action, isIdle }) => action.kind === 'stimulus' && !isIdle);
    return requests.find(({ action }) => isAt(action, target)) ?? requests[0];
  };
  // Prefer a request that the open model allows to one that needs a larger model.
  const request = requestAmong(node.enabled) ?? requestAmong(enabled);
  const hasFailed =
    node.partition !== undefined ||
    node.state.processes.some(({ alive, paused }) => !alive || paused === true);
  const step = (one: typeof request) =>
    one && { title: actionSentence(one), take: () => takeAction(enabled.indexOf(one)) };
  const atTarget = (verb: string, take: (id: string) => void) =>
    target === undefined
      ? undefined
      : {
          title: `${verb} ${node.looks.processes[target]?.name ?? target}`,
          take: () => take(target),
        };
  const failure = (kind: 'crash' | 'pause', verb: string) =>
    atTarget(verb, (id) => allowAndTake(kind, ({ action }) => isFailureOf(action, kind, id)));
  const canSplit = !hasFailed && node.model.processes.length > 1;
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
        <Move word="Request" icon="plus" does={step(request)} />
        <Move word="Crash" icon="power" does={failure('crash', 'Crash')} />
        <Move word="Freeze" icon="snow" does={failure('pause', 'Freeze')} />
        {canSplit ? (
          <Move word="Split" icon="split" does={atTarget('Cut off', cutOffProcess)} />
        ) : (
          <Move
            word="Heal"
            icon="heal"
            does={hasFailed ? { title: 'Repair all failures', take: repairAll } : undefined}
          />
        )}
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

/** Whether an action crashes or freezes a process between two of its steps. */
function isFailureOf(action: Action, kind: 'crash' | 'pause', id: string): boolean {
  return action.kind === kind && isAt(action, id) && !('during' in action);
}

function isAt(action: Action | undefined, id: string | undefined): boolean {
  return action !== undefined && 'process' in action && action.process === id;
}

/**
 * The running process whose failure matters most: a leader or the holder of a lock, else the first
 * one.
 */
function mainProcess({ state, looks }: Step): string | undefined {
  const running = state.processes.filter(({ alive, paused }) => alive && paused !== true);
  const isInCharge = ({ id }: { readonly id: string }) =>
    ['crown', 'padlock'].includes(fillOf(looks.processes[id] ?? {}) ?? '');
  return (running.find(isInCharge) ?? running[0])?.id;
}

interface MoveProps {
  readonly word: string;
  readonly icon: IconName;
  /** What the button does. Undefined if the move isn't possible now. */
  readonly does: { readonly title: string; readonly take: () => void } | undefined;
}

function Move({ word, icon, does }: MoveProps) {
  return (
    <button type="button" class="btn" disabled={!does} title={does?.title} onClick={does?.take}>
      <Icon name={icon} />
      {word}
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
