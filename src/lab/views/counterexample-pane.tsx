import { showsWitness } from '../../protocol/property-scopes.ts';
import { valueText } from '../../report/value-text.ts';
import { codedActionSentence } from '../../report/step-words.ts';
import {
  chooseProperty,
  chosenProperty,
  attemptIn,
  takeStarvedAction,
  cycleIn,
  decidingStepIn,
  endAttempt,
  shortenCounterexample,
  shortening,
  tryToAvoid,
  tryToLeaveCycle,
  type CounterexampleAttempt,
  type DecidingStep,
} from '../commands/counterexample.ts';
import { inWordsOfLesson, isToJudge } from '../commands/lesson.ts';
import { goTo } from '../commands/steps.ts';
import type { NeverTaken } from '../session/violations.ts';
import { repeatedText } from '../session/wording.ts';
import type { OpenProtocol } from '../state/lab.ts';
import { memoized } from './deferred-render.tsx';
import { Pane } from './pane.tsx';
import { readsOf, type Reads } from '../../traces/simulation/property-reads.ts';
import { stepCaption, withCode } from './words.tsx';

/** The first violation of the branch, with its explanation; or how a state was reached. */
export function ViolationPane({ shown }: { readonly shown: OpenProtocol }) {
  const found = decidingStepIn(shown);
  if (found === undefined) return null;
  const { property, node, others } = found;
  const isReached = showsWitness(shown.model.properties[property]?.kind);
  const when = node.depth === 0 ? 'the initial state' : `step ${node.depth}`;
  return (
    <Pane id="found" title={`${isReached ? 'Reached' : 'Violated'} in ${when}`}>
      <p>
        <Statement shown={shown} name={property} />
      </p>
      {node.depth > 0 && <p class="quiet">{withCode(stepCaption(node))}</p>}
      <p class="buttons">
        <button type="button" onClick={() => goTo({ step: node.depth })}>
          Go to that step
        </button>
        {node.depth > 0 && !isReached && (
          <button type="button" onClick={() => tryToAvoid(found)}>
            Try to avoid it
          </button>
        )}
        {node.depth > 0 && <Shortening found={found} />}
      </p>
      <Why name={property} node={node} />
      {others.length > 0 && <Others names={others} />}
    </Pane>
  );
}

/** What a property says, and its name. */
function Statement({ shown, name }: { readonly shown: OpenProtocol; readonly name: string }) {
  return (
    <>
      “{shown.model.properties[name]?.says ?? name}” <code class="quiet">{name}</code>{' '}
    </>
  );
}

function Shortening({ found }: { readonly found: DecidingStep }) {
  const stop = shortening.value;
  return (
    <button
      type="button"
      onClick={() => {
        if (stop === undefined) shortenCounterexample(found);
        else {
          stop();
          shortening.value = undefined;
        }
      }}
    >
      {stop === undefined ? 'Remove unnecessary steps' : 'Stop'}
    </button>
  );
}

/** The other properties that the branch violates. */
function Others({ names }: { readonly names: readonly string[] }) {
  return (
    <p class="buttons">
      Also violated:{' '}
      {names.map((name) => (
        <button type="button" class="small" key={name} onClick={() => chooseProperty(name)}>
          <code>{name}</code>
        </button>
      ))}
    </p>
  );
}

interface WhyProps extends Pick<DecidingStep, 'node'> {
  /** The name of the property. */
  readonly name: string;
}

/** The values that a property read. */
const Why = memoized(({ name, node }: WhyProps) => {
  const property = node.model.protocol.properties[name];
  if (property === undefined) return null;
  const reads = readsOf(property, node.view, node.before?.view);
  if (reads === undefined || reads.before.length + reads.here.length === 0) return null;
  return (
    <details>
      <summary>Values the property read</summary>
      {reads.before.length > 0 && <ReadList title="Before the step" reads={reads.before} />}
      <ReadList title={reads.before.length > 0 ? 'After it' : undefined} reads={reads.here} />
    </details>
  );
});

/**
 * The maximum number of values to show of those that a property read. The last values decide the
 * result.
 */
const shownMax = 12;

interface ReadListProps {
  readonly title: string | undefined;
  readonly reads: Reads['here'];
}

function ReadList({ title, reads }: ReadListProps) {
  const left = reads.length - shownMax;
  return (
    <>
      {title !== undefined && <p class="quiet">{title}:</p>}
      {left > 0 && <p class="quiet">{left} earlier values are not shown.</p>}
      <dl class="values">
        {reads.slice(-shownMax).map(({ path, value }) => (
          <div key={path}>
            <dt>{inWordsOfLesson(path.replace('.context.', ' ').replace('.matches(', ' is ('))}</dt>
            <dd>{valueText(value)}</dd>
          </div>
        ))}
      </dl>
    </>
  );
}

/** The status of an attempt to avoid a violation. */
export function AttemptPane({ shown }: { readonly shown: OpenProtocol }) {
  const attempt = attemptIn(shown);
  if (attempt === undefined) return null;
  const { property } = attempt;
  const isDone =
    attempt.kind === 'awaiting'
      ? attempt.standing.kind === 'met'
      : attempt.kind === 'avoided' || attempt.kind === 'stuck';
  return (
    <Pane id="avoiding" title="Avoid the violation">
      <p>
        <Statement shown={shown} name={property} />
      </p>
      <p class={isDone ? 'reached' : ''} role="status">
        {isDone && <strong class="good">✓ Avoided. </strong>}
        {attempt.kind === 'awaiting' ? awaitingText(attempt) : textOf(attempt)}
      </p>
      <p class="buttons">
        <button type="button" onClick={endAttempt}>
          Back to the violation
        </button>
      </p>
    </Pane>
  );
}

type Awaiting = Extract<CounterexampleAttempt, { kind: 'awaiting' }>;

function textOf({
  kind,
  steps,
  isForEver,
  node: { depth },
}: Exclude<CounterexampleAttempt, Awaiting>): string {
  switch (kind) {
    case 'asked':
      return isForEver
        ? 'From here on, this never happens. Choose a different action, here or earlier, to make it happen.'
        : `The next step violates it. Choose a different action, here or earlier. Can you get past step ${depth} without a violation?`;
    case 'underway':
      return `Step ${steps}: it is not violated yet. Get past step ${depth}.`;
    case 'avoided':
      return `It is not violated after ${steps} steps. Run the checker to see whether it always holds.`;
    case 'stuck':
      return `No action is possible after ${steps} steps, and it is not violated.`;
    case 'violated':
      if (steps === depth) return `Violated again, after ${steps} steps as before.`;
      return `Violated again, after ${steps} steps instead of ${depth}${steps < depth ? ': a shorter counterexample' : ''}.`;
  }
}

/** The status of an attempt to make something happen eventually. */
function awaitingText({ standing, steps }: Awaiting): string {
  switch (standing.kind) {
    case 'met':
      return `It happened in step ${standing.step}. Run the checker to see whether it always happens.`;
    case 'open':
      return standing.isAsked
        ? `Step ${steps}: it has not happened yet. Continue.`
        : `Step ${steps}: nothing requires it yet. Continue.`;
    case 'unfair':
      return `${circleText(standing.start, steps)}, and it has not happened. But this cannot repeat forever: that would be unfair to ${standing.to.join(', ')}. Continue.`;
    case 'never': {
      const { start, because } = standing;
      const what =
        start === steps ? 'Nothing else has to happen' : `${circleText(start, steps)}, forever`;
      return `${what}, so the property is violated again. Fairness does not rule this out: ${because.join('; ')}.`;
    }
  }
}

function circleText(start: number, end: number): string {
  return start + 1 === end
    ? `Step ${end} returns to the state before it`
    : `Steps ${start + 1} to ${end} form a cycle`;
}

/**
 * Explains an infinite run: what repeats, what never happens, and which actions are never taken.
 */
export function CyclePane({ shown }: { readonly shown: OpenProtocol }) {
  const forEver = cycleIn(shown);
  if (forEver === undefined) return null;
  const { start, end, unmet, violated, spared, neverTaken } = forEver;
  const asked = violated.find((name) => name === chosenProperty(shown.session));
  // Until the lesson's question is answered, this pane must not give away the answer.
  const isHidden = isToJudge.value;
  const avoided = isHidden ? undefined : (asked ?? violated[0]);
  return (
    <Pane
      id="for-ever"
      title={asked === undefined ? 'An infinite run' : 'Violated by an infinite run'}
    >
      <p>{repeatedText(start, end)}</p>
      {!isHidden &&
        unmet.map((name) => (
          <p key={name}>
            Never met: <Statement shown={shown} name={name} />
          </p>
        ))}
      {spared.length > 0 && !isHidden && (
        <p>
          The run is too unfair to be a counterexample to <code>{spared.join(', ')}</code>.
        </p>
      )}
      {neverTaken.length === 0 ? (
        <p class="quiet">No other action is possible in the cycle. Change a step before it.</p>
      ) : (
        <>
          <p>Enabled during the cycle, but never taken:</p>
          <ul class="found">
            {neverTaken.slice(0, shownMax).map((one) => (
              <li key={one.label} data-never={one.label}>
                <span>
                  {withCode(inWordsOfLesson(codedActionSentence(one)))}{' '}
                  <span class="quiet">{oftenText(one)}</span>
                </span>
                <button
                  type="button"
                  class="small"
                  aria-label={`Take it now: ${one.label}`}
                  onClick={() => takeStarvedAction(one)}
                >
                  Take it now
                </button>
              </li>
            ))}
          </ul>
          {neverTaken.length > shownMax && (
            <p class="quiet">And {neverTaken.length - shownMax} more.</p>
          )}
        </>
      )}
      {avoided !== undefined && end > 0 && (
        <p class="buttons">
          <button type="button" onClick={() => tryToLeaveCycle(avoided, start)}>
            Try to avoid it
          </button>
        </p>
      )}
    </Pane>
  );
}

/**
 * Says how often a starved action is enabled. Weak fairness covers actions that are always enabled,
 * and strong fairness also those that are enabled repeatedly.
 */
function oftenText({ after, states }: NeverTaken): string {
  return after.length === states
    ? 'always enabled'
    : `enabled in ${after.length} of its ${states} states`;
}
