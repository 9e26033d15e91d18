import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { top } from './support/built.ts';
import { faultline } from './support/faultline.ts';

const folder = mkdtempSync(join(tmpdir(), 'faultline-traces-'));
afterAll(() => rmSync(folder, { recursive: true }));

const spec = `${top}model-tests/sample-specs/ping-pong.ts`;
let whole = '';

beforeAll(async () => {
  await faultline(['check', spec, '--mutation', 'twoBalls', '--save', '.'], { cwd: folder });
  whole = readFileSync(join(folder, 'ping-pong.twoBalls.oneBall.json'), 'utf8');
});

const changed = `check the current spec again to get a new trace.`;
const mangled = `give a file that was written by Faultline, whole and unchanged.`;

describe('a trace file', () => {
  it('reproduces its violation, with exit code 1', async () => {
    const outcome = await faultline(['replay', 'ping-pong.twoBalls.oneBall.json'], { cwd: folder });
    expect(outcome).toMatchObject({ code: 1, stderr: '' });
    expect(outcome.stdout).toContain(
      '✗ violated after step 2: at most one ball is in the air (oneBall)\n',
    );
  });

  it('reproduces its witness, with exit code 0', async () => {
    const words = ['replay', 'ping-pong.twoBalls.allPlayed.json', '--json'];
    const { code, stdout, stderr } = await faultline(words, { cwd: folder });
    expect({ code, stderr }).toEqual({ code: 0, stderr: '' });
    const saved = readFileSync(join(folder, 'ping-pong.twoBalls.allPlayed.json'), 'utf8');
    expect(stdout).toBe(saved);
  });

  it('is rejected if it is truncated', async () => {
    const at = whole.indexOf('"kind": "stimulus"');
    await expectRefusal(
      whole.slice(0, at + 3),
      `[FL501] cut.json: The text is not a trace. It ends in the middle, after ${at + 3}
characters.
  Fix: ${mangled}
`,
    );
  });

  it('is rejected if it is empty', async () => {
    const problem = 'The text is not a trace. It is empty.';
    await expectRefusal('', `[FL501] empty.json: ${problem}\n  Fix: ${mangled}\n`);
  });

  it('is rejected if it is not JSON', async () => {
    await expectRefusal(
      whole.replace('"version": 1', 'version: 1'),
      `[FL501] not-json.json: The text is not a trace. It is not JSON from line 3,
column 3 on.
  Fix: ${mangled}
`,
    );
  });

  it('is rejected if it has an unknown action', async () => {
    await expectRefusal(
      whole.replace('"kind": "stimulus"', '"kind": "wish"'),
      `[FL501] wish.json: The text is not a trace. At steps[0].action.kind "deliver",
"drop", "duplicate", "reorder", "timeout", "stimulus", "answer", "restart",
"crash", "pause", "resume", "drift", "partition", "heal", "tick" was expected.
  Fix: ${mangled}
`,
    );
  });

  it('is rejected if it has another version', async () => {
    await expectRefusal(
      whole.replace('"version": 1', '"version": 3'),
      `[FL502] version.json: The trace has version 3 of the trace format, but this
Faultline reads versions 1 and 2.
  Fix: check the spec again to get a new trace, or replay the trace with the
  version of Faultline that wrote it.
`,
    );
  });

  it('is rejected if a recorded change was edited', async () => {
    await expectRefusal(
      whole.replace('"after": 0', '"after": 5'),
      `[FL503] edited.json: Step 1 ("stimulus serve at server") has a different effect
than in the trace: server state "idle" → "waiting", server context.left 1 → 0,
ping server → returner sent, where the trace has server state "idle" →
"waiting", server context.left 1 → 5, ping server → returner sent.
  Fix: ${changed}
`,
    );
  });

  it('is rejected if a step was removed', async () => {
    const trace = JSON.parse(whole) as { steps: unknown[] };
    await expectRefusal(
      JSON.stringify({ ...trace, steps: trace.steps.slice(1) }),
      `[FL503] step-out.json: Step 1 ("deliver ping server → returner") cannot be
taken. The enabled steps are: stimulus serve at server.
  Fix: ${changed}
`,
    );
  });

  it('is rejected if it does not violate its property', async () => {
    const trace = JSON.parse(whole) as { steps: unknown[] };
    await expectRefusal(
      JSON.stringify({ ...trace, steps: trace.steps.slice(0, 1) }),
      `[FL503] too-short.json: The property "oneBall" is not violated after step 1: at
most one ball is in the air.
  Fix: check the protocol again: the spec has changed, or the file was edited.
`,
    );
  });

  it('is rejected if its spec has moved, unless --spec names the new location', async () => {
    const moved = whole.replace(spec, 'old/ping-pong.ts');
    await expectRefusal(
      moved,
      `[FL602] The spec of the trace, "old/ping-pong.ts", cannot be found.
  Fix: go to the folder where the trace was saved, or add --spec <spec>.
`,
    );
    const words = ['replay', 'moved.json', '--spec', spec];
    expect(await faultline(words, { cwd: folder })).toMatchObject({ code: 1, stderr: '' });
  });

  it('is rejected if it does not exist', async () => {
    const { code, stdout, stderr } = await faultline(['replay', 'nowhere.json'], { cwd: folder });
    const says = `[FL604] The trace file "nowhere.json" cannot be read: ENOENT: no such file or
directory, open 'nowhere.json'.
  Fix: check the path; \`npx faultline check <spec> --save <folder>\` writes
  traces.
`;
    expect({ code, stdout, stderr }).toEqual({ code: 2, stdout: '', stderr: says });
  });
});

/** Replays a file with this text, named as in the expected message. */
async function expectRefusal(text: string, says: string): Promise<void> {
  const name = /[\w-]+\.json(?=:)/.exec(says)?.[0] ?? 'moved.json';
  writeFileSync(join(folder, name), text);
  const { code, stdout, stderr } = await faultline(['replay', name], { cwd: folder });
  expect({ code, stdout, stderr }).toEqual({ code: 2, stdout: '', stderr: says });
}
