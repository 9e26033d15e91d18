import { useEffect, useMemo } from 'preact/hooks';
import type { ComponentChildren } from 'preact';
import { tipOf } from '../../traces/simulation/run.ts';
import { lookUnasked, unanswered, verdictFor, withRecordedNo } from '../commands/check-model.ts';
import { chosenProperty, cycleIn, decidingStepIn } from '../commands/counterexample.ts';
import { isUnsaved } from '../commands/editor.ts';
import { verdict, type OpenProtocol, type ShownAnswer } from '../state/lab.ts';
import { isNarrow } from '../state/layout.ts';
import { harmHeadline, isTradeOff } from '../state/what-goes-wrong.ts';
import { commandFor, leftOutTexts, usualSearch, type Headline } from '../state/worker-messages.ts';
import { Icon } from './header.tsx';
import { MutationSelect } from './model-pane.tsx';

interface VerdictProps {
  readonly shown: OpenProtocol;
  /** The menu, and what is beside it. */
  readonly children?: ComponentChildren;
}

const signs = {
  Yes: { tone: 'bad', icon: 'cross' },
  No: { tone: 'good', icon: 'check' },
  'Not known yet': undefined,
} as const;

/** The headline: whether the protocol can go wrong, with what was checked below it. */
export function VerdictHeadline({ shown, children }: VerdictProps) {
  const { entry, model } = shown;
  const known = useVerdict(shown);
  const { word, claim, line, details, offer, repeat, leftOut } = known;
  const scope = scopeOf(known);
  const sign = signs[word];
  const answer = scope === undefined ? word : `${word}, ${scope}`;
  // An answer about a mutation must not read as one about the protocol.
  const bug = model.protocol.mutations[model.mutation ?? '']?.says;
  const question = `${bug === undefined ? '' : ' with a bug'}: can it go wrong?`;
  // On a phone, the claim has a line of its own, with half the room. Elsewhere, a button may stand beside it.
  const beside = answer === 'No' ? 0 : 11 + (scope?.length ?? 0);
  const length = isNarrow.value
    ? 2 * Math.max(claim.length, (entry.title + question + (scope ?? '')).length + 5)
    : (entry.title + question + claim).length + beside;
  return (
    <section class="lead" id="verdict" aria-label="Verdict">
      <div class={`headline ${headlineSize({ length })}`}>
        <h1 class="ask">{entry.title}</h1>
        <span class="ask">{question}</span>{' '}
        <span class={`verdict ${sign?.tone ?? ''}`}>
          {sign && <Icon name={sign.icon} />}
          {answer}.
        </span>{' '}
        <span class="claim">{claim}</span>
      </div>
      <div class="checked">
        {bug !== undefined && `The bug: ${bug}. `}
        {line}{' '}
        {leftOut && (
          <>
            {leftOutTexts[leftOut]}{' '}
            <code>{commandFor(shown.settings, usualSearch, entry.path)}</code>{' '}
          </>
        )}
        {details.length > 0 && (
          <details>
            <summary>What was checked</summary>
            <div>
              {details.map((text) => (
                <p key={text}>{text}</p>
              ))}
              {repeat && (
                <p>
                  <button type="button" onClick={repeat}>
                    Repeat it here
                  </button>
                </p>
              )}
            </div>
          </details>
        )}
      </div>
      <div class="lead-buttons">
        {offer && (
          <button type="button" id="can-fail" class="btn" onClick={offer.take}>
            {word === 'Yes' && <Icon name="play" />}
            {offer.word}
          </button>
        )}
        {!isNarrow.value && <MutationSelect shown={shown} />}
        {children}
      </div>
    </section>
  );
}

/** The words that qualify an answer. */
function scopeOf({ scope, word, leftOut }: ShownAnswer): string | undefined {
  return scope ?? (word === 'No' && leftOut === 'times' ? 'at sampled times' : undefined);
}

/** The answer for the open model, which is looked for if there is none. A run that goes wrong comes first. */
function useVerdict(shown: OpenProtocol): ShownAnswer {
  const { entry, model, session } = shown;
  useEffect(() => lookUnasked(shown), [model]);
  const saved = useMemo(
    () => withRecordedNo(shown, verdictFor(shown) ?? unanswered(shown)),
    [model, verdict.value],
  );
  const isEdited = entry.isWatched === true && isUnsaved.value;
  const known = isEdited ? unanswered(shown, 'The file has unsaved changes.') : saved;
  const ofRun = useMemo(
    () => headlineOfRun(shown),
    [tipOf(session), session.cycles, chosenProperty(session)],
  );
  if (ofRun === undefined || known.offer?.word === 'Stop') return known;
  if (known.word !== 'Yes') return { ...ofRun, model };
  return { ...known, claim: ofRun.claim, line: ofRun.line, offer: undefined };
}

/** The class of a headline. The longer it is, the smaller its type, so that the picture stays in place. */
export function headlineSize({ length }: { readonly length: number }): string {
  return length <= 62 ? 'short' : length <= 165 ? 'long' : 'longest';
}

/** A run that violates a property answers the question without a search. */
function headlineOfRun(shown: OpenProtocol): Headline | undefined {
  const found = decidingStepIn(shown);
  const isHarm = (name: string) => !isTradeOff(shown.model, name);
  const isBroken = found?.node.violated.includes(found.property) === true && isHarm(found.property);
  const endless = isBroken ? [] : (cycleIn(shown)?.violated ?? []).filter(isHarm);
  const name = isBroken
    ? found.property
    : (endless.find((one) => one === chosenProperty(shown.session)) ?? endless[0]);
  if (name === undefined) return undefined;
  const { path } = isBroken ? found.node : tipOf(shown.session);
  return harmHeadline(
    shown.model,
    name,
    path.flatMap(({ taken }) => taken?.action ?? []),
    !isBroken,
  );
}
