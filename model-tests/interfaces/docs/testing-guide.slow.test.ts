import { copyFileSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, it } from 'vitest';
import * as testing from '../../../src/testing/index.ts';
import { top } from '../cli/support/built.ts';
import { faultline } from '../cli/support/faultline.ts';
import { codeBlocksIn } from '../../support/code-blocks.ts';
import { readPage } from '../../support/page-files.ts';
import { testsIn } from './run-block.ts';
import { blockWith } from './spec-fragments.ts';

const guide = readPage('docs/guide/testing.md');
const blocks = codeBlocksIn(guide).filter(({ language }) => language === 'ts');

const textOf = (file: string) => blocks.find(({ name }) => name === file)?.text ?? '';

/** A test file of the guide, with the protocol in place of its import. */
const readTestFile = (file: string) =>
  textOf(file).replace("import { deposits } from './deposits.ts';", () =>
    textOf('deposits.ts').replace(/^export /gm, ''),
  );

/**
 * Tests that `@xstate/test` generates from the chart of a participant, without Faultline's paths.
 */
const participantTest = `
import { TestModel } from '@xstate/test';
import { participant } from 'faultline/specs/two-phase-commit';
import { expect, it } from 'vitest';
import { initialTransition, transition, type EventFrom, type SnapshotFrom } from 'xstate';

/** The code under test. */
class Transaction {
  decision: 'commit' | 'abort' | null = null;
  vote: 'yes' | 'no' | null = null;

  prepare(canCommit: boolean) {
    this.vote = canCommit ? 'yes' : 'no';
    if (!canCommit) this.decision = 'abort';
  }

  finish(decision: 'commit' | 'abort') {
    this.decision ??= decision;
  }
}

type State = SnapshotFrom<typeof participant>;
type Event = EventFrom<typeof participant>;

const input = { coordinator: 'coordinator', peers: [] };
const model = new TestModel<State, Event, undefined>(
  {
    getInitialSnapshot: () => initialTransition(participant, input)[0],
    transition: (state, event) => transition(participant, state, event)[0],
    getPersistedSnapshot: (state) => state,
  },
  {
    events: [
      { type: 'prepare', from: 'coordinator' },
      { type: 'chooseYes' },
      { type: 'chooseNo' },
      { type: 'commit', from: 'coordinator' },
      { type: 'abort', from: 'coordinator' },
    ],
  },
);

for (const path of model.getShortestPaths()) {
  it(path.steps.map(({ event }) => event.type).join(' → '), async () => {
    const transaction = new Transaction();
    await path.test({
      events: {
        chooseYes: () => transaction.prepare(true),
        chooseNo: () => transaction.prepare(false),
        commit: () => transaction.finish('commit'),
        abort: () => transaction.finish('abort'),
      },
      states: {
        '*': ({ context: { vote, decision } }) => expect(transaction).toEqual({ vote, decision }),
      },
    });
  });
}
`;

describe('The guide to testing', () => {
  const files = blocks.flatMap(({ name = '' }) => (name.endsWith('.test.ts') ? name : []));

  it.each(files)('tests: %s', async (file) => {
    const tests = await testsIn(readTestFile(file));
    expect(tests).not.toHaveLength(0);
    for (const [, test] of tests) await test();
  });

  it.each([
    [
      'a timer that is not canceled',
      'clearTimeout(this.retry);',
      /doesn't cancel the timer "retry"/,
    ],
    ['a disk that is lost', 'this.host.save(this.fields);', /restart bank/],
  ])('has an implementation whose tests find %s', async (_, line, error) => {
    const tests = await testsIn(readTestFile('deposits.test.ts').replace(line, ''));
    expect(tests).toHaveLength(2);
    for (const [, test] of tests) await expect(test()).rejects.toThrow(error);
  });

  it('is right that @xstate/test finds paths itself, one of which shows a missing abort', async () => {
    for (const [, test] of await testsIn(participantTest)) await test();
    const tests = await testsIn(participantTest.replace(/if \(!canCommit.*/, ''));
    const failed: string[] = [];
    for (const [name, test] of tests) await test()?.catch(() => failed.push(name));
    expect(tests).toHaveLength(4);
    expect(failed).toEqual(['xstate.init → prepare → chooseNo']);
  });

  it('runs the paths of the deposits with @xstate/test', async () => {
    const added = blockWith(readPage('docs/reference/conformance.md'), 'implementation, TestModel');
    const tests = await testsIn(readTestFile('deposits.test.ts') + added);
    await expect(tests[2]![1]()).resolves.toBeUndefined();
  });

  it('names functions that exist', () => {
    const [, table = ''] = guide.split('| function | what it tests |');
    const [rows = ''] = table.split('\n\n');
    const names = [...rows.matchAll(/`(\w+)`/g)].map(([, name = '']) => name);
    expect(names).toContain('expectConforms');
    expect(names.filter((name) => !(name in testing))).toEqual([]);
  });
});

describe('The workflow in the guide to testing', () => {
  const cwd = mkdtempSync(join(tmpdir(), 'faultline-guide-'));
  afterAll(() => rmSync(cwd, { recursive: true }));
  const workflow = codeBlocksIn(guide)
    .filter(({ language }) => language === 'yaml')
    .flatMap(({ text }) => [...text.matchAll(/^- run: npx faultline (.*)$/gm)])
    .map(([, words = '']) => words);

  it('shows a check, and a comparison of the pages once they are written', async () => {
    copyFileSync(`${top}model-tests/sample-specs/ping-pong.ts`, join(cwd, 'protocol.ts'));
    const [check = '', docs = '', ...more] = workflow;
    expect(more).toEqual([]);
    const ends = async (command: string) => (await faultline(command.split(' '), { cwd })).code;
    expect(await ends(check)).toBe(0);
    expect(await ends(docs)).toBe(1);
    expect(await ends(docs.replace(' --check', ''))).toBe(0);
    expect(await ends(docs)).toBe(0);
  });
});
