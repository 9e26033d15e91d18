/** The parts of the generator that the commands load when they write pages. */
export { requireSameFile } from './cache.ts';
export { documentProtocol, performDocsTask } from './document-protocol.ts';
export { indexPage, machineFiles, machineSvg } from './machine-page.ts';
export { aboutMachine, machineTables } from './machine-tables.ts';
export { image } from './markdown.ts';
export { planFiles, writeFiles } from './output.ts';
export { presentPages } from './present-pages.ts';
export { hasProtocolSections, sectionsOf, withSection, withSections } from './sections.ts';
export { gapTexts, inOrder, study } from './study.ts';
