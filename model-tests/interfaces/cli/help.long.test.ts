import { readFileSync } from 'node:fs';
import { beforeAll, describe, expect, it } from 'vitest';
import { top } from './support/built.ts';
import { faultline, linesTooLong, type Outcome } from './support/faultline.ts';

// A long test runs the examples in these texts.
const checking = ['list', 'check', 'walk', 'simulate', 'replay'] as const;
const commands = [...checking, 'graph', 'draw', 'docs', 'lab', 'grade', 'mutate'] as const;
const helps = new Map<string, Outcome>();

beforeAll(async () => {
  const outcomes = await Promise.all(commands.map((command) => faultline([command, '--help'])));
  outcomes.forEach((outcome, index) => helps.set(commands[index] as string, outcome));
});

describe('faultline --help', () => {
  it('names every command, with exit code 0', async () => {
    const outcomes = await Promise.all([faultline(['--help']), faultline(['help'])]);
    for (const outcome of outcomes) {
      expect(outcome).toMatchObject({ code: 0, stderr: '' });
      expect(outcome.stdout)
        .toBe(`Faultline checks distributed protocols written as XState statecharts.
It also checks single XState machines for errors and dead ends. To find races in
async code, call expectEveryInterleaving from faultline/testing in a test.

Usage
  faultline <command> [options]

Check
  check <spec>     Explores every reachable state and checks all properties.
  walk <spec>      Tests random runs of a large protocol or of your code.
  mutate <spec>    Plants bugs, and lists the bugs that no property catches.

Explore
  list [<spec>]    Lists the bundled specs, or what a spec declares.
  simulate <spec>  Runs the protocol step by step; you choose each step.
  replay <trace>   Replays a saved trace, or a link to the lab.
  graph <spec>     Writes the graph of all states and transitions.

Document
  draw <spec>      Draws a statechart, an automaton, or the message flow.
  docs <spec…>     Writes a page for each machine and protocol, and an index.

Compare with real systems
  run <spec>       Runs the protocol with real processes, and checks each step.
  validate <log>   Compares the log of a real system with a protocol.
  coverage <file>  Shows what tests, runs and production have visited.

Teach
  lab [<spec>]     Opens the lab, where you control the network and the faults.
  grade <lesson>   Grades the answers that students have saved in the lab.

Options
  -h, --help     print this help, or the help of a command
  --help --all   print all options of a command
  -v, --version  print the version

Example
  npx faultline check two-phase-commit --size tiny
`);
    }
  });

  it('is printed without a command, with exit code 2 because nothing was checked', async () => {
    const outcome = await faultline([]);
    expect(outcome).toMatchObject({ code: 2, stderr: '' });
    expect(outcome.stdout).toContain('Usage\n  faultline <command> [options]\n');
  });
});

describe('the help of a command', () => {
  it.each(commands)('of %s has a usage and an example, and fits 80 columns', (command) => {
    const { code, stdout, stderr } = helps.get(command) as Outcome;
    expect({ code, stderr }).toEqual({ code: 0, stderr: '' });
    expect(stdout).toMatch(new RegExp(`\\nUsage\\n  faultline ${command}.* \\[options\\]\\n`));
    expect(stdout).toMatch(
      new RegExp(`\\nExamples?\\n(  (printf .+ )?npx faultline ${command}( .+)?\\n)+$`),
    );
    expect(linesTooLong(stdout)).toEqual([]);
  });
});

describe('faultline --version', () => {
  it('prints the version of the package', async () => {
    const { version } = JSON.parse(readFileSync(`${top}package.json`, 'utf8')) as {
      version: string;
    };
    const outcome = await faultline(['--version']);
    expect(outcome).toMatchObject({ code: 0, stdout: `faultline ${version}\n`, stderr: '' });
  });
});
