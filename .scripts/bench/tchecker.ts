import { spawnSync } from 'node:child_process';
import { runChecker, type CheckerRun } from './other-checker.ts';

/** Whether TChecker's `tck-reach` is on the path. */
export function hasTChecker(): boolean {
  return spawnSync('tck-reach', ['-h']).error === undefined;
}

/** Lets TChecker prove the twin of `designs/fischer.js`. */
export function runTChecker(nodes: number, waitMs: number): CheckerRun {
  const automata = Array.from({ length: nodes }, (_, at) => automatonOf(at + 1, waitMs));
  const text = ['system:fischer', 'event:step', `int:1:0:${nodes}:0:owner`, ...automata.flat()];
  const script = 'tck-reach -a covreach -l critical1,critical2 <<<"$0"';
  return runChecker(
    ['bash', '-c', script, text.join('\n')],
    '.',
    /REACHABLE false[^]*STORED_STATES (\d+)/,
  );
}

/**
 * A node has one message or timer at a time, so it needs one clock. Each message in flight is a
 * location.
 */
function automatonOf(id: number, waitMs: number): readonly string[] {
  const edge = (from: string, to: string, guard = '', effect = '') =>
    `edge:node${id}:${from}:${to}:step{${guard && `provided:${guard} : `}do:x${id}=0${effect}}`;
  const messages = 'test free taken write written check mine other clear cleared'.split(' ');
  const locations = [
    'idle{initial:}',
    `waiting{invariant:x${id}<=${waitMs}}`,
    `critical{labels:critical${id}}`,
    ...messages.map((name) => `${name}{invariant:x${id}<=10}`),
  ];
  return [
    `process:node${id}`,
    `clock:1:x${id}`,
    ...locations.map((location) => `location:node${id}:${location}`),
    edge('idle', 'test'),
    edge('test', 'free', 'owner==0'),
    edge('test', 'taken', 'owner!=0'),
    edge('taken', 'test'),
    edge('free', 'write'),
    edge('write', 'written', '', `;owner=${id}`),
    edge('written', 'waiting'),
    edge('waiting', 'check', `x${id}>=${waitMs}`),
    edge('check', 'mine', `owner==${id}`),
    edge('check', 'other', `owner!=${id}`),
    edge('other', 'test'),
    edge('mine', 'critical'),
    edge('critical', 'clear'),
    edge('clear', 'cleared', '', ';owner=0'),
    edge('cleared', 'idle'),
  ];
}
