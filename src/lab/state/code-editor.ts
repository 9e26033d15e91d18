import { signal } from '@preact/signals';
import type { JSX } from 'preact';

/** A message at a line of the text. */
export interface LineMessage {
  /** The line number, from 1. */
  readonly line: number;
  /** The column, from 1. By default, the message marks the whole line. */
  readonly column?: number;
  readonly says: string;
}

/** An editor for TypeScript. */
export interface CodeEditor {
  readonly element: HTMLElement;
  /** The text, with line feeds between lines. */
  readonly text: () => string;
  /** Replaces the text. The cursor stays at its position. */
  readonly replace: (text: string) => void;
  /** Replaces the messages. */
  readonly mark: (messages: readonly LineMessage[]) => void;
  /**
   * Highlights some lines, counted from 1, and scrolls to them, until the text changes. Or ends the
   * highlight.
   */
  readonly highlight: (lines: readonly [from: number, to: number] | undefined) => void;
  /** Selects the start of a line, counted from 1. */
  readonly goTo: (line: number) => void;
  readonly focus: () => void;
}

/** What to do when the user types or saves. */
export interface EditorEvents {
  readonly changed: () => void;
  readonly save: () => void;
}

/** Creates an editor. The label is the name of the text for screen readers. */
export type CreateEditor = (text: string, label: string, events: EditorEvents) => CodeEditor;

/** The exports of `editor.js`, which the page loads when the editor is opened. */
export interface EditorModule {
  /** Reads the user's file into the editor, unless it is there already, and sets the focus. */
  readonly openOwnFile: () => Promise<void>;
  readonly EditorPane: () => JSX.Element;
}

/** Whether the editor is visible. */
export const isEditorOpen = signal(false);
/** The code of the editor; undefined until it is opened for the first time. */
export const editorModule = signal<EditorModule | undefined>(undefined);
