import type { JSX } from 'preact';
import { showsWitness } from '../../protocol/property-scopes.ts';
import type { TraceFile } from '../../traces/files/trace-file.ts';
import { withRoomFor } from '../../protocol/free-play.ts';
import { startChecking, verdictFor } from '../commands/check-model.ts';
import { loadFound } from '../commands/counterexample.ts';
import { loadTrace } from '../commands/steps.ts';
import { checking, type OpenModel } from '../state/lab.ts';
import { faultBudgetText, settingText } from '../state/what-goes-wrong.ts';
import {
  searchOptions,
  commandFor,
  leftOutTexts,
  setSearchOptions,
  notTriedText,
  verdictText,
  type CheckedModel,
  type CheckedProperty,
  type SearchCounters,
} from '../state/worker-messages.ts';
import { AcceptBound } from './headline.tsx';
import { Pane } from './pane.tsx';
import { PropertyText } from './properties-pane.tsx';

/** The checker, which explores all reachable states in a worker. */
export function CheckPane({ shown }: { readonly shown: OpenModel }) {
  const known = checking.value;
  const isRunning = known.kind === 'running';
  return (
    <Pane id="check" title="Checker" keyName="C">
      <button type="button" class="strong" onClick={isRunning ? known.stop : () => startChecking()}>
        {isRunning ? 'Stop' : 'Check every state'}
      </button>
      <SearchOptionsForm />
      {(isRunning || known.kind === 'stopped') && (
        <Numbers counters={known.counters} seconds={known.seconds} />
      )}
      {known.kind === 'stopped' && (
        <p>
          Stopped before there was a verdict.{' '}
          <button type="button" onClick={known.resume}>
            Continue
          </button>
        </p>
      )}
      {known.kind === 'failed' && <Failed problem={known.problem} trace={known.trace} />}
      {known.kind === 'done' && (
        <Result checked={known.checked} seconds={known.seconds} shown={shown} />
      )}
    </Pane>
  );
}

interface FailedProps {
  readonly problem: string;
  readonly trace: TraceFile | undefined;
}

function Failed({ problem, trace }: FailedProps) {
  return (
    <div class="problem">
      <p>{problem}</p>
      {trace !== undefined && (
        <button type="button" onClick={() => loadTrace(trace)}>
          Show the trace
        </button>
      )}
    </div>
  );
}

interface NumbersProps {
  readonly counters: SearchCounters;
  readonly seconds: number;
}

function Numbers({ counters, seconds }: NumbersProps) {
  const { distinct, generated, frontier, depth, bytes, liveness, symbolic } = counters;
  if (symbolic !== undefined) {
    return (
      <p class="counters">
        At least {count(distinct)} states, as decision diagrams · {kibibytes(bytes)}
      </p>
    );
  }
  return (
    <p class="counters">
      {count(distinct)} states · {count(generated)} steps · {count(frontier)} in the frontier ·
      depth {depth} · {kibibytes(bytes)}
      {rate(distinct, seconds)}
      {liveness !== undefined && ` · now ${liveness}`}
    </p>
  );
}

interface ResultProps {
  readonly checked: CheckedModel;
  readonly seconds: number;
  readonly shown: OpenModel;
}

function Result({ checked, seconds, shown }: ResultProps) {
  const { verdict, distinct, generated, depth, ending, properties, never, doubts } = checked;
  const { bytes, options, symbolic, leftOut, chosen, untried = [] } = checked;
  const { settings, entry, model } = shown;
  const command = commandFor(settings, options, entry.path, model.protocol.parameters);
  return (
    <div data-verdict={verdict}>
      <p>
        <strong class={marksOf(verdict).tone}>
          {marksOf(verdict).sign} {verdictText(checked)}
        </strong>
      </p>
      <p>
        Checked {settingText(model)}.{verdict !== 'violated' && notTriedText(untried)}
      </p>
      {chosen === undefined ? (
        checked.repeats !== undefined && <p>{checked.repeats}</p>
      ) : (
        <>
          <p>
            A complete search found no violation {chosen.scope}.{chosen.beyond} A bug may lie
            beyond.
          </p>
          <AcceptBound accept={chosen.accept} command={command} />
        </>
      )}
      {leftOut && (
        <p class="warn">
          {leftOutTexts[leftOut]} <code>{command}</code>
        </p>
      )}
      {doubts.map(({ text }) => (
        <p key={text} class="warn" data-doubt>
          {text}
        </p>
      ))}
      <p class="counters">
        {symbolic === undefined
          ? `${count(distinct)} states · ${count(generated)} steps · depth ${depth}`
          : `${count(BigInt(symbolic.states))} states, as decision diagrams`}{' '}
        · {kibibytes(bytes)} · {seconds.toFixed(1)} s
        {symbolic === undefined && rate(distinct, seconds)}
      </p>
      {options.depthMax !== undefined && verdict !== 'violated' && (
        <p>States deeper than {count(options.depthMax)} were not explored.</p>
      )}
      {ending !== 'complete' && (symbolic === undefined || ending !== 'stopped') && (
        <p>
          The search stopped at {count(distinct)} states
          {ending === 'bytesMax' && ', for lack of memory'}.{' '}
          {ending === 'statesMax' && verdict !== 'violated' && (
            <button type="button" onClick={() => startChecking({ statesMax: undefined })}>
              Check without a limit
            </button>
          )}{' '}
          {isInRange(shown) && (
            <>
              The command line can check more: <code>{command}</code>
            </>
          )}
          {foundBefore(shown)}
        </p>
      )}
      <ul class="properties">
        {properties.map((property) => (
          <Found key={property.name} {...{ property, leftOut, shown }} />
        ))}
      </ul>
      <p class="quiet">
        States are compared in full, not by hash, so the verdict cannot be wrong by chance.
      </p>
      {never !== undefined && (
        <details>
          <summary>Unexercised parts of the charts</summary>
          <p class="never quiet">{never}</p>
        </details>
      )}
    </div>
  );
}

/** The results of Faultline's own tests for a model that is too large for the browser. */
function foundBefore({ entry, settings }: OpenModel): string {
  const { size = '', mutation, parameters, budgets } = settings;
  const known = entry.counted?.[size];
  const isChanged = Object.keys({ ...parameters, ...budgets }).length > 0;
  if (known === undefined || mutation !== undefined || isChanged) return '';
  return ` Faultline's own tests explore all ${count(known.distinct)} states of this size, up to depth ${known.depth}, and every verdict is as the spec expects.`;
}

interface FoundProps extends Pick<CheckedModel, 'leftOut'> {
  readonly property: CheckedProperty;
  readonly shown: OpenModel;
}

function Found({ property, leftOut, shown }: FoundProps) {
  const { name, kind, says, verdict, expected, trace, isCovered = false } = property;
  const isExpected = verdict === 'violated' && expected === 'violated';
  const marks = isExpected && showsWitness(kind) ? { sign: '·', tone: 'quiet' } : marksOf(verdict);
  // The answer at the top of the page may come from a model with one more failure.
  const answer = verdictFor(shown);
  const isBrokenBeyond = verdict.startsWith('holds') && answer?.run?.property === name;
  return (
    <li data-found={name}>
      <PropertyText {...{ name, says }} {...marks}>
        {trace === undefined ? verdictText({ verdict, kind, leftOut, isCovered }) : verdict}
        {isExpected && ', as expected'}
        {isBrokenBeyond &&
          ` ${faultBudgetText(shown.model)}, but another model violates it: ${answer.line}`}
      </PropertyText>
      {trace !== undefined && (
        <button type="button" class="small" onClick={() => loadFound(property)}>
          {showsWitness(kind) ? 'Show the witness' : 'Show the counterexample'}
          {` (${trace.steps.length} steps)`}
        </button>
      )}
    </li>
  );
}

function marksOf(verdict: CheckedModel['verdict']) {
  if (verdict === 'violated') return { sign: '✗', tone: 'bad' };
  return verdict === 'unknown' ? { sign: '?', tone: 'warn' } : { sign: '✓', tone: 'good' };
}

/** The speed of a check as text. Empty in the first 0.1 s, which is too early to measure. */
function rate(distinct: number, seconds: number): string {
  return seconds < 0.1 ? '' : ` · ${count(Math.round(distinct / seconds))} states/s`;
}

function kibibytes(bytes: number): string {
  return `${count(Math.ceil(bytes / 1024))} KiB`;
}

function count(number: number | bigint): string {
  return number.toLocaleString('en');
}

/** The options for the next check. */
function SearchOptionsForm() {
  const { search, statesMax: limit, depthMax } = searchOptions.value;
  const isDepthFirst = search === 'depth-first';
  return (
    <details class="search-options" id="search-options">
      <summary>Search options</summary>
      <label class="field">
        Memory{' '}
        <select
          id="check-order"
          value={search}
          onChange={({ currentTarget: { value } }) => {
            setSearchOptions({ search: value === 'depth-first' ? 'depth-first' : 'breadth-first' });
          }}
        >
          <option value="breadth-first">normal</option>
          <option value="depth-first">low</option>
        </select>
      </label>
      <p class="quiet">
        {isDepthFirst
          ? 'Uses less memory, but takes longer to show a counterexample.'
          : 'Uses more memory, and shows counterexamples at once.'}
      </p>
      <SymmetrySwitch />
      <NumberField
        id="check-states"
        label="Maximum states"
        placeholder="any"
        value={limit}
        take={(number) => {
          setSearchOptions({ statesMax: number });
          return searchOptions.value.statesMax;
        }}
      />
      <NumberField
        id="check-depth"
        label="Maximum depth"
        placeholder="any"
        value={depthMax}
        take={(number) => {
          setSearchOptions({ depthMax: number });
          return searchOptions.value.depthMax;
        }}
      />
    </details>
  );
}

function SymmetrySwitch() {
  const { symmetry } = searchOptions.value;
  return (
    <label class="field">
      <input
        id="check-symmetry"
        type="checkbox"
        checked={symmetry}
        onChange={({ currentTarget: { checked } }) => {
          setSearchOptions({ symmetry: checked });
        }}
      />{' '}
      Symmetry: merge states that differ only by a permutation of symmetric processes
    </label>
  );
}

interface NumberFieldProps extends Pick<JSX.IntrinsicElements['input'], 'placeholder'> {
  readonly id: string;
  readonly label: string;
  /** The value of the limit. Undefined for no limit. */
  readonly value: number | undefined;
  /** Receives the number entered, or undefined; returns the value in effect. */
  readonly take: (number: number | undefined) => number | undefined;
}

/** A field for a limit. It shows the previous value if the input is invalid. */
function NumberField({ label, value, take, ...rest }: NumberFieldProps) {
  return (
    <label class="field">
      {label}{' '}
      <input
        {...rest}
        type="number"
        min={1}
        value={value ?? ''}
        onChange={({ currentTarget }) => {
          const { value: text, valueAsNumber } = currentTarget;
          currentTarget.value = String(take(text === '' ? undefined : valueAsNumber) ?? '');
        }}
      />
    </label>
  );
}

/**
 * Whether the command line accepts the parameters. A run in the lab can raise a bound above its
 * maximum.
 */
function isInRange({ loaded: { protocol }, settings }: OpenModel): boolean {
  return withRoomFor(protocol, settings.parameters) === protocol;
}
