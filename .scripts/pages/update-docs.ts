// `npm run docs:update` writes every generated page that is outdated. With words, as in
// `npm run docs:update -- specs/raft`, it only looks at the pages whose path contains one of them.
import { mkdirSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { parseArgs } from 'node:util';
import { withSection } from '../../src/docgen/sections.ts';
import { everySpec } from '../../model-tests/support/every-spec.ts';
import { readPage } from '../../model-tests/support/page-files.ts';
import { repositoryRoot } from '../../model-tests/support/read-tree.ts';
import { generatedPages } from './generated-pages.ts';
import { recordMutants, recordOpening, recordSizes } from './record-spec.ts';
import { survivalSection } from './survival-section.ts';

const { values: options, positionals: words } = parseArgs({
  allowPositionals: true,
  options: {
    /** Writes nothing. Names the outdated pages, and has exit code 1 if there are any. */
    check: { type: 'boolean', default: false },
    /**
     * Checks the specs in all sizes, and writes their `results.json`. Without `--only`, it includes
     * `--answer` and `--faults`.
     */
    record: { type: 'boolean', default: false },
    /**
     * `--only=tiny,small` records only these sizes, and what has no record yet. `--only=` names no
     * size.
     */
    only: { type: 'string' },
    /**
     * Keeps the recorded CPU times of sizes whose counts stay the same. Use it on a busy or slow
     * machine.
     */
    'keep-times': { type: 'boolean', default: false },
    /** Records the answers with which the specs' pages open in the lab. */
    answer: { type: 'boolean', default: false },
    /** Checks the specs under every fault, for their tables "What does it survive?". */
    faults: { type: 'boolean', default: false },
    /** Runs the mutants of the specs, and writes their `mutants.json`. */
    mutate: { type: 'boolean', default: false },
  },
});
const recordsAll = options.record && options.only === undefined;
const chosen = generatedPages.filter(
  ({ path }) => words.length === 0 || words.some((word) => path.includes(word)),
);
const outdated = new Set<string>();

if (options.check && (options.record || options.answer || options.mutate)) {
  fail('--check writes nothing. To record results, leave out --check.');
}
if (options.only !== undefined && !options.record) fail('--only needs --record.');
if (chosen.length === 0) fail(`No generated page has "${words.join('" or "')}" in its path.`);

for (const protocol of everySpec) {
  const readme = `specs/${protocol.id}/README.md`;
  if (!chosen.some(({ path }) => path === readme)) continue;
  if (options.record) await recordSizes(protocol, options.only?.split(','), options['keep-times']);
  if (options.answer || recordsAll) await recordOpening(protocol);
  if (options.faults || recordsAll) {
    update(readme, withSection(readPage(readme), 'survival', await survivalSection(protocol)));
  }
  if (options.mutate) await recordMutants(protocol);
}
for (const { path, render } of chosen) update(path, await render(readPage(path)));
if (outdated.size === 0) console.log(`Up to date: ${chosen.length} generated pages.`);
else if (options.check) process.exitCode = 1;

function update(path: string, text: string): void {
  if (text === readPage(path)) return;
  outdated.add(path);
  if (options.check) return console.log(`Outdated: ${path}`);
  const file = join(repositoryRoot, path);
  mkdirSync(dirname(file), { recursive: true });
  writeFileSync(file, text);
  console.log(`Updated ${path}`);
}

function fail(message: string): never {
  console.error(message);
  process.exit(2);
}
