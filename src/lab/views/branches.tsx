import { useState } from 'preact/hooks';
import { counted } from '../../report/text-layout.ts';
import {
  branchName,
  compareWith,
  deleteBranch,
  goToNode,
  renameBranch,
  restoreBranch,
} from '../commands/steps.ts';
import type { OpenProtocol } from '../state/lab.ts';
import { deletedTips, shownTips, type Run } from '../../traces/simulation/run.ts';
import type { Step } from '../../traces/simulation/step.ts';
import { stepCaption, withCode } from './words.tsx';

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
            <span class="quiet">Deleted: {summaryOf(tip)}</span>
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
        <strong>{name}</strong>: {summaryOf(tip)}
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
function summaryOf(tip: Step) {
  return withCode(`${counted(tip.depth, 'step')}, ending with: ${stepCaption(tip)}`);
}
