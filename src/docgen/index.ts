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
export type { CatchingSizes } from './catching-sizes.ts';
export {
  inOrder,
  questionsOf,
  study,
  type Question,
  type Selection,
  type Study,
  type StudyOptions,
} from './study.ts';
export type { PlannedFile } from './output.ts';
