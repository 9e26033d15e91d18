import { describe, expect, it } from 'vitest';
import type { Action } from '../engine/system/action.ts';
import type { ProcessLook } from '../protocol/looks.ts';
import { briefSentence } from './step-caption.ts';

const want: Action = { kind: 'stimulus', process: 'a', event: { type: 'want', times: 2 } };
const nil: Action = { kind: 'deliver', process: 'a', from: 'b', message: { type: 'nil' } };

/** The caption of a step that takes `a` from `on.idle` to another state. */
function captionOf(action: Action, after: string | null, was: ProcessLook = {}, is = was) {
  const change = {
    kind: 'process',
    process: 'a',
    field: 'state',
    before: 'on.idle',
    after,
  } as const;
  const looksWith = (a: ProcessLook) => ({ processes: { a }, resource: undefined });
  return briefSentence({ label: '', action, changes: [change] }, looksWith(was), looksWith(is));
}

describe('briefSentence', () => {
  const up = { state: 'up' };

  it('says the new state in the words of the picture, or else its name', () => {
    expect(captionOf(want, 'on.busy')).toBe('a: event `want`. a enters the state `on.busy`.');
    expect(captionOf(want, 'hasLock')).toBe('a: event `want`. a enters the state `hasLock`.');
    expect(captionOf(want, 'waiting')).toBe('a: event `want`. a is now waiting.');
    expect(captionOf(want, 'on.busy', up, { state: 'leader' })).toBe(
      'a: event `want`. a is now a leader.',
    );
  });

  it('leaves out states that look the same, and the state after a crash', () => {
    expect(captionOf(nil, 'on.busy', up)).toBe('a receives `nil` from b.');
    expect(captionOf({ kind: 'crash', process: 'a' }, null)).toBe('a crashes.');
  });

  it('capitalizes words, but no identifiers', () => {
    expect(captionOf({ kind: 'heal' }, 'on.busy', up)).toBe('The partition heals.');
    expect(captionOf({ kind: 'timeout', process: 'a', timer: '5000' }, 'on.busy', up)).toBe(
      'a times out after 5000 ms.',
    );
    expect(captionOf({ kind: 'timeout', process: 'a', timer: 'ttl' }, 'on.busy', up)).toBe(
      "a's timer `ttl` fires.",
    );
  });

  it('names the votes that a new state rests on', () => {
    const holding = { name: 'Ada', state: 'holding', dots: { filled: 2, of: 3, says: 'keys' } };
    expect(captionOf(nil, 'on.busy', up, holding)).toBe(
      'Ada receives `nil` from b. Ada is now holding, with 2 of 3 keys.',
    );
  });

  it('tells of a refusal, and of harm once', () => {
    const harmed = { ...up, harm: 'the change is lost' };
    expect(captionOf(nil, 'on.busy', up, { ...up, refusal: '1 < 2' })).toBe(
      'a receives `nil` from b. Refused: 1 < 2.',
    );
    expect(captionOf(nil, 'on.busy', up, harmed)).toBe(
      'a receives `nil` from b. The change is lost.',
    );
    expect(captionOf(nil, 'on.busy', harmed)).toBe('a receives `nil` from b.');
  });
});
