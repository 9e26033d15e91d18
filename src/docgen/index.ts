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
  performDocsTask,
} from './document-protocol.ts';
export type { CatchingSizes } from './catching-sizes.ts';
export { contentKey, requireSameFile } from './cache.ts';
export { groupedDigits, image, proseOf } from './markdown.ts';
export {
  hasProtocolSections,
  sectionsOf,
  withSection,
  withSections,
  type MutationResults,
  type SizeResult,
} from './sections.ts';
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
export { presentPages } from './present-pages.ts';
export {
  indexPage,
  machineFiles,
  machineSvg,
  type IndexedProtocol,
  type MachinePage,
} from './machine-page.ts';
export { aboutMachine, machineTables } from './machine-tables.ts';
