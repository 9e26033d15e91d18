import { inWordsOfLesson } from '../commands/lesson.ts';
import { branchName, compareStep, comparing, type Comparing } from '../commands/steps.ts';
import { differencesOf } from '../../report/state-differences.ts';
import type { OpenProtocol } from '../state/lab.ts';
import { Pane } from './pane.tsx';
import { comparisonOf, stepsTo, type ComparedStep, type Run } from '../../traces/simulation/run.ts';
import { stepCaption, withCode } from './words.tsx';

/** Compares two branches and two of their states. */
export function ComparePane({ shown }: { readonly shown: OpenProtocol }) {
  const { session } = shown;
  const now = comparing.value;
  if (now === undefined || !isThere(session, now)) return null;
  const { left, right, leftStep, rightStep } = now;
  const { shared, rows } = comparisonOf(session, left, right);
  const parting = shared.length - 1;
  return (
    <Pane id="compare" title="Compare branches">
      <p class="buttons">
        <button type="button" onClick={() => (comparing.value = undefined)}>
          Close
        </button>
      </p>
      <p>
        {parting === 0
          ? 'They branch off at the initial state.'
          : `The first ${parting === 1 ? 'step is' : `${parting} steps are`} the same.`}{' '}
        Select a step on each side to compare the resulting states.
      </p>
      <div class="scroll" tabIndex={0} role="group" aria-label="Steps side by side">
        <table class="compared">
          <thead>
            <tr>
              <th scope="col">Step</th>
              <th scope="col">{branchName(session, left)}</th>
              <th scope="col">{branchName(session, right)}</th>
            </tr>
          </thead>
          <tbody>
            {rows.map((row) => (
              <tr key={row.depth}>
                <th scope="row">{row.depth}</th>
                <Cell step={row.left} side="left" chosen={leftStep} />
                <Cell step={row.right} side="right" chosen={rightStep} />
              </tr>
            ))}
          </tbody>
        </table>
      </div>
      <Differences shown={shown} now={now} />
    </Pane>
  );
}

interface CellProps {
  readonly step: ComparedStep | undefined;
  readonly side: 'left' | 'right';
  readonly chosen: number;
}

function Cell({ step, side, chosen }: CellProps) {
  if (step === undefined) return <td class="quiet">–</td>;
  const { node, alsoAt } = step;
  return (
    <td class={alsoAt === undefined ? 'only' : 'also'}>
      <button
        type="button"
        aria-pressed={node.depth === chosen}
        onClick={() => compareStep(side, node.depth)}
      >
        {alsoAt === undefined ? '≠ ' : ''}
        {withCode(stepCaption(node))}
      </button>
      <span class="quiet">
        {alsoAt === undefined
          ? ' only here'
          : alsoAt === node.depth
            ? ' on both sides'
            : ` step ${alsoAt} on the other side`}
      </span>
    </td>
  );
}

function Differences({ shown, now }: { readonly shown: OpenProtocol; readonly now: Comparing }) {
  const { session } = shown;
  const { left, right, leftStep, rightStep } = now;
  const one = stepsTo(session, left)[leftStep];
  const other = stepsTo(session, right)[rightStep];
  if (one === undefined || other === undefined) return null;
  const differences = differencesOf(one.state, other.state);
  if (differences.length === 0) {
    return (
      <p id="compared-states">
        = The states after step {leftStep} on the left and step {rightStep} on the right are equal.
      </p>
    );
  }
  return (
    <div class="scroll" tabIndex={0} role="group" aria-label="Differences between the states">
      <table class="compared" id="compared-states">
        <caption>Differences between the states</caption>
        <thead>
          <tr>
            <th scope="col">What</th>
            <th scope="col">
              {branchName(session, left)}, after step {leftStep}
            </th>
            <th scope="col">
              {branchName(session, right)}, after step {rightStep}
            </th>
          </tr>
        </thead>
        <tbody>
          {differences.map(({ path, left: was, right: is }) => (
            <tr key={path}>
              <th scope="row">{inWordsOfLesson(path)}</th>
              <td>{was}</td>
              <td>{is}</td>
            </tr>
          ))}
        </tbody>
      </table>
    </div>
  );
}

/**
 * Whether both branches of a comparison exist in a run. The comparison may be left over from
 * another model.
 */
function isThere(session: Run, { left, right }: Comparing): boolean {
  return session.nodes[left] !== undefined && session.nodes[right] !== undefined;
}
