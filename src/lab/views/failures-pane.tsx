import { hasNoActions } from '../commands/lesson.ts';
import { playSituation } from '../commands/situations.ts';
import { failuresOf, remainingText, whyNotPossible } from '../session/faults.ts';
import type { OpenProtocol } from '../state/lab.ts';
import { isGuided } from '../state/layout.ts';
import { ActionButton } from './actions-pane.tsx';
import { Pane, useRoving } from './pane.tsx';
import { selectedNode } from '../../traces/simulation/run.ts';

/**
 * The possible failures with their remaining budgets, and the prepared situations. A lesson lists
 * only the failures.
 */
export function FailuresPane({ shown }: { readonly shown: OpenProtocol }) {
  const roving = useRoving<HTMLDivElement>();
  const { model, session } = shown;
  const { enabled, view } = selectedNode(session);
  const isFree = !isGuided.value;
  // Repairs have no budget. A lesson lists them only among the actions.
  const failures = failuresOf(model, view.faults).filter(
    ({ max }) => max !== 0 && (max !== undefined || isFree),
  );
  const situations = isFree ? Object.keys(model.protocol.situations) : [];
  if (hasNoActions.value || (!isFree && failures.length === 0)) return null;
  return (
    <Pane id="failures" title="Failures" keyName="F">
      {failures.length === 0 && <p class="quiet">Crash or freeze a process to allow a failure.</p>}
      <div {...roving}>
        {failures.map((failure) => {
          const steps = [...enabled.entries()].filter(
            ([, { action }]) => action.kind === failure.kind,
          );
          return (
            <div class="failure" data-kind={failure.kind} key={failure.kind}>
              {isFree && (
                <h3>
                  {failure.title} <span class="left-over">{remainingText(failure)}</span>
                </h3>
              )}
              {isFree && steps.length === 0 && (
                <p class="quiet">Not possible now: {whyNotPossible(failure)}.</p>
              )}
              <ul class="actions">
                {steps.map(([choice, step]) => (
                  <li key={choice}>
                    <ActionButton shown={shown} step={step} choice={choice} />
                  </li>
                ))}
              </ul>
            </div>
          );
        })}
        {situations.length > 0 && (
          <div class="situations">
            <h3>Prepared situations</h3>
            <p class="buttons">
              {situations.map((title) => (
                <button key={title} type="button" onClick={() => playSituation(title)}>
                  {title}
                </button>
              ))}
            </p>
          </div>
        )}
      </div>
    </Pane>
  );
}
