import { describe, expect, it } from 'vitest';
import { faultline } from '../cli/support/faultline.ts';
import { warmFaultline } from '../cli/support/warm.ts';
import { codeBlocksIn } from '../../support/code-blocks.ts';
import { readPage } from '../../support/page-files.ts';
import { wordsOf } from '../../../.scripts/pages/shown-output.ts';
import { specPages } from '../../../.scripts/pages/spec-pages.ts';

/** These checks need more states than the test allows. */
const largeChecks = [
  'check database-transaction --mutation reads-not-locked',
  'check database-transaction --transactions 1 --leaderChanges 2 --loss 1',
  'check leader-lease --mutation no-fence',
  'check leader-lease --pauses 1',
  'check microservices --mutation log-after-send',
  'check microservices --workers 2 --fences 3 --services 1',
  'check paxos --proposers 1 --ballots 2 --crashes 1',
  'check raft --candidates 2 --entries 2',
  'check raft --mutation confirmed-before-asked',
  'check redlock --pauses 1',
  'check redlock --mutation restart-no-persistence',
  'check replicated-service --crashes 1',
  'check saga --size small --locks',
  'check two-phase-commit --participants 2 --loss 1 --duplication 1',
  'check two-phase-commit --presumes commit',
  'check zookeeper-election --mutation acts-before-loading-state',
];

describe('The commands in the READMEs of the specs', () => {
  const commands = specPages
    .flatMap(({ path }) => codeBlocksIn(readPage(path)))
    .flatMap(({ language, text }) => (language === 'sh' ? text.trim().split('\n') : []));

  const isOfSize = (command: string) => /check \S+ --size \S+$/.test(command);

  async function exitCodeOf(command: string) {
    const words = wordsOf(command);
    // A run starts other processes with the program of its own process.
    if (words[0] === 'run') return (await faultline(words)).code;
    return (await warmFaultline([...words, '--states-max', '20000'])).code;
  }

  const isLarge = (command: string) => largeChecks.includes(wordsOf(command).join(' '));

  it.each(commands.filter((command) => !isOfSize(command) && !isLarge(command)))(
    'have the documented effect: %s',
    async (command) => {
      // The pages show what breaks a protocol with a mutation, or with a drift beyond its margin.
      expect(await exitCodeOf(command)).toBe(/--mutation|--drift /.test(command) ? 1 : 0);
    },
  );

  it.each(commands.filter(isLarge))('start a check that needs more states: %s', async (command) => {
    expect(await exitCodeOf(command)).toBe(3);
  });

  // The tests of the spec check its sizes completely, and compare the counts.
  it.each(commands.filter(isOfSize))('start a check of that size: %s', async (command) => {
    const { code, stdout } = await warmFaultline([
      ...wordsOf(command),
      '--states-max',
      '5',
      '--json',
    ]);
    expect(code).toBe(3);
    expect(JSON.parse(stdout)).toMatchObject({ distinctStates: 5, verdict: 'unknown' });
  });
});
