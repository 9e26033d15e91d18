import { useState } from 'preact/hooks';
import { actionSentence } from '../../report/step-words.ts';
import {
  branchName,
  compareWith,
  deleteBranch,
  goToNode,
  renameBranch,
  restoreBranch,
} from '../commands/steps.ts';
import type { OpenProtocol } from '../state/lab.ts';
import {
  branchLayout,
  branchOf,
  deletedTips,
  stepsTo,
  shownTips,
  type BranchRow,
  type Run,
} from '../../traces/simulation/run.ts';
import type { Step } from '../../traces/simulation/step.ts';

/** The list of branches. */
export function Branches({ shown: { session } }: { readonly shown: OpenProtocol }) {
  const tips = shownTips(session);
  const deleted = deletedTips(session);
  if (tips.length + deleted.length < 2) return null;
  return (
    <details class="branches" id="branches">
      <summary id="branches-title">
        Branches: {tips.length}
        {deleted.length > 0 && ` (and ${deleted.length} deleted)`}
      </summary>
      <ol>
        {tips.map((tip) => (
          <Branch key={tip.id} session={session} tip={tip} isOnly={tips.length === 1} />
        ))}
        {deleted.map((tip) => (
          <li key={tip.id} class="deleted">
            <span class="quiet">Deleted: {summaryOf(session, tip)}</span>
            <button type="button" onClick={() => restoreBranch(tip.id)}>
              Restore
            </button>
          </li>
        ))}
      </ol>
    </details>
  );
}

interface BranchProps {
  readonly session: Run;
  readonly tip: Step;
  readonly isOnly: boolean;
}

function Branch({ session, tip, isOnly }: BranchProps) {
  const [isNamed, setNamed] = useState(false);
  const isShown = tip.id === session.tip;
  const name = branchName(session, tip.id);
  if (isNamed) return <NameForm name={name} tip={tip.id} done={() => setNamed(false)} />;
  return (
    <li data-branch={tip.id}>
      <button
        type="button"
        class="go"
        aria-current={isShown ? 'true' : undefined}
        onClick={() => goToNode(tip.id)}
      >
        <strong>{name}</strong>: {summaryOf(session, tip)}
        {isShown ? ' (current)' : ''}
      </button>
      <span class="buttons">
        <button type="button" aria-label={`Rename ${name}`} onClick={() => setNamed(true)}>
          Rename
        </button>
        {!isShown && (
          <button
            type="button"
            aria-label={`Compare ${name} with the current branch`}
            onClick={() => compareWith(tip.id)}
          >
            Compare
          </button>
        )}
        {!isOnly && (
          <button type="button" aria-label={`Delete ${name}`} onClick={() => deleteBranch(tip.id)}>
            Delete
          </button>
        )}
      </span>
    </li>
  );
}

interface NameFormProps {
  readonly name: string;
  readonly tip: number;
  readonly done: () => void;
}

/** Enter saves the name, Escape cancels. */
function NameForm({ name, tip, done }: NameFormProps) {
  const [text, setText] = useState(name);
  return (
    <li data-branch={tip}>
      <form
        class="buttons"
        onSubmit={(event) => {
          event.preventDefault();
          renameBranch(tip, text);
          done();
        }}
        onKeyDown={(event) => {
          if (event.key === 'Escape') done();
        }}
      >
        <input
          type="text"
          aria-label={`New name of ${name}`}
          maxLength={40}
          value={text}
          ref={(field) => {
            if (field !== null && document.activeElement?.closest('form') !== field.form) {
              field.select();
            }
          }}
          onInput={({ currentTarget }) => setText(currentTarget.value)}
        />
        <button type="submit">Save</button>
        <button type="button" onClick={done}>
          Cancel
        </button>
      </form>
    </li>
  );
}

/** The length of a branch and its last action. */
function summaryOf(session: Run, tip: Step): string {
  const count = stepsTo(session, tip.id).length - 1;
  const steps = `${count} ${count === 1 ? 'step' : 'steps'}`;
  return tip.taken === undefined ? steps : `${steps}, ending with: ${actionSentence(tip.taken)}`;
}

/** The distance between steps and between rows. */
const across = 14;
const down = 14;
const edge = 8;

/** The branches as a small tree with the current one in bold. Keyboard users have the list of branches instead. */
export function BranchTree({ shown: { session } }: { readonly shown: OpenProtocol }) {
  if (shownTips(session).length < 2) return null;
  const { columns, rows } = branchLayout(session);
  const width = columns * across + 2 * edge;
  const height = (rows.length - 1) * down + 2 * edge;
  const current = new Set(branchOf(session).map(({ id }) => id));
  return (
    <div class="branch-tree" tabIndex={0} role="group" aria-label="Tree of branches">
      <svg
        role="img"
        viewBox={`0 0 ${width} ${height}`}
        width={width}
        height={height}
        aria-label={treeText(session)}
        onClick={({ target }) => {
          const drawn = target instanceof Element ? target.getAttribute('data-node') : null;
          if (drawn !== null) goToNode(Number(drawn));
        }}
      >
        {[false, true].map((isCurrent) =>
          rows.map((row, index) => (
            <path
              key={row.tip}
              class={isCurrent ? 'current' : ''}
              d={linesOf(row, index, (id) => !isCurrent || current.has(id))}
            />
          )),
        )}
        {rows.map(({ nodes }, index) =>
          nodes.map(({ id, depth }) => (
            <circle
              key={id}
              data-node={id}
              class={`${current.has(id) ? 'current' : ''}${id === session.selected ? ' selected' : ''}`}
              cx={edge + depth * across}
              cy={edge + index * down}
              r={id === session.selected ? 5 : 3.5}
            />
          )),
        )}
      </svg>
    </div>
  );
}

/** The lines to some of the nodes of a row. */
function linesOf(
  { from, nodes }: BranchRow,
  index: number,
  isWanted: (id: number) => boolean,
): string {
  const y = edge + index * down;
  return nodes
    .filter(({ id, depth }) => depth > 0 && isWanted(id))
    .map(({ depth }) => {
      const isFirst = from?.depth === depth - 1;
      const start = isFirst ? edge + from.row * down : y;
      const x = edge + (depth - 1) * across;
      // Go down first, so that lines cross other rows only at a step.
      return isFirst ? `M${x} ${start}V${y}H${x + across}` : `M${x} ${y}H${x + across}`;
    })
    .join('');
}

function treeText(session: Run): string {
  const texts = branchLayout(session).rows.map(({ tip, from }) => {
    const steps = stepsTo(session, tip).length - 1;
    const where = from === undefined ? '' : `, branches off after step ${from.depth}`;
    return `${branchName(session, tip)}: ${steps} steps${where}${tip === session.tip ? ', shown' : ''}`;
  });
  return `${texts.join('; ')}.`;
}
