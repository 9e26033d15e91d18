import { describe, expect, it } from 'vitest';
import { faultline } from './support/faultline.ts';

// src/cli/command-line.test.ts tests more of these messages without starting a process for each.
const refused = [
  {
    words: 'chek two-phase-commit',
    says: `[FL601] There is no command "chek".
  Fix: did you mean "check"? Use check, walk, mutate, list, simulate, replay,
  graph, draw, docs, run, validate, coverage, lab, grade; see \`npx faultline
  --help\`.
`,
  },
  {
    words: 'check two-phase-comit',
    says: `[FL602] There is no spec "two-phase-comit".
  Fix: did you mean "two-phase-commit"? See \`npx faultline list\`; for a file,
  write its path, such as ./two-phase-comit.ts.
`,
  },
  {
    words: 'check',
    says: `[FL601] "check" needs a <spec>.
  Fix: write \`npx faultline check <spec>\`, with the <spec> before the options;
  \`npx faultline list\` lists the specs.
`,
  },
  {
    words: 'check two-phase-commit --participant 4',
    says: `[FL601] "check" has no option "--participant", and "two-phase-commit" has no
parameter of that name.
  Fix: did you mean "--participants"? See \`npx faultline check --help\`.
`,
  },
  {
    words: 'check two-phase-commit --participants 10',
    says: `[FL102] The parameter "participants" is 10, which is not a whole number from 1
to 9.
  Fix: give a whole number from 1 to 9.
`,
  },
  {
    words: 'check model-tests/sample-specs/ping-pong.ts --size tyni',
    says: `[FL103] There is no size "tyni".
  Fix: did you mean "tiny"? Use tiny, small.
`,
  },
  {
    words: 'check model-tests/sample-specs/ping-pong.ts --mutation two-balls',
    says: `[FL105] There is no mutation "two-balls".
  Fix: did you mean "twoBalls"? Use twoBalls.
`,
  },
  {
    words: 'check model-tests/sample-specs/endless.ts --mutation none',
    says: `[FL105] There is no mutation "none".
  Fix: leave out --mutation; this protocol declares no mutations.
`,
  },
];

describe('an invalid command line', () => {
  it.each(refused)('is rejected with exit code 2: faultline $words', async ({ words, says }) => {
    const { code, stdout, stderr } = await faultline(words.split(' '));
    expect({ code, stdout, stderr }).toEqual({ code: 2, stdout: '', stderr: says });
  });
});
