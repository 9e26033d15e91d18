import { useEffect, useMemo, useRef } from 'preact/hooks';
import type { ComponentChildren } from 'preact';
import { shellWord } from '../../report/text-layout.ts';
import { selectedNode, tipOf } from '../../traces/simulation/run.ts';
import type { Step } from '../../traces/simulation/step.ts';
import {
  lookUnasked,
  unanswered,
  verdictFor,
  withRecordedAnswer,
} from '../commands/check-model.ts';
import { chosenProperty, cycleIn, decidingStepIn } from '../commands/counterexample.ts';
import { isUnsaved } from '../commands/editor.ts';
import { beat } from '../commands/player.ts';
import { isPressed } from '../commands/press.ts';
import { verdict, type OpenProtocol, type ShownAnswer } from '../state/lab.ts';
import { isNarrow } from '../state/layout.ts';
import { runHeadline, type RunHeadline } from '../state/run-headline.ts';
import { harmHeadline, isTradeOff } from '../state/what-goes-wrong.ts';
import {
  acceptText,
  commandFor,
  leftOutTexts,
  usualSearch,
  type Acceptance,
  type Headline,
} from '../state/worker-messages.ts';
import { Icon } from './header.tsx';
import { mistakeCaption } from './mistake.ts';
import { MutationSelect } from './model-pane.tsx';

interface VerdictProps {
  readonly shown: OpenProtocol;
  /** The page's menu and the buttons beside it. */
  readonly children?: ComponentChildren;
}

interface PageAnswer extends ShownAnswer {
  /** Whether the run on the page is the one that goes wrong. */
  readonly isOwnRun?: boolean;
}

/**
 * The headline about the reader's run, and beside it a panel that says whether other runs can go
 * wrong.
 */
export function VerdictHeadline({ shown, children }: VerdictProps) {
  const { entry, model } = shown;
  const bug = model.protocol.mutations[model.mutation ?? '']?.says;
  const mistake = mistakeCaption(shown, true);
  const own = useRunHeadline(shown);
  const { tone, word, claim } = own;
  return (
    <section class="lead" id="verdict" aria-label="Verdict">
      <div class="subject">
        <h1>{entry.title}</h1>
        {bug !== undefined && ` with a bug: ${bug}.`}
      </div>
      <div class="lead-buttons">
        {!isNarrow.value && <MutationSelect shown={shown} />}
        {children}
      </div>
      <div class="own-run">
        <p class="headline">
          <span class="ask">This run:</span>{' '}
          <span class={`verdict ${tone ?? ''}`}>
            {tone && <Icon name={tone === 'good' ? 'check' : 'cross'} />}
            {word}.
          </span>{' '}
          <span class="claim">{claim}</span>
        </p>
        {mistake !== '' && <p id="mistake">{mistake}</p>}
      </div>
      <OtherRuns shown={shown} own={own} />
    </section>
  );
}

/** What holds in the run up to the selected step, or what has broken. */
function useRunHeadline(shown: OpenProtocol): RunHeadline {
  const { session } = shown;
  const node = selectedNode(session);
  // While a message is still animated on its way, use the previous step, as the picture does.
  const step = beat.value === 'cause' ? (node.before ?? node) : node;
  const chosen = chosenProperty(session);
  return useMemo(() => {
    const isInCycle = step.depth >= (session.cycles.get(session.tip)?.start ?? Infinity);
    return runHeadline(step, { chosen, starved: isInCycle ? cycleIn(shown)?.violated : [] });
  }, [step, session.tip, session.cycles, chosen]);
}

/**
 * The panel that says whether any run can go wrong, and what was checked. If the run on the page
 * goes wrong, only the headline says how.
 *
 * @param own - The headline beside it.
 */
function OtherRuns({ shown, own }: VerdictProps & { readonly own: RunHeadline }) {
  const isBroken = own.tone === 'bad';
  const { entry, session, settings } = shown;
  const known = useSteady(useVerdict(shown, own.harmful));
  const { word, claim, line, details, offer, repeat, leftOut, isOwnRun = false } = known;
  const command = commandFor(settings, usualSearch, entry.path, shown.model.protocol.parameters);
  const accepting = acceptingParts(known, command, entry.path === undefined);
  const isBeyond = useMemo(() => leavesConstraint(tipOf(session)), [tipOf(session)]);
  const scope = scopeOf(known, own) ?? (isBeyond && word === 'No' ? 'within bounds' : undefined);
  const ofOwnRun = `this one ${isBroken ? 'did' : 'will'}`;
  const answer = [word, isOwnRun ? ofOwnRun : scope].filter(Boolean).join(', ');
  return (
    <div class="plate other-runs">
      <div class="checked">
        <h2>Can {isOwnRun ? 'a' : 'another'} run go wrong?</h2>{' '}
        <strong class="answer">{answer}.</strong>{' '}
        {word === 'Yes' && !(isOwnRun && isBroken) && `${claim} `}
        {line} {isBeyond && word !== 'Yes' && 'Your run goes beyond the checked bounds. '}
        {leftOut && (
          <>
            {leftOutTexts[leftOut]} <code>{command}</code>{' '}
          </>
        )}
        {accepting.onPlate}
        {details.length > 0 && (
          <details>
            <summary>What was checked</summary>
            <div>
              {details.map((text) => (
                <p key={text}>{text}</p>
              ))}
              {accepting.inDetails}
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
      {offer && (
        <button type="button" id="can-fail" class="btn" onClick={offer.take}>
          {offer.word === 'Watch' && <Icon name="play" />}
          {offer.word}
        </button>
      )}
    </div>
  );
}

/**
 * Decides where the answer shows how to declare a bound that the check has chosen. For a bundled
 * spec, that goes into the details, because the reader has no protocol to change.
 */
function acceptingParts({ accept, leftOut }: Headline, command: string, isBundled: boolean) {
  if (accept === undefined) return {};
  return isBundled
    ? { inDetails: <AcceptBound accept={accept} command={command} /> }
    : { onPlate: <AcceptBound accept={accept} command={leftOut ? undefined : command} /> };
}

/** How to accept a bound that a check has chosen. */
export function AcceptBound({
  accept,
  command,
}: {
  readonly accept: Acceptance;
  /**
   * The command for the same check. Undefined if the preceding text already ends with that command.
   */
  readonly command: string | undefined;
}) {
  return (
    <p class="accept">
      {acceptText(accept)} <code>{accept.line}</code>{' '}
      {command ? 'Or run:' : 'Or add to that command:'}{' '}
      <code>{[command ?? [], accept.acceptWith.map(shellWord)].flat().join(' ')}</code>
    </p>
  );
}

/**
 * Whether a run has a state outside the protocol's `constraint`, such as a state with too high a
 * term.
 */
function leavesConstraint({ path, stepper }: Step): boolean {
  try {
    return path.some(({ slots }) => !stepper.isWithinBounds(slots));
  } catch {
    // Ignore an error in the constraint here, because the check reports it.
    return false;
  }
}

/**
 * Keeps an answer as it is during a click. A longer text could push the pressed button away from
 * the pointer.
 */
function useSteady(answer: PageAnswer): PageAnswer {
  const kept = useRef(answer);
  if (!isPressed.value || kept.current.model !== answer.model) kept.current = answer;
  return kept.current;
}

/**
 * The words that qualify the answer to "Can it go wrong?". A plain "Yes" would seem to contradict a
 * property that the headline beside it says holds.
 */
function scopeOf(
  { scope, word, leftOut, run }: ShownAnswer,
  { kept }: RunHeadline,
): string | undefined {
  if (run !== undefined && kept !== undefined && run.property !== kept)
    return scope ?? 'in another way';
  const isSampled = word === 'No' && leftOut === 'times';
  return isSampled ? [scope, 'at sampled times'].filter(Boolean).join(', ') : scope;
}

/**
 * The answer to "Can it go wrong?" for the open model. A violation in the reader's own run takes
 * precedence. Without any answer, this starts a check.
 */
function useVerdict(shown: OpenProtocol, harmful: Step | undefined): PageAnswer {
  const { entry, model, session } = shown;
  useEffect(() => lookUnasked(shown), [model]);
  const saved = useMemo(
    () => withRecordedAnswer(shown, verdictFor(shown) ?? unanswered(shown)),
    [model, verdict.value],
  );
  const isEdited = entry.isWatched === true && isUnsaved.value;
  const known = isEdited ? unanswered(shown, 'The file has unsaved changes.') : saved;
  const ofRun = useMemo(
    () => headlineOfRun(shown, harmful),
    [tipOf(session), session.cycles, chosenProperty(session), harmful],
  );
  if (ofRun === undefined || known.offer?.word === 'Stop') return known;
  if (known.word !== 'Yes' || known.scope !== undefined) return { ...ofRun, model, isOwnRun: true };
  return { ...known, claim: ofRun.claim, line: ofRun.line, offer: undefined, isOwnRun: true };
}

/**
 * The class of a headline. The longer it is, the smaller its type, so that the picture stays in
 * place.
 */
export function headlineSize({ length }: { readonly length: number }): string {
  return length <= 62 ? 'short' : length <= 165 ? 'long' : 'longest';
}

/**
 * The answer to "Can it go wrong?" if the reader's own run violates a property, which needs no
 * search.
 *
 * @param harmful - The step that the page's headline names. A run can have several violations, and
 *   the answer must refer to the same one as the headline.
 */
function headlineOfRun(shown: OpenProtocol, harmful: Step | undefined): Headline | undefined {
  const found = decidingStepIn(shown);
  const isHarm = (name: string) => !isTradeOff(shown.model, name);
  const isBroken = found?.node.violated.includes(found.property) === true && isHarm(found.property);
  const endless = isBroken ? [] : (cycleIn(shown)?.violated ?? []).filter(isHarm);
  const name = isBroken
    ? found.property
    : (endless.find((one) => one === chosenProperty(shown.session)) ?? endless[0]);
  if (name === undefined) return undefined;
  const { path } = isBroken ? (harmful ?? found.node) : tipOf(shown.session);
  return harmHeadline(
    shown.model,
    name,
    path.flatMap(({ taken }) => taken?.action ?? []),
    !isBroken,
  );
}
