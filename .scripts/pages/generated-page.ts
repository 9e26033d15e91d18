/** A documentation page that is generated, completely or in part. */
export interface GeneratedPage {
  /** The path from the root of the repository. */
  readonly path: string;
  /**
   * Generates the text of the page.
   *
   * @param present - The current text. Empty if the file doesn't exist.
   */
  readonly render: (present: string) => string | Promise<string>;
}
