import { indentWithTab } from '@codemirror/commands';
import { javascript } from '@codemirror/lang-javascript';
import { syntaxHighlighting } from '@codemirror/language';
import { setDiagnostics } from '@codemirror/lint';
import { Decoration, keymap } from '@codemirror/view';
import { classHighlighter } from '@lezer/highlight';
import { basicSetup, EditorView } from 'codemirror';
import { codeEditor, openFile } from './commands/editor.ts';
import type { CreateEditor, EditorModule } from './state/code-editor.ts';

export { EditorPane } from './views/editor-pane.tsx';

// The page loads this file only when the editor is opened, because it is larger than the rest of
// the lab.

/** Opens the user's file in the editor. */
export const openOwnFile: EditorModule['openOwnFile'] = async () => {
  await openFile(createEditor);
  codeEditor.value?.focus();
};

const createEditor: CreateEditor = (text, label, events) => {
  let highlighted = { doc: {}, marks: Decoration.none };
  const view = new EditorView({
    doc: text,
    extensions: [
      keymap.of([
        {
          key: 'Mod-s',
          preventDefault: true,
          run: () => {
            events.save();
            return true;
          },
        },
        indentWithTab,
      ]),
      basicSetup,
      EditorView.lineWrapping,
      javascript({ typescript: true }),
      syntaxHighlighting(classHighlighter),
      colors,
      EditorView.decorations.of(({ state }) =>
        state.doc === highlighted.doc ? highlighted.marks : Decoration.none,
      ),
      EditorView.contentAttributes.of({ 'aria-label': label, tabindex: '0' }),
      EditorView.updateListener.of(({ docChanged }) => {
        if (docChanged) events.changed();
      }),
    ],
  });
  const startOf = (line: number) => view.state.doc.line(Math.min(line, view.state.doc.lines));
  return {
    element: view.dom,
    text: () => view.state.doc.toString(),
    replace: (next) => {
      const { doc, selection } = view.state;
      const anchor = Math.min(selection.main.head, next.replace(/\r\n?/g, '\n').length);
      view.dispatch({ changes: { from: 0, to: doc.length, insert: next }, selection: { anchor } });
    },
    mark: (messages) => {
      const marked = messages.map(({ line, column = 1, says }) => {
        const { from, to, text: all } = startOf(line);
        const indent = all.length - all.trimStart().length;
        const start = Math.min(from + Math.max(column - 1, indent), to);
        return { from: start, to, severity: 'error', message: says } as const;
      });
      view.dispatch(setDiagnostics(view.state, marked));
    },
    highlight: (lines) => {
      const [first, last] = lines ?? [1, 0];
      const starts = Array.from({ length: last - first + 1 }, (_, at) => startOf(first + at).from);
      const marks = starts.map((from) => Decoration.line({ class: 'taken' }).range(from));
      const scroll = starts
        .slice(0, 1)
        .map((from) => EditorView.scrollIntoView(from, { yMargin: 80 }));
      highlighted = { doc: view.state.doc, marks: Decoration.set(marks) };
      view.dispatch({ effects: scroll });
    },
    goTo: (line) => {
      const { from } = startOf(line);
      const effects = EditorView.scrollIntoView(from, { y: 'center' });
      view.dispatch({ selection: { anchor: from }, effects });
      view.focus();
    },
    focus: () => view.focus(),
  };
};

/** The colors of the page, in both themes. */
const colors = EditorView.theme({
  '&': { height: '100%', color: 'var(--ink)', backgroundColor: 'var(--surface)' },
  '&.cm-focused': { outline: '2px solid var(--accent)' },
  '.cm-scroller': { fontFamily: 'ui-monospace, monospace', lineHeight: '1.45' },
  '.cm-content': { caretColor: 'var(--ink)' },
  '.cm-cursor, .cm-dropCursor': { borderLeftColor: 'var(--ink)' },
  '.cm-gutters': {
    color: 'var(--muted)',
    backgroundColor: 'var(--surface)',
    borderRight: '1px solid var(--grid)',
  },
  '.cm-activeLine, .cm-activeLineGutter': { backgroundColor: 'var(--panel)' },
  '&.cm-focused > .cm-scroller > .cm-selectionLayer .cm-selectionBackground, .cm-selectionBackground, .cm-searchMatch, .cm-selectionMatch':
    { backgroundColor: 'var(--accent-soft)' },
  '.cm-line.taken': { backgroundColor: 'var(--warn-soft)', boxShadow: 'inset 4px 0 var(--warn)' },
  '&.cm-focused .cm-matchingBracket': { backgroundColor: 'var(--accent-soft)' },
  '.cm-foldPlaceholder': { color: 'var(--muted)', backgroundColor: 'var(--panel)' },
  '.cm-panels, .cm-tooltip': { color: 'var(--ink)', backgroundColor: 'var(--panel)' },
  '.cm-tooltip': { border: '1px solid var(--line)' },
  '.cm-tooltip-autocomplete ul li[aria-selected]': {
    color: 'var(--ink)',
    backgroundColor: 'var(--accent-soft)',
  },
  '.cm-button': { backgroundImage: 'none' },
  '.cm-diagnostic': { whiteSpace: 'pre-wrap' },
  '.tok-comment': { color: 'var(--muted)' },
  '.tok-string, .tok-string2': { color: 'var(--good)' },
  '.tok-keyword, .tok-bool, .tok-number': { color: 'var(--accent)' },
});
