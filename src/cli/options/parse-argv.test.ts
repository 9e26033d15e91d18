import { expect, it } from 'vitest';
import { commands } from '../command-table.ts';
import { listOptions } from './declaration.ts';
import { pathOption, textOption } from './option-kinds.ts';
import { parseArgv } from './parse-argv.ts';

const syntax = {
  switches: new Set(['json', 'keepGoing', 'help']),
  letters: new Map([['h', 'help']]),
};

it.each([
  ['--keep-going raft', ['raft'], { keepGoing: true }],
  ['--json false raft', ['raft'], { json: false }],
  ['--json=yes raft', ['raft'], { json: 'yes' }],
  ['--save 007 --job=1e3', [], { save: '007', job: '1e3' }],
  ['--offset -1e-3 raft', ['raft'], { offset: '-1e-3' }],
  ['-n=3 -m 4 -h raft', ['raft'], { n: '3', m: '4', help: true }],
  ['--size --out - raft', ['raft'], { size: true, out: true }],
  ['--no-heal raft --option:no-restart', ['raft'], { heal: false, 'option:restart': false }],
  ['--size tiny --size=small', [], { size: ['tiny', 'small'] }],
  ['--states-max 5 --statesMax 6', [], { statesMax: '6' }],
  ['--no-keepGoing --keep-going raft', ['raft'], { keepGoing: true }],
  ['-no-heal raft', ['raft'], { heal: false }],
  ['--node2-delay 1 --constructor 2', [], { node2Delay: '1', constructor: '2' }],
  ['--size -- --json -1', ['--json', '-1'], { size: true }],
])('parses %s', (line, args, options) => {
  const parsed = parseArgv(line.split(' '), syntax);
  expect([parsed.args, [...parsed.options]]).toEqual([args, Object.entries(options)]);
});

it('rejects a value for an option that is turned off', () => {
  expect(() => parseArgv(['--no-heal=1'], { ...syntax, parameters: ['heal'] })).toThrow(
    '"--no-heal" takes no value, but has "1"',
  );
});

it.each([
  ['007', '7', '007'],
  ['00', '0', '00'],
  ['1.10', '1.1', '1.10'],
  ['1234e56', '1.234e+59', '1234e56'],
  ['./007', './007', './007'],
])('reads %s as the name %s and the path %s', (written, name, path) => {
  expect(textOption('<name>', '').read(written, 'size')).toBe(name);
  expect(pathOption('<folder>', '').read(written, 'out')).toBe(path);
});

it('gives no two options of a command the same name', () => {
  for (const command of commands) {
    const names = listOptions(command).map(([name]) => name);
    expect(names).toEqual([...new Set(names)]);
  }
});
