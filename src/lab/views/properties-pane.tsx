import { notAskedIn } from '../../protocol/model.ts';
import type { Judgement } from '../../traces/simulation/stepper.ts';
import { isToJudge } from '../commands/lesson.ts';
import { goTo } from '../commands/steps.ts';
import { pinned, togglePinned } from '../commands/tracks.ts';
import { judgementWords, kindWords } from '../session/wording.ts';
import { checking, type OpenProtocol } from '../state/lab.ts';
import { Pane, useRoving } from './pane.tsx';
import { selectedNode, tipOf } from '../../traces/simulation/run.ts';
import type { Truth } from '../../traces/simulation/step.ts';

/** The properties, with their results along the branch. */
export function PropertiesPane({ shown }: { readonly shown: OpenProtocol }) {
  const { model, session } = shown;
  const truths = tipOf(session).truths;
  const node = selectedNode(session);
  const isEmpty = Object.keys(model.protocol.properties).length === 0;
  const left = notAskedIn(model);
  const roving = useRoving<HTMLUListElement>();
  // The reader judges first.
  if (isToJudge.value) return null;
  return (
    <Pane id="properties" title="Properties" keyName="P">
      {isEmpty && <p class="quiet">The spec declares no properties.</p>}
      <ul class="properties" {...roving}>
        {node.judged.map((judgement, index) => (
          <PropertyRow
            key={judgement.name}
            judgement={judgement}
            along={truths[index] ?? []}
            selected={node.depth}
          />
        ))}
      </ul>
      {left.length > 0 && (
        <p class="quiet">Not checked with these parameters: {left.join(', ')}.</p>
      )}
    </Pane>
  );
}

interface RowProps {
  readonly judgement: Judgement;
  readonly along: Truth;
  readonly selected: number;
}

function PropertyRow({ judgement, along, selected }: RowProps) {
  const { name, property } = judgement;
  const { sign, tone, words } = judgementWords(judgement);
  return (
    <li class={`property ${tone}`} data-property={name} data-tone={tone}>
      <PinButton name={name} />
      <p>
        <span class="sign" aria-hidden="true">
          {sign}
        </span>{' '}
        <strong>{name}</strong> <span class="truth">{words}</span>
      </p>
      <p class="says">{property.says}</p>
      <p class="quiet">
        {kindWords[property.kind]}
        {property.source !== undefined && ` · ${property.source}`}
        <Verdict name={name} />
      </p>
      {(along.at(-1)?.to ?? 0) > 0 && <Along name={name} along={along} selected={selected} />}
    </li>
  );
}

function PinButton({ name }: { readonly name: string }) {
  const isPinned = pinned.value.has(name);
  return (
    <button
      type="button"
      class="small pin"
      title={isPinned ? 'Remove from the timeline' : 'Show on the timeline'}
      aria-pressed={isPinned}
      onClick={() => togglePinned(pinned, name)}
    >
      <span class="unseen">{name} on the timeline</span>
      <span aria-hidden="true">⚲</span>
    </button>
  );
}

interface AlongProps extends Pick<RowProps, 'along' | 'selected'> {
  readonly name: string;
}

/** The results along the branch, as bars. A click selects the first step of a bar. */
function Along({ name, along, selected }: AlongProps) {
  return (
    <div class="spark" role="group" aria-label={`${name} along the steps`}>
      {along.map(({ from, to, value }) => {
        const { sign, tone, words } = judgementWords(value);
        const steps = from === to ? `Step ${from}` : `Steps ${from} to ${to}`;
        return (
          <button
            type="button"
            key={from}
            class={tone}
            // A constant width avoids a new layout at every step.
            style={`flex-grow: ${along.length === 1 ? 1 : to - from + 1}`}
            aria-current={selected >= from && selected <= to ? 'step' : undefined}
            aria-label={`${steps}: ${words}`}
            title={`${steps}: ${words}`}
            onClick={() => goTo({ step: from })}
          >
            {sign}
          </button>
        );
      })}
    </div>
  );
}

function Verdict({ name }: { readonly name: string }) {
  const known = checking.value;
  if (known.kind !== 'done') return null;
  const found = known.checked.properties.find((one) => one.name === name);
  return found === undefined ? null : <> · checker: {found.verdict}</>;
}
