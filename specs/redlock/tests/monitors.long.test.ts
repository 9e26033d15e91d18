import { describe, expect, it } from 'vitest';
import { createActor } from 'xstate';
import { violatedMonitors } from '../../../model-tests/support/observed.ts';
import { lockMonitors } from '../spec.ts';

const got = (from: string, more = {}) => ({ type: 'acquired', from, ...more });
const gave = (from: string, more = {}) => ({ type: 'released', from, ...more });
const early = { at: 0, until: 10 };
const late = { at: 10, until: 20 };

describe('lockMonitors', () => {
  it.each([
    ['turns', [got('a'), gave('a'), got('b')], []],
    ['two holders', [got('a'), got('b')], ['mutualExclusion']],
    ['the release of another client', [got('a'), gave('b'), got('b')], ['mutualExclusion']],
    ['two locks', [got('a', { lock: 'x' }), got('b', { lock: 'y' })], []],
    [
      'the release of another lock',
      [got('a'), gave('a', { lock: 'y' }), got('b')],
      ['mutualExclusion'],
    ],
    ['a lock that has just expired', [got('a', early), got('b', late)], []],
    [
      'a lock that is still valid',
      [got('a', early), got('b', { ...late, at: 9 })],
      ['mutualExclusion'],
    ],
    [
      'an extension',
      [got('a', early), got('a', { at: 5, until: 15 }), got('b', late)],
      ['mutualExclusion'],
    ],
    ['an expired lock', [got('a', late), got('b', { at: 10, until: 10 })], ['acquiredInTime']],
  ])('judges %s', (_title, events, violated) => {
    const broken = Object.entries(lockMonitors).filter(([, { chart }]) => {
      const actor = createActor(chart).start();
      for (const event of events) actor.send(event);
      return actor.getSnapshot().hasTag('violation');
    });
    expect(broken.map(([name]) => name)).toEqual(violated);
  });

  it('needs the time of an acquisition that expires', () => {
    const events = [{ type: 'acquired', until: 10 }];
    expect(() => violatedMonitors(lockMonitors, events)).toThrow('no "at"');
  });
});
