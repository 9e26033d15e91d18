import { describe, expect, it } from 'vitest';
import { plainPalette } from '../report/text-layout.ts';
import { parseCommandLine } from './command-line.ts';
import { commands } from './command-table.ts';
import { failureText } from './failure.ts';
import { listOptions } from './options/declaration.ts';
import { flagOf } from './options/options.ts';

// model-tests/interfaces/cli/bad-words.long.test.ts shows that such a message goes to stderr, with
// exit code 2.
const refused = [
  {
    line: 'check paxoss-with-nothing-near',
    says: `[FL602] There is no spec "paxoss-with-nothing-near".
  Fix: see \`npx faultline list\`; for a file, write its path, such as
  ./paxoss-with-nothing-near.ts.
`,
  },
  {
    line: 'replay',
    says: `[FL601] "replay" needs a <trace>.
  Fix: write \`npx faultline replay <trace>\`, with the <trace> before the
  options; \`npx faultline check <spec> --save <folder>\` writes traces.
`,
  },
  {
    line: 'check two-phase-commit 4',
    says: `[FL601] "check" takes one <spec>, but got the extra argument "4".
  Fix: remove it; if it is the value of an option, write --option=4.
`,
  },
  {
    line: 'list raft paxos',
    says: `[FL601] "list" takes one <spec>, but got the extra argument "paxos".
  Fix: remove it; if it is the value of an option, write --option=paxos.
`,
  },
  {
    line: 'list --jsn',
    says: `[FL601] "list" has no option "--jsn".
  Fix: did you mean "--json"? See \`npx faultline list --help\`.
`,
  },
  {
    line: 'check two-phase-commit --json --mermaid',
    says: `[FL601] --json and --mermaid cannot be combined.
  Fix: choose one of them.
`,
  },
  {
    line: 'check --json=yes two-phase-commit',
    says: `[FL601] The option "--json" takes no value, but has "yes".
  Fix: write --json.
`,
  },
  {
    line: 'check README.md',
    says: `[FL602] "README.md" is not a spec file.
  Fix: use a file that ends in .ts, .tsx, .mts, .cts, .js, .jsx, .mjs, .cjs,
  .json.
`,
  },
  {
    line: 'check two-phase-commit --watch',
    says: `[FL601] --watch is for a file, but "two-phase-commit" is a bundled spec.
  Fix: leave out --watch.
`,
  },
  {
    line: 'check two-phase-commit --losses 1',
    says: `[FL601] "check" has no option "--losses", and "two-phase-commit" has no
parameter of that name.
  Fix: did you mean "--loss"? See \`npx faultline check --help\`.
`,
  },
  {
    line: 'check two-phase-commit --zzz',
    says: `[FL601] "check" has no option "--zzz", and "two-phase-commit" has no parameter
of that name.
  Fix: see \`npx faultline check --help\`.
`,
  },
  {
    line: 'check two-phase-commit --participants -1',
    says: `[FL102] The parameter "participants" is -1, which is not a whole number from 1
to 9.
  Fix: give a whole number from 1 to 9.
`,
  },
  {
    line: 'check two-phase-commit --participants two',
    says: `[FL102] The parameter "participants" is "two", which is not a whole number from
1 to 9.
  Fix: give a whole number from 1 to 9.
`,
  },
  {
    line: 'check two-phase-commit --participants',
    says: `[FL601] The option "--participants" has no value.
  Fix: give a whole number from 1 to 9 after it.
`,
  },
  {
    line: 'check two-phase-commit --participants 2 --participants 3',
    says: `[FL601] The option "--participants" is given more than once.
  Fix: give a whole number from 1 to 9 after it.
`,
  },
  {
    line: 'check two-phase-commit-abstract --crashes many',
    says: `[FL601] The option "--crashes" has the value "many".
  Fix: give a whole number, 0 or more, or "unbounded".
`,
  },
  {
    line: 'check two-phase-commit --states-max 0',
    says: `[FL601] The option "--states-max" has the value 0.
  Fix: give a whole number, 1 or more.
`,
  },
  {
    line: 'graph two-phase-commit --format png',
    says: `[FL601] The option "--format" has the value "png".
  Fix: give one of dot, svg, aut, json, mermaid.
`,
  },
];

describe('an invalid command line', () => {
  it.each(refused)('is refused: faultline $line', async ({ line, says }) => {
    expect(`${await refusalOf(line.split(' '))}\n`).toBe(says);
  });
});

describe('an empty value, as an unset variable leaves it', () => {
  const commandsWithSpec = commands.filter(({ argument }) => argument !== undefined);
  const options = commandsWithSpec.flatMap((command) =>
    [...listOptions(command).map(([name]) => flagOf(name)), '--participants'].map((flag) => [
      command.name,
      flag,
    ]),
  );

  it.each(options.filter(([, option]) => option !== '--help'))(
    'is refused: faultline %s two-phase-commit %s ""',
    async (command = '', option = '') => {
      const says = `[FL601] The option "${option}" has an empty value.`;
      for (const given of [[option, ''], [option, ' \t'], [`${option}=`], [`${option}= `]]) {
        const refusal = await refusalOf([command, 'two-phase-commit', ...given]);
        expect(refusal.replaceAll(/\s+/g, ' ')).toBe(
          `${says} Fix: leave ${option} out, or set the variable that its value comes from.`,
        );
      }
    },
  );

  it('is also rejected as an argument', async () => {
    const says = `[FL601] An argument is empty.
  Fix: leave it out, or set the variable that it comes from.`;
    expect(await refusalOf(['lab', ''])).toBe(says);
    expect(await refusalOf(['check', 'two-phase-commit', '--size=tiny', ''])).toBe(says);
  });
});

it('reports errors of the operating system as user errors', async () => {
  const name = `./${'long'.repeat(100)}.ts`;
  const says = `[FL604] A file cannot be read or written: ENAMETOOLONG: name too long, stat '${name}'.`;
  const refusal = await refusalOf(['check', name]);
  expect(refusal.replaceAll(/\s+/g, ' ')).toBe(
    `${says} Fix: use another path, or remove the cause that the message names.`,
  );
});

async function refusalOf(argv: readonly string[]): Promise<string> {
  try {
    const { run } = await parseCommandLine(argv);
    return `exit code ${await run()}`;
  } catch (error) {
    return failureText(error, { columns: 80, unicode: true, palette: plainPalette });
  }
}
