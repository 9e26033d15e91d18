import { signal } from '@preact/signals';
import { useLayoutEffect, useRef } from 'preact/hooks';
import { actionSentence, actionStyles } from '../../report/step-words.ts';
import { fullLabelOf, isFault } from '../../engine/system/action.ts';
import type { Enabled } from '../../traces/simulation/stepper.ts';
import { askForHint, hintHere } from '../commands/check.ts';
import { hasNoActions, isQuestionOpen, listedChoices, nameOfMove } from '../commands/lesson.ts';
import { takeAction } from '../commands/steps.ts';
import { moveHint } from '../commands/tutor.ts';
import { effectsOf, wholeSentence } from '../session/wording.ts';
import { movesHere, type OpenProtocol } from '../state/lab.ts';
import { areActionsListed, isFilterWanted, isGuided, isSimple } from '../state/layout.ts';
import { Pane, scrollToShow, useRoving } from './pane.tsx';
import { enabledHere, leadsBackTo, selectedNode } from '../../traces/simulation/run.ts';

const filter = signal('');

/** The enabled actions except failures. */
export function ActionsPane({ shown }: { readonly shown: OpenProtocol }) {
  const roving = useRoving<HTMLUListElement>();
  if (hasNoActions.value || (isSimple.value && !areActionsListed.value)) return null;
  const numbered = listedChoices.value.flatMap((choice) => {
    const step = movesHere.value[choice];
    return step === undefined ? [] : [{ step, choice }];
  });
  const all = numbered.filter(({ step }) => !isFault(step.action));
  const isLong = all.length > 6 && !isSimple.value;
  const unfilteredMax = isSimple.value ? 20 : isGuided.value ? 12 : 6;
  const hasFilter = isFilterWanted.value || all.length > unfilteredMax;
  const wanted = hasFilter ? filter.value.toLowerCase() : '';
  const listed =
    wanted === '' ? all : all.filter(({ step }) => textOf(step).toLowerCase().includes(wanted));
  return (
    <Pane id="actions" title="What happens next?" keyName="A">
      {hasFilter && (
        <input
          id="filter"
          type="search"
          aria-label="Filter the actions"
          placeholder="filter  /"
          value={filter.value}
          onInput={({ currentTarget }) => (filter.value = currentTarget.value)}
        />
      )}
      {all.length === 0 && <p class="quiet">{whyNoAction(shown, numbered.length > 0)}</p>}
      <ul class="actions" {...roving}>
        {listed.map(({ step, choice }, index) => (
          <li key={choice}>
            {isLong && headOf(step) !== headOf(listed[index - 1]?.step) && <h3>{headOf(step)}</h3>}
            <ActionButton shown={shown} step={step} choice={choice} />
          </li>
        ))}
      </ul>
      <HintLine shown={shown} />
    </Pane>
  );
}

function whyNoAction({ session }: OpenProtocol, hasFailures: boolean): string {
  const step = selectedNode(session);
  if (step.enabled.length === 0) return 'No action is possible.';
  return hasFailures ? 'Only failures are possible.' : 'No action would change anything.';
}

/** The heading of a group of actions. */
function headOf(step: Enabled | undefined): string {
  return step === undefined ? '' : actionStyles[step.action.kind].heading;
}

function textOf(step: Enabled): string {
  return `${actionSentence(step)} ${effectsOf(step).join(' ')}`;
}

/** An action that can be taken. */
interface ActionButtonProps {
  readonly shown: OpenProtocol;
  readonly step: Enabled;
  /** The index of the enabled action. */
  readonly choice: number;
}

/** A button that takes an action. Its title says what it does, to screen readers, too. */
export function ActionButton({ shown, step, choice }: ActionButtonProps) {
  const key = listedChoices.value.indexOf(choice) + 1;
  const isFurther = choice >= enabledHere(shown).length;
  const back = step.isIdle || isFurther ? undefined : leadsBackTo(shown.session, step);
  const isHinted = hintHere(shown).label === fullLabelOf(step.action);
  const isAdvised = moveHint.value?.choice === choice;
  const button = useRef<HTMLButtonElement>(null);
  useLayoutEffect(() => scrollToShow(isAdvised ? button.current : null), [isAdvised]);
  const name = nameOfMove(step);
  return (
    <button
      ref={button}
      type="button"
      class={`action${isHinted || isAdvised ? ' hinted' : ''}`}
      data-label={step.label}
      data-kind={step.action.kind}
      title={isQuestionOpen.value ? undefined : wholeSentence(step)}
      onClick={() => takeAction(choice)}
    >
      {key >= 1 && key <= 9 && <kbd aria-hidden="true">{key}</kbd>}
      <span>
        <span class="what">{name}</span>
        {isHinted && <span class="effect">★ next step of the shortest known counterexample</span>}
        {back !== undefined && <span class="effect">↺ back to the state of step {back}</span>}
      </span>
    </button>
  );
}

/** Searches for the nearest violation, and shows the result. */
function HintLine({ shown }: { readonly shown: OpenProtocol }) {
  const { stop, text } = hintHere(shown);
  return (
    <div class="hint-line">
      <button type="button" onClick={stop ?? askForHint}>
        {stop === undefined ? 'Find the nearest violation' : 'Stop searching'}
      </button>{' '}
      <span class="quiet" id="hint">
        {text}
      </span>
    </div>
  );
}
