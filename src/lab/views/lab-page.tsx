import { useEffect, useMemo, useRef } from 'preact/hooks';
import { selectedNode } from '../../traces/simulation/run.ts';
import { copyLink } from '../commands/export.ts';
import {
  focusPane,
  helpIsOpen,
  keyList,
  hasLetterShortcuts,
  enableLetterShortcuts,
  present,
} from '../commands/keyboard.ts';
import { openTraceFile } from '../commands/open.ts';
import { beginIn, changeModel } from '../commands/steps.ts';
import { sizeText } from '../session/faults.ts';
import { open, specError, type OpenProtocol } from '../state/lab.ts';
import { hidden, isGuided, isPresented, isSimple, showAllAtOnce } from '../state/layout.ts';
import { fileNews } from '../state/own-file.ts';
import { address } from '../state/page.ts';
import { EditorButton } from './editor-button.tsx';
import { LessonSheet } from './lesson-sheet.tsx';
import { Notices, ThemeSwitch } from './notices.tsx';
import { PaneChooser, Panes, PlaceButtons, PaneNavigation } from './panes.tsx';
import { Presenter } from './presenter.tsx';
import { Timeline } from './timeline.tsx';

/** An open protocol. Trace files can be dropped on it. */
export function LabPage() {
  const shown = open.value;
  if (shown === undefined) return null;
  if (isPresented.value) return <Presenter shown={shown} />;
  return (
    <div
      class={`lab${isGuided.value ? ' guided' : isSimple.value ? ' plain' : ''}`}
      onDragOver={(event) => event.preventDefault()}
      onDrop={(event) => {
        event.preventDefault();
        void event.dataTransfer?.files[0]?.text().then(openTraceFile);
      }}
    >
      <Header shown={shown} />
      <PaneNavigation />
      <Notices />
      {fileNews.value?.problem !== undefined && shown.entry.isWatched === true && (
        <pre class="problem" id="file-problem" role="region" aria-label="Problem in the file">
          {fileNews.value.problem}
          {'\n\nThis page shows the last version that works.'}
        </pre>
      )}
      {specError.value !== undefined && <pre class="problem">{specError.value}</pre>}
      <Panes shown={shown} />
      <Timeline shown={shown} />
      <Help />
      <LessonSheet />
      <Address />
    </div>
  );
}

/** The address, for printing only. */
function Address() {
  return <p class="address">{address.value}</p>;
}

/** The header, with the protocol, its size and the global controls. */
function Header({ shown }: { readonly shown: OpenProtocol }) {
  return (
    <header class="bar">
      {!hidden.value.has('actions') && <SkipLink to="actions">Go to the actions</SkipLink>}
      <SkipLink to="timeline">Go to the timeline</SkipLink>
      <a href="#" class="home">
        Faultline lab
      </a>
      <h1>{shown.entry.title}</h1>
      <SizeChooser shown={shown} />
      <StartChooser shown={shown} />
      <span class="grow" />
      {isSimple.value ? <PlaceButtons /> : <PaneChooser />}
      <EditorButton />
      <button type="button" onClick={() => present(true)}>
        Present
      </button>
      <button type="button" onClick={() => void copyLink()}>
        Copy link
      </button>
      <button type="button" class="keys-help" onClick={() => (helpIsOpen.value = true)}>
        Keys
      </button>
      <ThemeSwitch />
    </header>
  );
}

function SizeChooser({ shown: { settings, loaded, model } }: { readonly shown: OpenProtocol }) {
  const sizes = Object.keys(loaded.protocol.sizes);
  const own = useMemo(() => (settings.size === undefined ? sizeText(model) : ''), [model]);
  if (sizes.length === 0) return null;
  return (
    <label>
      Size{' '}
      <select
        id="size"
        value={settings.size ?? ''}
        onChange={({ currentTarget: { value } }) => {
          changeModel({ size: value === '' ? undefined : value, parameters: {}, budgets: {} });
        }}
      >
        {settings.size === undefined && <option value="">{own}</option>}
        {sizes
          .filter((size) => size !== own)
          .map((size) => (
            <option key={size}>{size}</option>
          ))}
      </select>
    </label>
  );
}

function StartChooser({ shown: { session } }: { readonly shown: OpenProtocol }) {
  const { stepper } = selectedNode(session);
  if (stepper.starts.length < 2) return null;
  return (
    <label>
      Initial state{' '}
      <select
        value={String(session.nodes[0]?.choice ?? 0)}
        onChange={({ currentTarget: { value } }) => beginIn(Number(value))}
      >
        {stepper.starts.map((_, index) => (
          <option key={index} value={String(index)}>
            {index + 1}
          </option>
        ))}
      </select>
    </label>
  );
}

/** The address stores the current state, so a skip link must not change it. */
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
          checked={!isSimple.value}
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
