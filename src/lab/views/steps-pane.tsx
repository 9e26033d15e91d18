import { useLayoutEffect, useMemo, useRef } from 'preact/hooks';
import { actionSentence, actionStyles } from '../../report/step-words.ts';
import {
  exportBranch,
  exportFormats,
  downloadFile,
  type ExportFormat,
} from '../commands/export.ts';
import { isToJudge } from '../commands/lesson.ts';
import { openTraceFile } from '../commands/open.ts';
import { playing, seed, playRandomWalk, walkStrategy } from '../commands/player.ts';
import { goTo } from '../commands/steps.ts';
import {
  pinned,
  showTracks,
  tracksAreOn,
  tracksOf,
  watched,
  type Track,
} from '../commands/tracks.ts';
import type { WalkStrategy } from '../../traces/simulation/run.ts';
import { alarmsAt, type OpenProtocol } from '../state/lab.ts';
import { isPrinted } from '../state/layout.ts';
import { notices, problemOf } from '../state/page.ts';
import { Branches, BranchTree } from './branches.tsx';
import { memoized, useVisibleParts, type VisibleParts } from './deferred-render.tsx';
import { Pane } from './pane.tsx';
import { branchOf, selectedNode } from '../../traces/simulation/run.ts';
import type { Step } from '../../traces/simulation/step.ts';

/** Every step of the branch with the tracks below it, the other branches, random walks, and files. */
export function StepsPane({ shown }: { readonly shown: OpenProtocol }) {
  const { session } = shown;
  const cycle = session.cycles.get(session.tip);
  return (
    <Pane id="steps" title="Steps">
      <Strip shown={shown} />
      <p class="buttons">
        <Legend shown={shown} />
        <span class="grow" />
        <TracksButton />
      </p>
      {cycle !== undefined && cycle.fairBecause.length > 0 && (
        <p class="quiet">Fairness does not rule this out: {cycle.fairBecause.join('; ')}.</p>
      )}
      <BranchTree shown={shown} />
      <Branches shown={shown} />
      <WalkChooser />
      <ExportMenu shown={shown} />
    </Pane>
  );
}

/** The width of a step, in pixels, as in the style sheet. */
const stepWidth = 44;
/** The number of steps that are rendered together. */
const stepsOfPart = 4;

/** The steps and the rows below them. Dragging along the steps selects them. */
function Strip({ shown }: { readonly shown: OpenProtocol }) {
  const strip = useRef<HTMLDivElement>(null);
  const { selected } = shown.session;
  const [seen] = useVisibleParts(strip, ({ scrollLeft, clientWidth }) => {
    const partAt = (x: number) => Math.floor(x / stepWidth / stepsOfPart);
    return { first: partAt(scrollLeft), last: partAt(scrollLeft + clientWidth) };
  });
  useLayoutEffect(() => {
    const whole = strip.current;
    const step = whole?.querySelector<HTMLElement>('[aria-current=step]');
    if (!whole || !step) return;
    // Keep the focus on the selected step.
    if (document.activeElement?.matches('.step') === true) step.focus({ preventScroll: true });
    const [inside, place] = [whole.getBoundingClientRect(), step.getBoundingClientRect()];
    const label = whole.querySelector('.track-label')?.getBoundingClientRect().width ?? 0;
    const [left, right] = [inside.left + label, inside.right];
    if (place.left < left) whole.scrollLeft -= left - place.left + 8;
    else if (place.right > right) whole.scrollLeft += place.right - right + 8;
  }, [selected]);
  return (
    <div class="strip" ref={strip}>
      <Steps shown={shown} seen={seen} />
      {tracksAreOn.value && <Tracks shown={shown} />}
    </div>
  );
}

function scrub({ pointerType, buttons, target }: PointerEvent): void {
  if (pointerType === 'touch' || buttons !== 1 || !(target instanceof Element)) return;
  const drawn = target.closest<HTMLElement>('.step')?.dataset.depth;
  if (drawn !== undefined) goTo({ step: Number(drawn) });
}

interface StepsProps {
  readonly shown: OpenProtocol;
  readonly seen: VisibleParts;
}

/** The part that contains a step. */
function partOf({ depth }: Step): number {
  return Math.floor(depth / stepsOfPart);
}

/** The visible parts after scrolling to a step. */
function seenWith(node: Step, { first, last }: VisibleParts): VisibleParts {
  const part = partOf(node);
  const by = Math.min(0, part - first) + Math.max(0, part - last);
  return { first: first + by, last: last + by };
}

/** Renders the steps near the viewport and near the selected step. */
function Steps({ shown, seen }: StepsProps) {
  const { session } = shown;
  const sights = [seen, seenWith(selectedNode(session), seen)];
  const isNear = (node: Step) => {
    const part = partOf(node);
    return (
      isPrinted.value || sights.some(({ first, last }) => part >= first - 1 && part <= last + 1)
    );
  };
  const branch = branchOf(session);
  const cycle = session.cycles.get(session.tip);
  const end = branch.length - 1;
  const first = branch.find((node) => alarmsAt(node).length > 0)?.depth;
  return (
    <div class="track">
      {tracksAreOn.value && <span class="track-label">Steps</span>}
      <ol
        class="steps"
        aria-label="Steps"
        style={`grid-template-columns: repeat(${branch.length}, ${stepWidth}px)`}
        onPointerOver={scrub}
      >
        {branch.filter(isNear).map((node) => (
          <StepButton
            key={node.id}
            node={node}
            isSelected={node.id === session.selected}
            violated={alarmsAt(node).join(', ')}
            inCycle={cycle === undefined ? 0 : Math.max(0, node.depth - cycle.start)}
            isFirst={node.depth === first}
          />
        ))}
        {cycle !== undefined && (
          <li class="for-ever" style={`grid-column: ${end + 2}`}>
            {cycle.start < end
              ? `↺ ${stepsText(cycle.start + 1, end)}, repeated forever`
              : '↺ nothing more happens'}
          </li>
        )}
      </ol>
    </div>
  );
}

function stepsText(first: number, last: number): string {
  return first === last ? `step ${first}` : `steps ${first} to ${last}`;
}

interface StepProps {
  readonly node: Step;
  readonly isSelected: boolean;
  /** The violated properties; empty if there are none. */
  readonly violated: string;
  /** The position in the cycle, from 1; 0 for a step outside it. */
  readonly inCycle: number;
  /** Whether this is the first violation. */
  readonly isFirst: boolean;
}

/** Only the selected step is a tab stop. */
const StepButton = memoized(({ node, isSelected, violated, inCycle, isFirst }: StepProps) => {
  const { taken, depth } = node;
  const isBad = violated !== '';
  const what = taken === undefined ? 'the initial state' : actionSentence(taken);
  const name = `Step ${depth}: ${what}${isBad ? `; violated${isFirst ? ' for the first time' : ''}: ${violated}` : ''}${inCycle > 0 ? `; step ${inCycle} of the cycle` : ''}`;
  return (
    <li style={`grid-column: ${depth + 1}`}>
      <button
        type="button"
        class={`step${isBad ? ' bad' : ''}${inCycle > 0 ? ' cycle' : ''}`}
        aria-current={isSelected ? 'step' : undefined}
        tabIndex={isSelected ? 0 : -1}
        data-depth={depth}
        aria-label={name}
        title={name}
        onClick={() => goTo({ step: depth })}
      >
        <span class="glyph">
          {taken === undefined ? '◎' : actionStyles[taken.action.kind].symbol}
        </span>
        <span class="number">{isBad ? `${isFirst ? '⚑' : '✗'} ${depth}` : depth}</span>
        {inCycle > 0 && <span class="turn" data-number={circled(inCycle)} />}
      </button>
    </li>
  );
});

/** Unicode has circled numbers up to 20. */
function circled(number: number): string {
  return number <= 20 ? String.fromCodePoint(0x245f + number) : `(${number})`;
}

/** What the symbols of the steps mean. */
function Legend({ shown }: { readonly shown: OpenProtocol }) {
  const kinds = branchOf(shown.session).flatMap(({ taken }) =>
    taken === undefined ? [] : actionStyles[taken.action.kind],
  );
  return (
    <span class="quiet legend">
      {[...new Set(kinds)]
        .map(({ symbol, heading }) => `${symbol} ${heading.toLowerCase()}`)
        .join('  ')}
    </span>
  );
}

/** Shows or hides the rows below the steps. */
function TracksButton() {
  return (
    <button
      type="button"
      class="tracks-button"
      aria-pressed={tracksAreOn.value}
      onClick={() => showTracks(!tracksAreOn.value)}
    >
      Tracks
    </button>
  );
}

/** The controls for a random walk. */
function WalkChooser() {
  const isWalking = playing.value === 'walk';
  return (
    <details class="walk" id="walk">
      <summary id="walk-title">Random walk</summary>
      <p class="buttons">
        <button type="button" class="strong" aria-pressed={isWalking} onClick={playRandomWalk}>
          {isWalking ? 'Stop the walk' : 'Walk'}
        </button>
        <label>
          How{' '}
          <select
            id="walk-strategy"
            value={walkStrategy.value}
            onChange={({ currentTarget: { value } }) =>
              (walkStrategy.value = value as WalkStrategy)
            }
          >
            <option value="random">uniformly at random</option>
            <option value="adversarial">adversarial: prefer failures and unvisited states</option>
          </select>
        </label>
        <label>
          Seed{' '}
          <input
            id="seed"
            type="number"
            min="0"
            max="999999"
            value={seed.value}
            onInput={({ currentTarget: { value } }) => {
              const wanted = Number(value);
              if (Number.isInteger(wanted) && wanted >= 0) seed.value = wanted;
            }}
          />
        </label>
      </p>
    </details>
  );
}

/** The rows below the steps. */
function Tracks({ shown }: { readonly shown: OpenProtocol }) {
  const { nodes, tip, cycles } = shown.session;
  const chosen = [pinned.value, watched.value, isToJudge.value];
  const tracks = useMemo(() => tracksOf(shown), [nodes[tip], cycles, ...chosen]);
  return tracks.map((track) => <OneTrack key={track.key} track={track} />);
}

const OneTrack = memoized(({ track: { key, label, bars } }: { readonly track: Track }) => {
  return (
    <div class="track" data-track={key}>
      <span class="track-label" title={label}>
        {label}
      </span>
      <ol class="bars" aria-label={`${label}, along the steps`}>
        {bars.map(({ from, to, text, tone, says }) => {
          const where = from === to ? `step ${from}` : `steps ${from} to ${to}`;
          return (
            <li
              key={from}
              class={`track-bar ${tone}`}
              style={`grid-column: ${from + 1} / ${to + 2}`}
              title={`${label}, ${where}: ${says}`}
              onClick={() => goTo({ step: from })}
            >
              <span class="unseen">
                {where}: {says}
              </span>
              <span aria-hidden="true">{text}</span>
            </li>
          );
        })}
      </ol>
    </div>
  );
});

const formats = Object.keys(exportFormats) as readonly ExportFormat[];

/** Saves the branch in several formats, and opens trace files. */
function ExportMenu({ shown }: { readonly shown: OpenProtocol }) {
  return (
    <details class="export" id="export">
      <summary id="export-title">Export and import</summary>
      <p class="buttons">
        {formats.map((format) => (
          <button type="button" key={format} onClick={() => void save(shown, format)}>
            {exportFormats[format].title}
          </button>
        ))}
        <label>
          Open a trace file{' '}
          <input
            type="file"
            accept=".json"
            onChange={({ currentTarget }) => {
              void currentTarget.files?.[0]?.text().then(openTraceFile);
            }}
          />
        </label>
      </p>
    </details>
  );
}

async function save(shown: OpenProtocol, format: ExportFormat): Promise<void> {
  try {
    const { extension } = exportFormats[format];
    downloadFile(`${shown.entry.name}.${extension}`, await exportBranch(shown, format));
  } catch (error) {
    notices.value = [problemOf(error)];
  }
}
