import type { ComponentChildren } from 'preact';
import { useMemo } from 'preact/hooks';
import { notAskedIn } from '../../protocol/model.ts';
import { modelNotes } from '../../report/text/model-text.ts';
import { selectedNode, tipOf } from '../../traces/simulation/run.ts';
import { isToJudge } from '../commands/lesson.ts';
import { goTo } from '../commands/steps.ts';
import { propertyTracks, type Track } from '../commands/tracks.ts';
import { judgementWords, kindWords } from '../session/wording.ts';
import type { OpenProtocol } from '../state/lab.ts';
import { Pane } from './pane.tsx';

/** The properties, with their results along the branch. */
export function PropertiesPane({ shown }: { readonly shown: OpenProtocol }) {
  const { model, session } = shown;
  const { judged } = selectedNode(session);
  const left = notAskedIn(model);
  const tracks = useMemo(() => propertyTracks(shown), [tipOf(session), session.cycles]);
  // Hide the results while a lesson asks the reader to judge the trace.
  if (isToJudge.value) return null;
  return (
    <Pane id="properties" title="Properties" keyName="P">
      {judged.length + left.length === 0 && <p class="quiet">The spec declares no properties.</p>}
      <ul class="properties">
        {judged.map((judgement) => {
          const { name, property } = judgement;
          const { sign, tone, text } = judgementWords(judgement);
          return (
            <li key={name} data-property={name} data-tone={tone}>
              <PropertyText {...{ name, sign, tone }} says={property.says}>
                {text} · {kindWords[property.kind]}
                {property.source !== undefined && ` · ${property.source}`}
              </PropertyText>
              {tracks.get(name)?.map((track) => (
                <TrackBars key={track.key} shown={shown} track={track} />
              ))}
            </li>
          );
        })}
      </ul>
      {left.length > 0 && (
        <p class="quiet">
          Not checked with these parameters{model.ruledOut && ' and faults'}:{' '}
          <code>{left.join(', ')}</code>.
        </p>
      )}
      {modelNotes(model).map((note) => (
        <p key={note} class="quiet">
          {note}
        </p>
      ))}
    </Pane>
  );
}

interface PropertyTextProps {
  readonly name: string;
  readonly says: string;
  readonly sign: string;
  readonly tone: string;
  /** The result of the property. */
  readonly children: ComponentChildren;
}

/** What a property says, with its name and its result below. */
export function PropertyText({ name, says, sign, tone, children }: PropertyTextProps) {
  return (
    <p>
      <span class={`sign ${tone}`} aria-hidden="true">
        {sign}
      </span>
      {says.replace(/^[a-z](?=[a-z]* )/, (first) => first.toUpperCase())}
      <span class="quiet">
        <code>{name}</code>: {children}
      </span>
    </p>
  );
}

/** A property or a value along the steps. A click on a bar selects its first step. */
export function TrackBars({
  shown,
  track,
}: {
  readonly shown: OpenProtocol;
  readonly track: Track;
}) {
  const { depth } = selectedNode(shown.session);
  const style = `grid-template-columns: repeat(${tipOf(shown.session).depth + 1}, minmax(0, 1fr))`;
  return (
    <ol class="track" data-track={track.key} aria-label="Along the steps" style={style}>
      {track.bars.map(({ from, to, text, tone, says }) => {
        const title = `${from === to ? `step ${from}` : `steps ${from} to ${to}`}: ${says}`;
        return (
          <li
            key={from}
            data-tone={tone}
            aria-current={from <= depth && depth <= to ? 'step' : undefined}
            style={`grid-column: ${from + 1} / ${to + 2}`}
            title={title}
            onClick={() => goTo({ step: from })}
          >
            <span class="unseen">{title}</span>
            <span aria-hidden="true">{text}</span>
          </li>
        );
      })}
    </ol>
  );
}
