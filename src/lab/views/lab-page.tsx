import { useEffect, useRef } from 'preact/hooks';
import { copyLink } from '../commands/export.ts';
import {
  focusPane,
  helpIsOpen,
  keyList,
  hasLetterShortcuts,
  enableLetterShortcuts,
  present,
} from '../commands/keyboard.ts';
import { hasNoActions, storyNow } from '../commands/lesson.ts';
import { openTraceFile } from '../commands/open.ts';
import { playing } from '../commands/player.ts';
import { lessonPlace, open, specError, type OpenProtocol } from '../state/lab.ts';
import {
  hasAllPanes,
  hidden,
  isGuided,
  isListFirst,
  isNarrow,
  isPresented,
  isSimple,
  isUnfolded,
  showAllAtOnce,
} from '../state/layout.ts';
import { fileNews } from '../state/own-file.ts';
import { address } from '../state/page.ts';
import { EditorButton, shownEditor } from './editor-button.tsx';
import { Menu, SiteHeader } from './header.tsx';
import { VerdictHeadline } from './headline.tsx';
import { LessonLead, LessonTools } from './lesson-lead.tsx';
import { LessonSheet } from './lesson-sheet.tsx';
import { MutationSelect } from './model-pane.tsx';
import { Notices } from './notices.tsx';
import { PaneChooser, Panes } from './panes.tsx';
import { Presenter } from './presenter.tsx';
import { Timeline } from './timeline.tsx';

/**
 * An open protocol: a headline, the picture with what is beside it, and the timeline. Trace files
 * can be dropped on it.
 */
export function LabPage() {
  const shown = open.value;
  if (shown === undefined) return null;
  if (isPresented.value) return <Presenter shown={shown} />;
  const place = lessonPlace.value;
  const hasActions =
    !hidden.value.has('actions') &&
    !hasNoActions.value &&
    playing.value !== 'time' &&
    storyNow.value === undefined;
  return (
    <div
      class={`lab ${isUnfolded.value ? 'whole' : 'folded'}${isGuided.value ? ' guided' : ''}${isListFirst.value && shownEditor.value === undefined ? ' listing' : ''}`}
      onDragOver={(event) => event.preventDefault()}
      onDrop={(event) => {
        event.preventDefault();
        void event.dataTransfer?.files[0]?.text().then(openTraceFile);
      }}
    >
      <SiteHeader current={place === undefined ? 'Lab' : 'Learn'}>
        {hasActions && (
          <SkipLink to={isSimple.value ? 'moves' : 'actions'}>Go to the actions</SkipLink>
        )}
        <SkipLink to="timeline">Go to the timeline</SkipLink>
      </SiteHeader>
      {shownEditor.value === undefined && <Notices />}
      <main>
        {place === undefined ? (
          <VerdictHeadline shown={shown}>
            <Tools shown={shown} />
          </VerdictHeadline>
        ) : (
          <LessonLead place={place}>
            <Tools shown={shown} />
          </LessonLead>
        )}
        {fileNews.value?.problem !== undefined && shown.entry.isWatched === true && (
          <pre class="problem" id="file-problem" role="region" aria-label="Problem in the file">
            {fileNews.value.problem}
            {'\n\nThis page shows the last version that works.'}
          </pre>
        )}
        {specError.value !== undefined && <pre class="problem">{specError.value}</pre>}
        <Panes shown={shown} />
      </main>
      <Timeline shown={shown} />
      <Help />
      <LessonSheet />
      <Address />
    </div>
  );
}

/** The editor's button, and the menu. */
function Tools({ shown }: { readonly shown: OpenProtocol }) {
  const place = lessonPlace.value;
  return (
    <>
      <EditorButton />
      <Menu>
        {place === undefined && isNarrow.value && <MutationSelect shown={shown} />}
        <button type="button" onClick={() => present(true)}>
          Present
        </button>
        <button type="button" onClick={() => void copyLink()}>
          Copy link
        </button>
        <button type="button" onClick={() => (helpIsOpen.value = true)}>
          Keys
        </button>
        {place !== undefined && <LessonTools place={place} />}
        {!isGuided.value && <PaneChooser shown={shown} />}
      </Menu>
    </>
  );
}

/** The address, for printing only. */
function Address() {
  return <p class="address">{address.value}</p>;
}

/**
 * A link that moves the focus to a part of the page. It must not change the address, which stores
 * the current state.
 */
function SkipLink({ to, children }: { readonly to: string; readonly children: string }) {
  return (
    <a
      class="skip"
      href={`#${to}-title`}
      onClick={(event) => {
        event.preventDefault();
        focusPane(to);
      }}
    >
      {children}
    </a>
  );
}

/** The dialog with the keyboard shortcuts. */
function Help() {
  const dialog = useRef<HTMLDialogElement>(null);
  const isOpen = helpIsOpen.value;
  useEffect(() => {
    if (isOpen) dialog.current?.showModal();
    else dialog.current?.close();
  }, [isOpen]);
  return (
    <dialog ref={dialog} aria-labelledby="help-title" onClose={() => (helpIsOpen.value = false)}>
      <h2 id="help-title">Keys</h2>
      <dl class="keys">
        {keyList.map(([keys, does]) => (
          <div key={keys}>
            <dt>
              <kbd>{keys}</kbd>
            </dt>
            <dd>{does}</dd>
          </div>
        ))}
      </dl>
      <label>
        <input
          type="checkbox"
          checked={hasLetterShortcuts.value}
          onChange={({ currentTarget }) => enableLetterShortcuts(currentTarget.checked)}
        />{' '}
        Enable shortcuts of a single letter or digit
      </label>
      <label>
        <input
          type="checkbox"
          checked={hasAllPanes.value}
          onChange={({ currentTarget }) => showAllAtOnce(currentTarget.checked)}
        />{' '}
        Show all panes at once
      </label>
      <p>
        <button type="button" onClick={() => (helpIsOpen.value = false)}>
          Close
        </button>
      </p>
    </dialog>
  );
}
