import { useMemo } from 'preact/hooks';
import type { ComponentChildren } from 'preact';
import { counted } from '../../report/text-layout.ts';
import { tipOf } from '../../traces/simulation/run.ts';
import { tellWhatCanGoWrong } from '../commands/check-model.ts';
import { cycleIn, decidingStepIn } from '../commands/counterexample.ts';
import { checking, verdict, type OpenProtocol } from '../state/lab.ts';
import { isNarrow } from '../state/layout.ts';
import { brokenText, uncheckedHeadline, type Headline } from '../state/what-goes-wrong.ts';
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
  const { entry, model, session } = shown;
  const known = verdict.value;
  const ofRun = useMemo(() => headlineOfRun(shown), [tipOf(session), session.cycles]);
  const { word, claim, line, details } =
    (known?.word === 'Yes' || known?.offer !== undefined ? known : (ofRun ?? known)) ??
    uncheckedHeadline(model);
  const sign = signs[word];
  // An answer about a mutation must not read as one about the protocol.
  const bug = model.protocol.mutations[model.mutation ?? '']?.says;
  const question = `${bug === undefined ? '' : ' with a bug'}: can it go wrong?`;
  return (
    <section class="lead" id="verdict" aria-label="Verdict">
      <div class={`headline ${headlineSize(`${entry.title}${question} ${word} ${claim}`)}`}>
        <h1 class="ask">{entry.title}</h1>
        <span class="ask">{question}</span>{' '}
        <span class={`verdict ${sign?.tone ?? ''}`}>
          {sign && <Icon name={sign.icon} />}
          {word}.
        </span>{' '}
        <span class="claim">{claim}</span>
      </div>
      <div class="checked">
        {bug !== undefined && `The bug: ${bug}. `}
        {line} {known?.word === 'Yes' && ofRun?.line}{' '}
        {details.length > 0 && (
          <details>
            <summary>What was checked</summary>
            <div>
              {details.map((text) => (
                <p key={text}>{text}</p>
              ))}
            </div>
          </details>
        )}
      </div>
      <div class="lead-buttons">
        <CheckButton isAnswered={sign !== undefined} />
        {!isNarrow.value && <MutationSelect shown={shown} />}
        {children}
      </div>
    </section>
  );
}

/** The class of a headline. The longer it is, the smaller its type, so that the picture stays in place. */
export function headlineSize({ length }: string): string {
  return length <= 62 ? 'short' : length <= 165 ? 'long' : 'longest';
}

/** A run that violates a property answers the question without a search. */
function headlineOfRun(shown: OpenProtocol): Headline | undefined {
  const found = decidingStepIn(shown);
  const isBroken = found?.node.violated.includes(found.property) === true;
  const name = isBroken ? found.property : cycleIn(shown)?.violated[0];
  const says = shown.model.properties[name ?? '']?.says;
  if (says === undefined) return undefined;
  const line = isBroken
    ? `This run shows it in ${counted(found.node.depth, 'step')}.`
    : 'This run shows it: it goes on like this forever.';
  return { word: 'Yes', claim: brokenText(says), line, details: [] };
}

/** Starts the search for an answer, stops it, or lets it go on. */
function CheckButton({ isAnswered }: { readonly isAnswered: boolean }) {
  const offer = verdict.value?.offer;
  if (offer === undefined && (isAnswered || checking.value.kind === 'running')) return null;
  return (
    <button
      type="button"
      id="can-fail"
      class={`btn${offer === undefined ? ' main' : ''}`}
      onClick={offer?.take ?? tellWhatCanGoWrong}
    >
      {offer?.word ?? 'Find out'}
    </button>
  );
}
