import { computed } from '@preact/signals';
import { editorModule, isEditorOpen } from '../state/code-editor.ts';
import { open } from '../state/lab.ts';
import { notices, problemOf } from '../state/page.ts';
import { loadEditor } from '../state/spec-files.ts';

/** The button that opens and closes the editor, if the server can save the file of the protocol. */
export function EditorButton() {
  if (open.value?.entry.isWatched !== true) return null;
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

/** A closed editor keeps its text. */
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
