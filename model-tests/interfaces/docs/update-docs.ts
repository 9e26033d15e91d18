import { withSection } from 'faultline/docgen';
import { hashSentences } from '../../../src/docgen/recorded.ts';
import { everySpec } from '../../support/every-spec.ts';
import { recordMutants } from '../../support/mutants.ts';
import { openingOf } from '../../support/openings.ts';
import { hashWording, writeResults } from '../../support/results.ts';
import { generatedPages } from './generated-pages.ts';
import { measureSpec } from './measure-spec.ts';
import { readPage, writePage } from './page-files.ts';
import { survivalSection } from './survival-section.ts';

// Updates every outdated generated page: `npm run docs:update`. With arguments, as in `npm run docs:update --
// specs/raft`, only pages whose path contains one of them. With `--check`, it first checks these protocols in all of
// their sizes and writes their `results.json`, from which the tables are made. With `--mutate`, it first runs their
// mutants and writes their `mutants.json`. With `--answer` or `--check`, it records the answers with which their pages
// in the lab open. `--check --only=tiny,small` checks only these sizes and what has no record yet; `--only=` names none.
// With `--faults` or `--check`, it checks them under every fault for their tables "What does it survive?".
const checks = process.argv.includes('--check');
const only = process.argv
  .find((word) => word.startsWith('--only='))
  ?.slice('--only='.length)
  .split(',');
const mutates = process.argv.includes('--mutate');
const answers = (checks && only === undefined) || process.argv.includes('--answer');
const triesFaults = (checks && only === undefined) || process.argv.includes('--faults');
const words = process.argv.slice(2).filter((word) => !word.startsWith('--'));
const chosen = generatedPages.filter(
  ({ path }) => words.length === 0 || words.some((word) => path.includes(word)),
);
for (const protocol of everySpec) {
  const isChosen = chosen.some(({ path }) => path === `specs/${protocol.id}/README.md`);
  if (checks && isChosen) await measureSpec(protocol, only);
  if (answers && isChosen) {
    const opening = await openingOf(protocol);
    await writeResults(protocol.id, {
      opening,
      wordingHash: hashWording(protocol.id),
      sentencesHash: hashSentences(protocol),
    });
  }
  if (triesFaults && isChosen) {
    const path = `specs/${protocol.id}/README.md`;
    const section = await survivalSection(protocol);
    writePage(path, withSection(readPage(path), 'survival', section));
  }
  if (mutates && isChosen) await recordMutants(protocol);
}
let written = 0;
for (const { path, render } of chosen) {
  const present = readPage(path);
  const text = await render(present);
  if (text === present) continue;
  writePage(path, text);
  written += 1;
  console.log(`Updated ${path}`);
}
if (written === 0) console.log(`Up to date: ${chosen.length} generated pages.`);
