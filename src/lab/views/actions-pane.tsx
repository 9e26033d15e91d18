import { computed, signal } from '@preact/signals';
import { actionSentence, actionStyles } from '../../report/step-words.ts';
import { isFault } from '../../engine/system/action.ts';
import type { Enabled } from '../../traces/simulation/stepper.ts';
import { askForHint, hint, hintHere } from '../commands/check.ts';
import {
  inWordsOfLesson,
  hasNoActions,
  isQuestionOpen,
  listedChoices,
} from '../commands/lesson.ts';
import { takeAction } from '../commands/steps.ts';
import { guardSurroundings, closedArrows, hasClosedArrows } from '../session/charts.ts';
import { briefEffectsOf, effectsOf, shortNames, wholeSentence } from '../session/wording.ts';
import { open, type OpenProtocol } from '../state/lab.ts';
import { isGuided, isSimple } from '../state/layout.ts';
import { arrowText } from './charts-pane.tsx';
import { OnDemand } from './deferred-render.tsx';
import { Pane, useRoving } from './pane.tsx';
import type { ChartNow } from '../../traces/simulation/chart-now.ts';
import { enabledHere, leadsBackTo, selectedNode } from '../../traces/simulation/run.ts';

const filter = signal('');

/** The names of the listed actions, in their order. */
const listedNames = computed(() => {
  const enabled = open.value === undefined ? [] : enabledHere(open.value);
  return shortNames(listedChoices.value.flatMap((choice) => enabled[choice] ?? []));
});

/** The enabled actions except failures. */
export function ActionsPane({ shown }: { readonly shown: OpenProtocol }) {
  const roving = useRoving<HTMLUListElement>();
  if (hasNoActions.value) return null;
  const enabled = enabledHere(shown);
  const numbered = listedChoices.value.flatMap((choice) => {
    const step = enabled[choice];
    return step === undefined ? [] : [{ step, choice }];
  });
  const all = numbered.filter(({ step }) => !isFault(step.action));
  const isLong = all.length > 6;
  const hasFilter = all.length > (isGuided.value || isSimple.value ? 12 : 6);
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
      {all.length === 0 && (
        <p class="quiet">
          {enabled.length === 0
            ? 'No action is possible.'
            : numbered.length === 0
              ? 'No action would change anything.'
              : 'Only failures are possible.'}
        </p>
      )}
      <ul class="actions" {...roving}>
        {listed.map(({ step, choice }, index) => (
          <li key={choice}>
            {isLong && headOf(step) !== headOf(listed[index - 1]?.step) && <h3>{headOf(step)}</h3>}
            <ActionButton shown={shown} step={step} choice={choice} />
          </li>
        ))}
      </ul>
      <HintLine shown={shown} />
      <NotNow shown={shown} />
    </Pane>
  );
}

/** The heading of a group of actions. */
function headOf(step: Enabled | undefined): string {
  return step === undefined ? '' : actionStyles[step.action.kind].heading;
}

function textOf(step: Enabled): string {
  return `${actionSentence(step)} ${effectsOf(step).join(' ')}`;
}

/** An action that can be taken. */
export interface ActionButtonProps {
  readonly shown: OpenProtocol;
  readonly step: Enabled;
  /** The index of the enabled action. */
  readonly choice: number;
}

/** The action that the reader has pointed at or focused last. */
const pointed = signal<Enabled | undefined>(undefined);

/** Says what the action would do that the reader has pointed at or focused last. */
export function ActionPreview({ shown }: { readonly shown: OpenProtocol }) {
  const step = pointed.value;
  const isHere = step !== undefined && enabledHere(shown).includes(step);
  if (isQuestionOpen.value) return null;
  // The buttons say the same to screen readers.
  return (
    <p class="preview" aria-hidden="true">
      {isHere && <span>{wholeSentence(step)}</span>}
    </p>
  );
}

/** A button that takes an action. See also {@link ActionPreview}. */
export function ActionButton({ shown, step, choice }: ActionButtonProps) {
  const key = listedChoices.value.indexOf(choice) + 1;
  const back = step.isIdle ? undefined : leadsBackTo(shown.session, step);
  const isHinted = hintHere(shown)?.label === step.label;
  const name = inWordsOfLesson(listedNames.value[key - 1] ?? actionSentence(step));
  const point = () => (pointed.value = step);
  return (
    <button
      type="button"
      class={`action${isHinted ? ' hinted' : ''}`}
      data-label={step.label}
      data-kind={step.action.kind}
      onClick={() => takeAction(choice)}
      onPointerEnter={point}
      onFocus={point}
    >
      {key >= 1 && key <= 9 && <kbd aria-hidden="true">{key}</kbd>}
      <span>
        <span class="what">{name}</span>
        {isHinted && <span class="effect">★ next step of the shortest known counterexample</span>}
        {!isQuestionOpen.value && <Effects step={step} name={name} />}
        {back !== undefined && <span class="effect">↺ back to the state of step {back}</span>}
      </span>
    </button>
  );
}

/** The main effects of an action and, for screen readers, all of them. */
function Effects({ step, name }: { readonly step: Enabled; readonly name: string }) {
  const effects = effectsOf(step);
  if (effects.length === 0) return null;
  const isWhole = name === actionSentence(step);
  return (
    <>
      {!isGuided.value && !isSimple.value && (
        <span class="effect" aria-hidden="true">
          {step.isIdle ? '= ' : ''}
          {briefEffectsOf(step).join('; ')}
        </span>
      )}
      <span class="effect unseen">{isWhole ? effects.join('; ') : wholeSentence(step)}</span>
    </>
  );
}

/** Searches for the nearest violation, and shows the result. */
function HintLine({ shown }: { readonly shown: OpenProtocol }) {
  const now = hint.value;
  const here = hintHere(shown);
  const isOfThis = (now.kind === 'running' || now.kind === 'nothing') && now.model === shown.model;
  return (
    <div class="hint-line">
      <button
        type="button"
        onClick={now.kind === 'running' ? now.stop : askForHint}
        aria-pressed={now.kind === 'running'}
      >
        {now.kind === 'running' ? 'Stop searching' : 'Find the nearest violation'}
      </button>{' '}
      <span class="quiet" id="hint">
        {now.kind === 'running' && isOfThis && 'Searching from this state.'}
        {now.kind === 'nothing' && isOfThis && now.words}
        {here !== undefined &&
          `★ leads to ${here.to}: ${here.count} ${here.count === 1 ? 'step' : 'steps'} more.`}
        {now.kind === 'found' &&
          here === undefined &&
          now.way.model === shown.model &&
          'You have left the path of the hint. Search again from here.'}
      </span>
    </div>
  );
}

/** The maximum number of explanations to show. */
const shownMax = 12;

/** Explains why other transitions are not possible now, starting with the nearest. */
function NotNow({ shown }: { readonly shown: OpenProtocol }) {
  const charts = selectedNode(shown.session).charts;
  if (isGuided.value || !charts.some(hasClosedArrows)) return null;
  return (
    <OnDemand class="not-now" summary="Why are other transitions not possible?">
      {() => <Reasons shown={shown} charts={charts} />}
    </OnDemand>
  );
}

interface ReasonsProps {
  readonly shown: OpenProtocol;
  readonly charts: readonly ChartNow[];
}

function Reasons({ shown, charts }: ReasonsProps) {
  const around = guardSurroundings(selectedNode(shown.session));
  const closed = charts
    .flatMap((chart) => closedArrows(chart, around))
    .sort((one, other) => one.distance - other.distance);
  return (
    <>
      <ul>
        {closed.slice(0, shownMax).map(({ process, arrow, why }) => (
          <li key={`${process} ${arrow.name}`}>
            <strong>
              {process}: {arrowText(arrow)}
            </strong>{' '}
            <span class="quiet">{why}</span>
          </li>
        ))}
      </ul>
      {closed.length > shownMax && (
        <p class="quiet">And {closed.length - shownMax} more. The charts list them all.</p>
      )}
    </>
  );
}
