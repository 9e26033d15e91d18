/**
 * Generates the documentation of protocols from a program.
 *
 * @module faultline/docgen
 */

export {
  documentProtocol,
  type DocumentOptions,
  type DocumentResult,
  documentation,
  type Documented,
} from './document-protocol.ts';
export { contentKey } from './cache.ts';
export { groupedDigits, proseOf } from './markdown.ts';
export { sectionsOf, withSection, withSections, type SizeResult } from './sections.ts';
export {
  gapTexts,
  inOrder,
  questionsOf,
  study,
  type Question,
  type Selection,
  type Study,
  type StudyOptions,
} from './study.ts';
export { planFiles, writeFiles, type PlannedFile } from './output.ts';
