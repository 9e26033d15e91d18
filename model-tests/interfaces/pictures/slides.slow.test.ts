import { describe, expect, it } from 'vitest';
import { slideMessages, slideTexts } from '../../support/slide-texts.ts';
import { warmFaultline } from '../cli/support/warm.ts';

/**
 * Each command with its exit code, the start of its title, and data that each of its scenes must
 * show.
 */
const famous: readonly (readonly [string, number, string, readonly (readonly string[])[]])[] = [
  [
    'two-phase-commit --only neverBlocks',
    0,
    'Two-phase commit blocks',
    [
      ['0 of 3 yes votes'],
      ['voted yes', 'voted yes', 'voted yes'],
      ['crashed'],
      ['blocked', 'blocked', 'blocked'],
    ],
  ],
  [
    'three-phase-commit --mutation partition',
    1,
    'A partition makes',
    [
      ['0 of 3 acks'],
      ['1 of 3 acks'],
      ['committed', 'committed'],
      ['committed', 'committed', 'aborted', 'aborted'],
    ],
  ],
  [
    'three-phase-commit --mutation partition --participants 2',
    1,
    'A partition makes',
    [['0 of 2 acks'], ['1 of 2 acks'], ['committed'], ['committed', 'committed', 'aborted']],
  ],
  [
    'three-phase-commit --partitions 1 --only agreement',
    0,
    'A partition makes',
    [['0 of 3 acks'], ['1 of 3 acks'], ['committed'], ['committed', 'aborted']],
  ],
  [
    'raft --mutation figure-8',
    1,
    'If a Raft leader commits',
    [
      ['a (1)'],
      ['a (1)', 'b (2)'],
      ['a (1)', 'a (1)'],
      ['leader'],
      ['a', 'b (2)', 'b (2)', 'a', 'b (2)'],
    ],
  ],
  [
    'redlock --pauses 1',
    0,
    'If a client freezes',
    [
      ['holding'],
      ['frozen', 'lease ran out'],
      ['holding', 'holding'],
      ['eggs (lost)', 'tea (client1)'],
    ],
  ],
  [
    'paxos --mutation no-adopt',
    1,
    'If a Paxos proposer',
    [
      ['promised 1'],
      ['v1 (ballot 1)', 'v1 (ballot 1)'],
      ['v2 (its own)'],
      ['v2 (ballot 2)', 'v2 (ballot 2)'],
    ],
  ],
];

describe.each(famous)('check %s', (command, exitCode, title, data) => {
  it('draws a slide, and prints the same run on two screens', async () => {
    const words = ['check', ...command.split(' '), '--format', 'svg'];
    const { code, stdout: svg, stderr: text } = await warmFaultline(words);
    expect(code).toBe(exitCode);
    const slide = slideTexts(svg);
    expect(slide).toMatchObject({ size: '1280 720', fontSizeMin: 18, collisions: [] });
    expect(slide.title).toMatch(new RegExp(`^${title}[^.]*\\.$`));
    // The order of the texts is that of the rows.
    const shown = slide.scenes.map((texts, scene) =>
      texts.filter((one) => data[scene]?.includes(one)),
    );
    expect(shown.map((texts) => texts.join())).toEqual(
      data.map(
        (texts) => expect.stringMatching(texts.join('.*').replaceAll(/[()[\]]/g, '\\$&')) as string,
      ),
    );
    expect(slide.scenes.flat().join()).not.toMatch(/[{…]|\[|fence|voted no/);
    expect(svg).not.toContain('mutation');

    // The search may note where its states come from, depending on its speed.
    const result = text.slice(text.search(/^.*: (?:\d+ \w+|up to )/m));
    expect(result.split('\n').length).toBeLessThanOrEqual(80);
    expect(result.replaceAll('\n', ' ')).toContain(slide.title);
    expect(result).not.toContain('…');

    const [link] = /#\S+&k=\w+/.exec(text) ?? [];
    const replayed = link && (await warmFaultline(['replay', link, '--format', 'svg'])).stdout;
    // A known weakness has no link.
    expect(replayed).toBe(exitCode === 1 ? svg : undefined);
  }, 300_000);
});

it.each([
  [
    'three-phase-commit --mutation partition',
    [
      ['canCommit: received received received', 'yes: received received received'],
      ['preCommit: lost lost received', 'ack: received'],
      ['commit: lost lost received'],
      ['stateRequest: received', 'stateReport: received', 'abort: received'],
    ],
  ],
  [
    'two-phase-commit --only neverBlocks',
    [
      ['prepare: received received received'],
      ['yes: received received'],
      ['yes: lost', 'decisionRequest: lost lost lost'],
      [],
    ],
  ],
])('names the messages of %s, also those that never arrive', async (command, messages) => {
  const { stdout } = await warmFaultline(['check', ...command.split(' '), '--format', 'svg']);
  expect(slideMessages(stdout)).toEqual(messages);
});

it.each([
  [
    'vector-clocks --mutation lamport-clock',
    ['1, a, vector [1,0]', '2, b, vector [1,1]', '3, c, vector [1,2]', '2, d, vector [2,0]'],
    ['message'],
  ],
  [
    'lamport-clocks --mutation no-ack-wait',
    ['1, a, critical, vector [1,0]', '1, b, critical, vector [0,1]'],
    ['message in-flight', 'message in-flight'],
  ],
])('draws the slide of %s as a space-time diagram', async (command, events, messages) => {
  const words = ['check', ...command.split(' '), '--format', 'svg'];
  const { stdout: svg, stderr } = await warmFaultline(words);
  const dots = [...svg.matchAll(/aria-label="process\d: ([^"]*)"/g)].map(([, label]) => label);
  const arrows = [...svg.matchAll(/class="(message[^"]*)">\s*<polyline points="([^"]*)"/g)];
  const isSlanted = (points = '') => new Set(points.split(/[ ,]/)).size === 4;
  expect(dots).toEqual(events);
  expect(arrows.map(([, kind, points]) => isSlanted(points) && kind)).toEqual(messages);
  expect(svg).not.toContain('class="card');
  // The texts of the diagram have coordinates of their own.
  const slide = slideTexts(svg.replace(/^ {2}<g [^]*^ {2}<\/g>/m, ''), 28);
  expect(slide).toMatchObject({ size: '1280 720', fontSizeMin: 18, collisions: [] });
  const [link = ''] = /#\S+&k=\w+/.exec(stderr) ?? [];
  expect((await warmFaultline(['replay', link, '--format', 'svg'])).stdout).toBe(svg);
});

describe('figure 8 of Raft', () => {
  const words = ['check', 'raft', '--mutation', 'figure-8'];

  it('fills only the entries that a server knows to be committed', async () => {
    const { stdout } = await warmFaultline([...words, '--format', 'svg']);
    const scenes = stdout.split('<g data-scene').slice(1);
    // server3 has a copy of entry a from the third scene on, but never hears of the commit.
    expect(scenes.map((scene) => scene.split(' settled"').length - 1)).toEqual([0, 0, 1, 1, 1]);
  });

  it('is told on one screen, scene by scene', async () => {
    const { stdout } = await warmFaultline(words);
    expect(stdout.split('\n').length).toBeLessThanOrEqual(40);
    expect(stdout).toContain(
      'Steps 18-20: server2 lacks a, but wins: b has a later term.\n  server1: [follower]; term 4',
    );
    expect(stdout).not.toContain('[broken]');
  });

  it('leaves the verdict to the search if you limit it', async () => {
    expect((await warmFaultline([...words, '--states-max', '1000'])).code).toBe(3);
  });
});

it('says which parameters a run needs to show the damage', async () => {
  const { stdout } = await warmFaultline(['check', 'redlock', '--pauses', '1']);
  expect(stdout).toContain('To show the damage, the run below has writes=true.');
});

it.each([
  ['--json', /"cycleStart": 7/],
  ['--verbose', /step 8 repeats forever/],
])('%s keeps the shortest counterexample', async (flag, shortest) => {
  const words = ['check', 'two-phase-commit', '--size', 'tiny', '--only', 'neverBlocks', flag];
  expect((await warmFaultline(words)).stdout).toMatch(shortest);
});

it('prints a long run without a textbook in the words of its looks', async () => {
  const { stdout } = await warmFaultline(['check', 'paxos', '--mutation', 'accept-below-promise']);
  expect(stdout.split('\n').length).toBeLessThanOrEqual(80);
  expect(stdout).toContain('v1 (ballot 1)');
  expect(stdout).not.toContain('…');
});
