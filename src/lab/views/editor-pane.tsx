import { useLayoutEffect, useRef } from 'preact/hooks';
import {
  checkWholeText,
  codeEditor,
  draftResult,
  ownFileName,
  isUnsaved,
  otherVersion,
  overwriteOtherVersion,
  saveFile,
  takeOtherVersion,
} from '../commands/editor.ts';
import { Notices } from './notices.tsx';
import { Pane } from './pane.tsx';

/** The text of the user's own protocol, which is checked while it is edited. */
export function EditorPane() {
  const holder = useRef<HTMLDivElement>(null);
  const editor = codeEditor.value;
  useLayoutEffect(() => {
    if (editor !== undefined) holder.current?.replaceChildren(editor.element);
  }, [editor]);
  return (
    <Pane id="editor" title={ownFileName.value === '' ? 'Editor' : ownFileName.value}>
      {otherVersion.value !== undefined && <OtherVersion />}
      <div class="code" ref={holder}>
        Loading…
      </div>
      <Notices />
      <p class="buttons">
        <button
          type="button"
          class={isUnsaved.value ? 'strong' : ''}
          disabled={!isUnsaved.value}
          onClick={() => void saveFile()}
        >
          Save
        </button>
        <DraftLine />
        <span class="quiet">Ctrl-S saves. Esc, then Tab leaves the text.</span>
      </p>
      <DraftSteps />
    </Pane>
  );
}

/** The steps of the counterexample, which the editor also shows at its line. */
function DraftSteps() {
  const result = draftResult.value;
  const [first] = result.kind === 'bad' ? result.messages : [];
  const steps = first?.says.split('\n').slice(1) ?? [];
  return steps.length === 0 ? null : (
    <pre class="draft-steps" tabIndex={0}>
      {steps.join('\n')}
    </pre>
  );
}

/** The sign for each result of checking a draft. Only a complete check gets a check mark. */
const resultSigns = { good: '✓', open: '…', bad: '✕' } as const;

/** The result of checking the text, with a button that goes to its line or continues the check. */
function DraftLine() {
  const result = draftResult.value;
  const line = result.kind === 'bad' ? result.messages[0]?.line : undefined;
  return (
    <span class={`draft ${result.kind}`} role="status">
      {result.kind === 'checking' ? 'Checking…' : `${resultSigns[result.kind]} ${result.says}`}{' '}
      {result.kind === 'open' && result.canContinue && (
        <button type="button" onClick={checkWholeText}>
          Continue the check
        </button>
      )}
      {result.kind === 'bad' &&
        result.trace &&
        isUnsaved.value &&
        'Save to see it in the picture. '}
      {line !== undefined && (
        <button type="button" onClick={() => codeEditor.value?.goTo(line)}>
          Line {line}
        </button>
      )}
    </span>
  );
}

/** Asks what to do if another program has changed the file. */
function OtherVersion() {
  const isGone = otherVersion.value?.text === undefined;
  return (
    <div class="other-version" role="alert">
      <p>
        {isGone
          ? `${ownFileName.value} was deleted or moved.`
          : `Another program has changed ${ownFileName.value}, and the text below has changes of its own.`}
      </p>
      <p class="buttons">
        {!isGone && (
          <button type="button" onClick={takeOtherVersion}>
            Use the version on disk
          </button>
        )}
        <button type="button" onClick={() => void overwriteOtherVersion()}>
          {isGone ? 'Save it again' : 'Overwrite it with this text'}
        </button>
      </p>
    </div>
  );
}
