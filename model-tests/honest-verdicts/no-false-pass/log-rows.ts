import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, readFileSync } from 'node:fs';
import { text } from 'node:stream/consumers';
import { brotliCompressSync, gzipSync } from 'node:zlib';
import { expect, vi } from 'vitest';
import { program, shell } from '../../interfaces/cli/support/faultline.ts';
import { warmFaultline } from '../../interfaces/cli/support/warm.ts';
import { lampSpec, neverPressed, staysDark, staysUp } from './lamps.ts';
import { jsonOf, pathOf, says, written, type Ending, type Rows } from './row.ts';

const started = '{"process":"lamp","kind":"started"}';
const pressed = '{"process":"lamp","kind":"stimulus","event":{"type":"press"}}';
const lines = (...events: readonly string[]) => events.map((event) => `${event}\n`).join('');

/** The command that validates a log of a lamp. */
function validate(log: string, spec = lampSpec('up', staysUp)): string {
  return `validate ${log} --spec ${spec}`;
}

/** The command that replays states of a lamp. */
function replay(name: string, states: readonly object[], spec = lampSpec('up', staysUp)): string {
  const vars = Object.keys(states[0] ?? {});
  return `replay ${written(`${name}.itf.json`, JSON.stringify({ vars, states }))} --spec ${spec}`;
}

const mixed = `properties: ({ invariant, eventually }) => ({
  up: invariant('it is up', (view) => view.process('lamp').alive),
  dark: invariant('it is dark', isOff),
  ends: eventually('it gets dark', isOff),
}), expectations: { dark: 'violated' }`;

/** The rows about commands that follow a run, a log or a trace. */
export const logRows: Rows = {
  run: {
    'the time is over': () =>
      says(
        `run ${lampSpec('mixed', mixed)} --seconds 1`,
        '✓ No state violates 1 safety property.',
        'Violated, as the spec expects: dark.',
        'Not checked, because only invariants are: ends.',
      ),
    'it is interrupted': async () => {
      // Neither the end nor the fault fits into one call of setTimeout.
      const log = pathOf('endless.ndjson');
      const plan = ['--seconds', '2000000000', '--chaos', 'crash 1', '--seed', '1', '--log', log];
      const child = spawn(process.execPath, [program[1], 'run', lampSpec('up', staysUp), ...plan]);
      const output = text(child.stdout);
      const closed = once(child, 'close');
      const hasRun = () => existsSync(log) && readFileSync(log, 'utf8').split('press').length > 3;
      await vi.waitUntil(() => hasRun() || child.exitCode !== null, { timeout: 120_000 });
      child.kill('SIGINT');
      expect(await output).toMatch(
        /interrupted after .* of 555555 h 33 min, with 0 of 1 fault\.\n$/,
      );
      await closed;
      return child.exitCode;
    },
    'no process takes a step': () =>
      says(`run ${lampSpec('still', neverPressed)} --seconds 1`, 'Nothing was checked'),
  },
  validate: {
    'every invariant is skipped': () => {
      const counting = staysUp.replace(
        '.alive)',
        '.alive, { asked: (_, { crashes }) => crashes })',
      );
      const log = written('counted.log', lines(started, pressed));
      return says(
        validate(log, lampSpec('counting', counting)),
        'need a limit on faults: up.',
        'Unknown: no invariant of the protocol could be checked.',
      );
    },
    'a violation needs no fault that would excuse it': async () => {
      const excused =
        "properties: ({ invariant }) => ({ dark: invariant('it is dark', isOff, { unlessFault: true }) })";
      const crashed = written('crashed.log', lines(started, started, pressed));
      const log = written('unexcused.log', lines(started, pressed));
      const codes = [
        await says(
          validate(crashed, lampSpec('excused', excused)),
          'No state violates 1 safety property',
        ),
        // A process that may crash needn't log it.
        await says(
          validate(log, lampSpec('crashing', `${excused}, faults: { crash: { max: 1 } }`)),
          'Not checked',
        ),
      ];
      expect(codes).toEqual([0, 3]);
      return says(validate(log, lampSpec('excused', excused)), '(dark): violated after 2 events');
    },
    'a behavior explains every event': () => {
      return says(
        validate(written('whole.log', lines(started, pressed)), lampSpec('mixed', mixed)),
        'explains all 2 events.',
        '✓ No state violates 1 safety property.',
        'Violated, as the spec expects: dark.',
        'Not checked, because only invariants are: ends.',
      );
    },
    'the log lacks a process or a kind of event': () => {
      const begun = '{"process":"coordinator","kind":"stimulus","event":{"type":"begin"}}';
      const log = written('one.log', lines(started.replace('lamp', 'coordinator'), begun));
      return says(
        `validate ${log} --spec two-phase-commit --participants 1`,
        'no events of the kind received, sent, timer: missing ones are assumed',
        'no events of participant1: missing ones are assumed',
        'No step was seen of: participant1.',
      );
    },
    'files are empty, or have other names than logs': () => {
      written('folder/a.log', lines(started, pressed));
      written('folder/b.txt', lines(pressed));
      const empty = written('folder/c.log', '');
      const texts = ['Not read: b.txt.', `Without events: ${empty}.`, 'events that could be read'];
      return says(validate(pathOf('folder')), ...texts);
    },
    'a line is cut off': () => {
      const again = `${pressed.slice(0, 30)}${started}`;
      const cut = written('cut.log', lines(started, pressed, ...Array<string>(7).fill(again)));
      return says(validate(cut, lampSpec('bare')), '7 lines were cut off', `${cut}:7 and 2 more.`);
    },
    'only a part of a compressed file can be read': async () => {
      const many = lines(started, ...Array<string>(20).fill(pressed));
      const files = {
        'short.log.gz': gzipSync(many).subarray(0, -4),
        'joined.log.br': Buffer.concat([brotliCompressSync(many), brotliCompressSync(many)]),
        'gap.log.gz': Buffer.concat([gzipSync(many), Buffer.alloc(9), gzipSync(many)]),
      };
      const codes = new Set<Ending>();
      for (const [name, content] of Object.entries(files)) {
        const file = written(name, content);
        codes.add(await says(validate(file), `could be read: ${file}.`, 'Unknown: 21 events'));
      }
      const padded = written('padded.log.gz', Buffer.concat([gzipSync(many), Buffer.alloc(9)]));
      expect(await says(validate(padded), 'explains all 21 events.')).toBe(0);
      return codes.size === 1 ? [...codes][0]! : null;
    },
    'a log in the folder is compressed in another way': async () => {
      written('rotated/a.log', lines(pressed));
      written('rotated/a.log.1.zst', Buffer.from('28b52ffd00', 'hex'));
      const code = await says(validate(pathOf('rotated')), 'decompress it: unzstd');
      written('rotated/a.log.1', lines(started));
      expect(await says(validate(pathOf('rotated')), 'Not read: a.log.1.zst.')).toBe(0);
      return code;
    },
    'a file is cut off before its first event': async () => {
      const whole = lines(started, pressed);
      const cut = {
        'b.log.br': brotliCompressSync(whole).subarray(0, 8),
        'b.log.gz': gzipSync(whole).subarray(0, 14),
        'b.log': started.slice(0, 14),
      };
      const codes = new Set<unknown>();
      for (const [name, content] of Object.entries(cut)) {
        written(`early-${name}/a.log`, whole);
        const file = written(`early-${name}/${name}`, content);
        codes.add(await says(validate(pathOf(`early-${name}`)), `"${file}" is cut off before`));
      }
      expect([...codes]).toEqual([2]);
      return 2;
    },
    'events share a line, and one of them violates a property': async () => {
      const spec = lampSpec('dark', staysDark);
      const spaced = written('spaced.log', `${started}\r${pressed} ${pressed}\n`);
      expect(await says(validate(spaced, spec), 'violated after 2 events')).toBe(1);
      const joined = written('joined.log', `${started}${pressed}${pressed}${started.slice(0, 9)}`);
      return says(validate(joined, spec), 'explains all 3 events', 'violated after 2 events');
    },
    'the lines have a prefix': async () => {
      const tagged = written('tagged.log', `{pod=a} ${started}`);
      expect(await says(validate(tagged), 'tagged.log:1: this is not JSON')).toBe(2);
      const log = written('prefixed.log', lines(`12:00 F ${started}`, `12:01 F ${pressed}`));
      const { code, stderr } = await warmFaultline(validate(log).split(' '));
      expect(stderr.replaceAll(/\s+/g, ' ')).toContain('text before the event: "12:00 F "');
      await shell(stderr.trimEnd().split('\n').at(-1)!, { cwd: pathOf('') });
      expect(await says(validate(pathOf('events.ndjson')), 'explains all 2 events.')).toBe(0);
      return code;
    },
    'the log has only starts and crashes': () =>
      says(validate(written('starts.log', lines(started))), 'Nothing was checked'),
  },
  replay: {
    'a saved witness is replayed': async () => {
      const lit =
        "properties: ({ reachable }) => ({ lit: reachable('it is lit', (view) => !isOff(view)) })";
      await says(`check ${lampSpec('lit', lit)} --save ${pathOf('traces')}`);
      return says(`replay ${pathOf('traces/lamps.lit.json')}`, 'after step 1: it is lit');
    },
    'the states of another tool are matched': async () => {
      const line = replay('clocked', [
        { lamp: 'off', clock: 0 },
        { lamp: 'on', clock: 1 },
      ]);
      expect(await jsonOf(line)).toMatchObject({ matched: { states: 2, notCompared: ['clock'] } });
      return says(line, 'Matched 2 states of the trace in 1 step. Not compared: clock.');
    },
    'they differ only in variables that name nothing in the model': async () => {
      const empty = [0, 1].map((at) => ({ lamp: {}, 'main::bulb': at }));
      expect(await says(replay('empty', empty), 'Not compared: main::bulb.')).toBe(3);
      const misspelled = ['off', 'on'].map((lamps) => ({ faults: {}, lamps }));
      return says(
        replay('misspelled', misspelled),
        'Not compared: lamps (did you mean "lamp"?).',
        'Nothing was checked',
      );
    },
    'a link or a trace passes through a violation, and ends without one': async () => {
      const spec = lampSpec('dark', staysDark);
      const link = `replay #lamps/-?t=0.0.0 --spec ${spec}`;
      expect(await says(link, 'violated after step 1', 'goes on for 1 step')).toBe(1);
      const states = ['off', 'on', 'off'].map((lamp) => ({ lamp }));
      expect(await jsonOf(replay('through', states, spec))).toMatchObject({ verdict: 'violated' });
      return says(replay('through', states, spec), 'violated after step 1');
    },
    'a link lacks its check digits': () =>
      says(`replay #lamps/-?t=0.0 --spec ${lampSpec('up', staysUp)}`, 'steps are missing'),
    'a link has no steps': () => says('replay #ping-pong/-?m=no-timeout', 'Nothing was checked'),
  },
};
