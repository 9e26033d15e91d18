/** A code block in a Markdown page. */
export interface CodeBlock {
  readonly language: string;
  /**
   * The name of the file that it shows, given after the language or in a comment on its first line.
   * Undefined if there is none.
   */
  readonly name: string | undefined;
  readonly text: string;
}

/** The code blocks of a page, in order. */
export function codeBlocksIn(page: string): readonly CodeBlock[] {
  const blocks = page.matchAll(/^```(\w*)(?: ([\w.-]+))?\n([\s\S]*?)^```$/gm);
  return [...blocks].map(([, language = '', name, text = '']) => ({
    language,
    name: name ?? /^\/\/ ([\w.-]+\.m?[jt]s)\n/.exec(text)?.[1],
    text,
  }));
}
