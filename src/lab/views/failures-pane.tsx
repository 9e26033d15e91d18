import { hasNoActions } from '../commands/lesson.ts';
import { playSituation } from '../commands/situations.ts';
import { changeModel } from '../commands/steps.ts';
import {
  faultBudgets,
  failuresOf,
  remainingText,
  whyNotPossible,
  type FailureKind,
} from '../session/faults.ts';
import type { OpenProtocol } from '../state/lab.ts';
import { isGuided } from '../state/layout.ts';
import { ActionButton } from './actions-pane.tsx';
import { Pane, useRoving } from './pane.tsx';
import { enabledHere, selectedNode } from '../../traces/simulation/run.ts';

/** The possible failures, with their remaining budgets. */
export function FailuresPane({ shown }: { readonly shown: OpenProtocol }) {
  const roving = useRoving<HTMLDivElement>();
  const { model, session } = shown;
  const all = failuresOf(model, selectedNode(session).view.faults);
  // Repairs have no budget. A lesson lists them only among the actions.
  const isWanted = ({ max }: FailureKind) => max !== 0 && (max !== undefined || !isGuided.value);
  const failures = all.filter(isWanted);
  if (hasNoActions.value || (isGuided.value && failures.length === 0)) return null;
  return (
    <Pane id="failures" title="Failures" keyName="F">
      {failures.length === 0 && <p class="quiet">This model has no failures.</p>}
      <div {...roving}>
        {failures.map((failure) => (
          <FailureKind key={failure.kind} failure={failure} shown={shown} />
        ))}
        <NotAllowed shown={shown} />
        <Situations loaded={shown.loaded} />
      </div>
    </Pane>
  );
}

/** The failures that the model does not allow yet, and why some are impossible. */
function NotAllowed({ shown: { model, settings } }: { readonly shown: OpenProtocol }) {
  const others = faultBudgets(model).filter(({ max }) => max === 0);
  const possible = others.filter(({ whyNot }) => whyNot === undefined);
  const reasons = new Set(others.flatMap(({ whyNot }) => whyNot ?? []));
  if (others.length === 0) return null;
  return (
    <div class="failure not-allowed">
      <h3>Allow more failures</h3>
      <p class="buttons">
        {possible.map(({ name, one }) => (
          <button
            type="button"
            key={name}
            data-allow={name}
            onClick={() => changeModel({ budgets: { ...settings.budgets, [name]: 1 } })}
          >
            {one}
          </button>
        ))}
      </p>
      {[...reasons].map((reason) => (
        <p class="quiet" key={reason}>
          No{' '}
          {others
            .filter(({ whyNot }) => whyNot === reason)
            .map(({ one }) => one)
            .join(', no ')}
          : {reason}.
        </p>
      ))}
    </div>
  );
}

/** Buttons for the prepared situations. */
function Situations({ loaded }: Pick<OpenProtocol, 'loaded'>) {
  const titles = Object.keys(loaded.protocol.situations);
  if (titles.length === 0) return null;
  return (
    <div class="situations">
      <h3>Prepared situations</h3>
      <p class="buttons">
        {titles.map((title) => (
          <button key={title} type="button" onClick={() => playSituation(title)}>
            {title}
          </button>
        ))}
      </p>
    </div>
  );
}

function FailureKind({
  failure,
  shown,
}: {
  readonly failure: FailureKind;
  readonly shown: OpenProtocol;
}) {
  const steps = enabledHere(shown)
    .map((step, choice) => ({ step, choice }))
    .filter(({ step }) => step.action.kind === failure.kind);
  return (
    <div class="failure" data-kind={failure.kind}>
      <h3>
        {failure.title} <span class="left-over">{remainingText(failure)}</span>
      </h3>
      {steps.length === 0 && !(isGuided.value && failure.max === failure.used) && (
        <p class="quiet">Not possible now: {whyNotPossible(failure)}.</p>
      )}
      <ul class="actions">
        {steps.map(({ step, choice }) => (
          <li key={choice}>
            <ActionButton shown={shown} step={step} choice={choice} />
          </li>
        ))}
      </ul>
    </div>
  );
}
