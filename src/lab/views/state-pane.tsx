import { signal } from '@preact/signals';
import { stateText } from '../../engine/statechart/chart.ts';
import type { ProcessRecord } from '../../engine/system/state-record.ts';
import { drawingOf } from '../../report/pictures/network/process-look.ts';
import { withNames, ticksText } from '../../report/step-words.ts';
import { changesInside, valueText } from '../../report/value-text.ts';
import { branchOf, selectedNode } from '../../traces/simulation/run.ts';
import type { Step } from '../../traces/simulation/step.ts';
import { copyText } from '../commands/export.ts';
import { toggleWatched, watched, watchTrack } from '../commands/tracks.ts';
import { derived } from '../session/wording.ts';
import { offendersAt, type OpenProtocol } from '../state/lab.ts';
import { Pane, useRoving } from './pane.tsx';
import { TrackBars } from './properties-pane.tsx';
import { looksAt } from './words.tsx';
import { timeText } from '../../protocol/clock-time.ts';
import type { Model } from '../../protocol/model.ts';

const valueFilter = signal('');

/** The state of every process and monitor, with the changes of the selected step. */
export function StatePane({ shown }: { readonly shown: OpenProtocol }) {
  const roving = useRoving<HTMLUListElement>();
  const node = selectedNode(shown.session);
  const { things } = drawingOf(node, looksAt(node));
  const before = ownersAt(node.before ?? node);
  const words = valueFilter.value.toLowerCase().split(/\s+/);
  const copy = () =>
    copyText(JSON.stringify(node.state, undefined, 2), 'The state was copied as JSON.');
  return (
    <Pane id="state" title="Processes" keyName="S">
      <p class="buttons">
        <input
          id="state-filter"
          type="search"
          aria-label="Filter the values"
          placeholder="Filter"
          value={valueFilter.value}
          onInput={({ currentTarget }) => (valueFilter.value = currentTarget.value)}
        />
        <button type="button" onClick={() => void copy()}>
          Copy as JSON
        </button>
      </p>
      <ul class="processes" {...roving}>
        {ownersAt(node).map(({ id, note, values }, index) => {
          const { name = id, hue = 0 } = things.find((thing) => thing.id === id) ?? {};
          const was = new Map(before[index]?.values);
          const wanted = values.filter(([field]) =>
            words.every((word) => `${id} ${name} ${field}`.toLowerCase().includes(word)),
          );
          return (
            <li key={id} data-process={id} hidden={wanted.length === 0}>
              <h3>
                <span class={`tag h${hue}`}>{name}</span> <span class="quiet">{note}</span>
              </h3>
              <dl class="values">
                {wanted.map(([field, value]) => (
                  <Value key={field} {...{ shown, id, field, value }} was={was.get(field)} />
                ))}
              </dl>
            </li>
          );
        })}
      </ul>
    </Pane>
  );
}

/** A process, a monitor or the derived values. */
interface Owner {
  readonly id: string;
  readonly note: string;
  readonly values: readonly (readonly [field: string, value: unknown])[];
}

function ownersAt({
  state: { processes, monitors = [], now },
  derived: own,
  model,
}: Step): readonly Owner[] {
  // The fields of the input rarely change, so they come last.
  const valuesOf = (state: unknown, context: unknown, input?: unknown): Owner['values'] => {
    const rank = ([field]: [string, unknown]) => Number(Object.hasOwn(input ?? {}, field));
    const fields = Object.entries(context ?? {}).sort((left, right) => rank(left) - rank(right));
    return [['state', stateText(state)], ...fields];
  };
  return [
    ...processes.map((process, index) => ({
      id: process.id,
      note: noteOf(process, model, now && now + (process.ahead ?? 0) * (model.time.tick ?? 1)),
      values: valuesOf(process.state, process.context, model.processes[index]?.inputs[0]),
    })),
    ...monitors.map(({ id, state, context }) => ({
      id,
      note: 'monitor',
      values: valuesOf(state, context),
    })),
    { id: derived, note: 'from the whole state', values: Object.entries(own) },
  ];
}

/** The failures, the clock and the timers of a process. */
function noteOf(
  { paused, ahead, timers, ticks }: ProcessRecord,
  model: Model,
  now: number | undefined,
): string {
  const running = timers.map((name) => {
    const left = ticks?.[name];
    return left === undefined ? name : `${name} (${ticksText(left, model)} left)`;
  });
  return [
    ...(paused === true ? ['frozen'] : []),
    ...(now === undefined ? [] : [`now ${timeText(now)}`]),
    ...(ahead === undefined ? [] : [`clock ${ahead > 0 ? '+' : ''}${ahead}`]),
    ...(timers.length === 0 ? [] : [`timers: ${running.join(', ')}`]),
  ].join(' · ');
}

interface ValueProps {
  readonly shown: OpenProtocol;
  /** The id of its owner. */
  readonly id: string;
  readonly field: string;
  readonly value: unknown;
  /** The value before the step. */
  readonly was: unknown;
}

/** A value with its change. A click on its name shows it along the steps. */
function Value({ shown, id, field, value, was }: ValueProps) {
  const path = `${id} ${field}`;
  const node = selectedNode(shown.session);
  const [old, now] = [was, value].map((data) => (field === 'state' ? data : named(data, node)));
  const violated = offendersAt(node).get(path);
  const isWatched = watched.value.has(path);
  const isChanged = valueText(was) !== valueText(value);
  const inside = isChanged ? changesInside(old, now) : undefined;
  return (
    <div class={`${isChanged ? 'changed' : ''}${violated === undefined ? '' : ' offends'}`}>
      <dt>
        <button
          type="button"
          class="watch"
          aria-pressed={isWatched}
          title="Show it along the steps"
          onClick={() => toggleWatched(path)}
        >
          {field}
        </button>
      </dt>
      <dd>
        {isChanged && inside === undefined && <del>{valueText(old)}</del>}{' '}
        <span class={field === 'state' ? 'now' : undefined}>{valueText(now)}</span>
        {violated !== undefined && <span class="unseen"> violated: {violated.join(', ')}</span>}
        {inside?.map(({ sign, path: part, before, after }) => (
          <p class="inside" key={sign + part}>
            {sign} {part} {sign !== '+' && <del>{valueText(before)}</del>}{' '}
            {sign !== '−' && valueText(after)}
          </p>
        ))}
        {isWatched && <TrackBars shown={shown} track={watchTrack(path, branchOf(shown.session))} />}
      </dd>
    </div>
  );
}

/** Data with the names and words of the picture. */
function named(data: unknown, step: Step): unknown {
  if (data === undefined) return data;
  try {
    return JSON.parse(withNames(JSON.stringify(data), looksAt(step)));
  } catch {
    // Keep the original data if a name with a quote has made the JSON invalid.
    return data;
  }
}
