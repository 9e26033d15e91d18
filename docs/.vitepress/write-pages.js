import { execFileSync } from 'node:child_process';
import { cpSync, existsSync, readdirSync } from 'node:fs';
import { fileURLToPath } from 'node:url';

// Writes the pages of the site that come from the specs and from the source. They are not
// committed.
const top = fileURLToPath(new URL('../..', import.meta.url));
// With a larger young generation, the searches spend half as much of their time on garbage
// collection.
const run = (program, ...words) =>
  execFileSync(process.execPath, ['--max-semi-space-size=64', program, ...words], {
    cwd: top,
    stdio: 'inherit',
  });

const specs = readdirSync(`${top}/specs`)
  .filter((name) => existsSync(`${top}/specs/${name}/spec.ts`))
  .sort();
// Each spec by its source, so that the README beside it is taken in.
// Larger sizes get their verdicts from the recorded results, which the tests verify.
// FAULTLINE_DOCS_STATES_MAX sets another limit.
const statesMax = process.env.FAULTLINE_DOCS_STATES_MAX ?? '20000';
run('dist/src/cli/main.js', 'docs', ...specs, '--out', 'docs/protocols', '--states-max', statesMax);
// If the file were named typedoc.json, TypeDoc would also apply it to the README's command.
run('node_modules/typedoc/bin/typedoc', '--options', '.config/typedoc-site.json');
cpSync(`${top}/docs/reference/trace.schema.json`, `${top}/docs/public/reference/trace.schema.json`);
run('--conditions=faultline-source', 'docs/.vitepress/write-front-picture.ts');
run('--conditions=faultline-source', 'docs/.vitepress/copy-lab.ts');
