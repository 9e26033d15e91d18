import { computed } from '@preact/signals';
import { useEffect } from 'preact/hooks';
import { editorModule, isEditorOpen } from '../state/code-editor.ts';
import { open } from '../state/lab.ts';
import { askServer } from '../state/own-file.ts';
import { notices, problemOf } from '../state/page.ts';
import { loadEditor } from '../state/spec-files.ts';
import { claimDraft, hasStoredDrafts } from '../state/stored-drafts.ts';

/** The button that opens and closes the editor, if the server can save the file of the protocol. */
export function EditorButton() {
  const isEditable = open.value?.entry.isWatched === true;
  useEffect(() => {
    // The draft stays stored, so a click on the button can try again.
    if (isEditable) openStoredDraft().catch(() => {});
  }, [isEditable]);
  if (!isEditable) return null;
  return (
    <button
      type="button"
      class="btn"
      aria-pressed={isEditorOpen.value}
      onClick={() => void toggleEditor()}
    >
      Edit
    </button>
  );
}

/** Opens the editor if it had unsaved changes when the page was reloaded or closed. */
async function openStoredDraft(): Promise<void> {
  if (editorModule.value !== undefined || !hasStoredDrafts()) return;
  const { path } = await askServer('read', {});
  if ((await claimDraft(path)) !== undefined && !isEditorOpen.value) await toggleEditor();
}

/** Opens or closes the editor. A closed editor keeps its text. */
async function toggleEditor(): Promise<void> {
  isEditorOpen.value = !isEditorOpen.value;
  if (!isEditorOpen.value) return;
  try {
    editorModule.value ??= await loadEditor();
    await editorModule.value.openOwnFile();
  } catch (error) {
    isEditorOpen.value = false;
    notices.value = [problemOf(error)];
  }
}

/** The pane of the editor; undefined while it is closed or loading. */
export const shownEditor = computed(() =>
  isEditorOpen.value && open.value?.entry.isWatched === true
    ? editorModule.value?.EditorPane
    : undefined,
);

/** The place of the editor in the page. */
export function EditorPlace() {
  const EditorPane = shownEditor.value;
  return EditorPane === undefined ? null : <EditorPane />;
}
