import { valueText } from '../../report/step-text.ts';
import { signal } from '@preact/signals';
import { stateText } from '../../engine/statechart/chart.ts';
import type { MonitorRecord, ProcessRecord } from '../../engine/system/view.ts';
import type { Change } from '../../engine/verdict/trace.ts';
import { copyText } from '../commands/export.ts';
import { togglePinned, watched } from '../commands/tracks.ts';
import { changesInside } from '../../report/step-text.ts';
import { derived } from '../session/wording.ts';
import { offendersAt, type OpenProtocol } from '../state/lab.ts';
import { Pane, useRoving } from './pane.tsx';
import { selectedNode } from '../../traces/simulation/run.ts';

const valueFilter = signal('');

/** The state of every process, with the changes of the selected step. */
export function StatePane({ shown }: { readonly shown: OpenProtocol }) {
  const roving = useRoving<HTMLUListElement>();
  const { session } = shown;
  const node = selectedNode(session);
  const { processes } = node.state;
  const changes = node.taken?.changes ?? [];
  const offenders = offendersAt(node);
  return (
    <Pane id="state" title="Processes" keyName="S">
      <StateTools shown={shown} />
      <ul class="processes" {...roving}>
        {processes.map((process, index) => (
          <Process key={process.id} {...{ process, changes, offenders }} place={index} />
        ))}
        <Beside {...{ shown, offenders, isWanted }} />
      </ul>
    </Pane>
  );
}

/** Filters the values, and copies the state. */
function StateTools({ shown: { session } }: { readonly shown: OpenProtocol }) {
  return (
    <p class="buttons">
      <input
        id="state-filter"
        type="search"
        aria-label="Filter the values"
        placeholder="filter: server1 term"
        value={valueFilter.value}
        onInput={({ currentTarget }) => (valueFilter.value = currentTarget.value)}
      />
      <button
        type="button"
        onClick={() => {
          const record = selectedNode(session).state;
          void copyText(JSON.stringify(record, undefined, 2), 'The state was copied as JSON.');
        }}
      >
        Copy as JSON
      </button>
    </p>
  );
}

/** Whether a value matches every word of the filter. */
function isWanted(path: string): boolean {
  const words = valueFilter.value.toLowerCase().split(/\s+/);
  return words.every((word) => path.toLowerCase().includes(word));
}

interface ProcessProps {
  readonly process: ProcessRecord;
  readonly place: number;
  readonly changes: readonly Change[];
  readonly offenders: ReturnType<typeof offendersAt>;
}

function Process({ process, place, changes, offenders }: ProcessProps) {
  const { id, role, alive, state, context, paused, ahead } = process;
  const own = changes.flatMap((one) =>
    one.kind === 'process' && one.process === id
      ? [[one.field as string, one.before] as const]
      : [],
  );
  const before = new Map(own);
  const isMoved = before.has('state');
  return (
    <li
      class={`process${alive ? '' : ' down'}${isMoved ? ' changed' : ''}`}
      style={`--own: var(--process-${(place % 8) + 1})`}
      data-process={id}
    >
      <h3>
        {id} {role !== id && <span class="role">{role}</span>}
      </h3>
      <p class="box">
        <WatchButton owner={id} name="state" />{' '}
        {isMoved && <del>{stateText(before.get('state'))}</del>}{' '}
        <span class={`now${offenders.has(`${id} state`) ? ' offends' : ''}`}>
          {stateText(state)}
        </span>
        <OffenceMark names={offenders.get(`${id} state`)} />
        {!alive && ' ✕'}
        {paused === true && ' ‖ paused'}
        {ahead !== undefined && ` clock ${ahead > 0 ? '+' : ''}${ahead}`}
      </p>
      <Values
        owner={id}
        offenders={offenders}
        values={Object.entries(context).filter(([name]) => isWanted(`${id} ${name}`))}
        before={new Map(own.map(([field, was]) => [field.replace(/^context\./, ''), was]))}
      />
      <Timers process={process} />
    </li>
  );
}

function Timers({ process: { timers, ticks } }: { readonly process: ProcessRecord }) {
  if (timers.length === 0) return null;
  const texts = timers.map((name) => {
    const left = ticks?.[name];
    return left === undefined ? `${name} is running` : `${name} fires in ${left} ticks`;
  });
  return <p class="timers">◆ {texts.join(', ')}</p>;
}

interface BesideProps {
  readonly shown: OpenProtocol;
  readonly offenders: NonNullable<ValuesProps['offenders']>;
  /** Whether a value matches the filter, by `owner name`. */
  readonly isWanted: (path: string) => boolean;
}

/** The monitors and derived values. */
function Beside({ shown: { session }, offenders, isWanted }: BesideProps) {
  const node = selectedNode(session);
  const last = node.before ?? node;
  const before = last.state.monitors ?? [];
  const follows = fieldsOf(node.derived);
  const wantedOf = (owner: string, fields: Fields) =>
    fields.filter(([name]) => isWanted(`${owner} ${name}`));
  return (
    <>
      {node.state.monitors?.map((monitor, index) => (
        <li key={monitor.id} class="process" data-process={monitor.id}>
          <h3>
            {monitor.id} <span class="role">monitor</span>
          </h3>
          <MonitorState monitor={monitor} was={before[index]?.state} offenders={offenders} />
          <Values
            owner={monitor.id}
            offenders={offenders}
            values={wantedOf(monitor.id, fieldsOf(monitor.context))}
            before={changedIn(fieldsOf(before[index]?.context), fieldsOf(monitor.context))}
          />
        </li>
      ))}
      {follows.length > 0 && (
        <li class="process" data-process={derived}>
          <h3>
            {derived} <span class="role">from the whole state</span>
          </h3>
          <Values
            owner={derived}
            values={wantedOf(derived, follows)}
            before={changedIn(fieldsOf(last.derived), follows)}
          />
        </li>
      )}
    </>
  );
}

interface MonitorStateProps extends Pick<BesideProps, 'offenders'> {
  readonly monitor: MonitorRecord;
  readonly was: unknown;
}

function MonitorState({ monitor: { id, state }, was, offenders }: MonitorStateProps) {
  const offence = offenders.get(`${id} state`);
  const isMoved = stateText(was) !== stateText(state);
  return (
    <p class="box">
      <WatchButton owner={id} name="state" /> {isMoved && <del>{stateText(was)}</del>}{' '}
      <span class={`now${offence === undefined ? '' : ' offends'}`}>{stateText(state)}</span>
      <OffenceMark names={offence} />
    </p>
  );
}

type Fields = ValuesProps['values'];

function fieldsOf(context: unknown): Fields {
  return Object.entries(context ?? {});
}

/** The previous values of those that have changed. */
function changedIn(before: Fields, now: Fields): ReadonlyMap<string, unknown> {
  const was = new Map(before);
  return new Map(
    now.flatMap(([name, value]) =>
      JSON.stringify(was.get(name)) === JSON.stringify(value) ? [] : [[name, was.get(name)]],
    ),
  );
}

/** Values by name, with their previous values if they have changed. */
interface ValuesProps {
  readonly values: readonly (readonly [name: string, value: unknown])[];
  readonly before: ReadonlyMap<string, unknown>;
  /** The owner, if the values can be pinned to the timeline. */
  readonly owner?: string;
  /** The violated properties that read each value, by `owner name`. */
  readonly offenders?: ReadonlyMap<string, readonly string[]>;
}

/** Marks a value that a violated property reads. */
function OffenceMark({ names }: { readonly names: readonly string[] | undefined }) {
  if (names === undefined) return null;
  return (
    <span class="bad" title={`The violated ${names.join(', ')} reads this`}>
      <span aria-hidden="true"> ✗</span>
      <span class="unseen"> violated: {names.join(', ')}</span>
    </span>
  );
}

/** Values by name, with their changes highlighted. */
function Values({ values, before, owner, offenders }: ValuesProps) {
  const offenceOf = (name: string) => offenders?.get(`${owner} ${name}`);
  if (values.length === 0) return null;
  return (
    <dl class="values">
      {values.map(([name, value]) => (
        <div
          key={name}
          class={`${before.has(name) ? 'changed' : ''}${offenceOf(name) ? ' offends' : ''}`}
        >
          <dt>{owner === undefined ? name : <WatchButton owner={owner} name={name} />}</dt>
          <dd>
            {before.has(name) ? <Changed was={before.get(name)} value={value} /> : valueText(value)}
            <OffenceMark names={offenceOf(name)} />
          </dd>
        </div>
      ))}
    </dl>
  );
}

/** A changed value, with the differences inside lists and records. */
function Changed({ was, value }: { readonly was: unknown; readonly value: unknown }) {
  const inside = changesInside(was, value);
  if (inside === undefined) {
    return (
      <>
        <span aria-hidden="true">± </span>
        <del>{valueText(was)}</del> {valueText(value)}
      </>
    );
  }
  return (
    <>
      {valueText(value)}
      <ul class="inside">
        {inside.map(({ sign, path, before, after }) => (
          <li key={sign + path}>
            {sign} {path} {sign !== '+' && <del>{valueText(before)}</del>}{' '}
            {sign !== '−' && <ins>{valueText(after)}</ins>}
          </li>
        ))}
      </ul>
    </>
  );
}

/** The name of a value, as a button that pins it to the timeline. */
function WatchButton({ owner, name }: { readonly owner: string; readonly name: string }) {
  const path = `${owner} ${name}`;
  const isWatched = watched.value.has(path);
  return (
    <button
      type="button"
      class="watch"
      aria-pressed={isWatched}
      title={isWatched ? 'Remove from the timeline' : 'Show on the timeline'}
      onClick={() => togglePinned(watched, path)}
    >
      {name}
    </button>
  );
}
