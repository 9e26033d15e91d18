import { describe, expect, it, vi } from 'vitest';
import { createMachine } from 'xstate';
import { modelOf } from '../../protocol/model.ts';
import { weak, type Fairness } from '../../protocol/fairness.ts';
import type { Property } from '../../protocol/property.ts';
import { defineProtocol } from '../../protocol/protocol.ts';
import { role } from '../../protocol/role.ts';
import type { Action } from '../system/action.ts';
import { check, checkSync, CheckRun } from '../../check/check.ts';
import { judgeCycle, type ProcessFairness } from './fairness.ts';
import { verifyTrace, type SpecError, type Trace } from './trace.ts';
import { walkSync } from '../../check/run-walks.ts';
import type { CheckResult } from '../../check/result.ts';

const going = { kind: 'stimulus', event: 'go' } as const;

/** A walk from 0 to 3 that stays there. */
function walk(fairness: readonly Fairness[], comes: 's0' | 's3' | 'throws' = 's3') {
  const chart = createMachine({
    initial: 's0',
    states: {
      s0: { on: { go: 's1' } },
      s1: { on: { go: 's2' } },
      s2: { on: { go: 's3' } },
      s3: { on: { go: 's3' } },
    },
  });
  return defineProtocol({
    id: 'walk',
    title: 'A walk',
    roles: () => ({ walker: role(chart, { stimuli: [{ type: 'go' }] }) }),
    properties: ({ eventually }) => ({
      arrives: eventually(
        'it arrives',
        (view) => {
          const walker = view.process('walker');
          if (comes === 'throws' && walker.matches('s2')) throw new Error('lost');
          return walker.matches(comes === 'throws' ? 's3' : comes);
        },
        { fairness },
      ),
    }),
  });
}

describe('A liveness check', () => {
  it('claims no more than the searched part supports', () => {
    const protocol = walk([weak(going)]);
    expect(checkSync(protocol).verdict).toBe('holds');
    expect(checkSync(protocol, { depthMax: 4 }).verdict).toBe('holds in bounds');
    expect(checkSync(protocol, { depthMax: 2 }).verdict).toBe('unknown');
    expect(checkSync(protocol, { statesMax: 2 }).verdict).toBe('unknown');
    // A violation in bounds is still a violation: the walk stops at the start.
    const [stops] = checkSync(walk([]), { depthMax: 2 }).properties;
    expect([stops?.verdict, stops?.trace?.steps.length]).toEqual(['violated', 0]);
  });

  it('counts the memory of transitions and derived data', () => {
    const fair = walk([weak(going)]);
    const none = { ...walk([]), properties: {} };
    // The property takes 1 byte per state for its truth, and the graph 8. Its list of transitions
    // has room for 16, with 8 bytes each, and can grow next, which needs 2.5 times its memory. The
    // list of cycles is empty and takes 4 bytes.
    expect(checkSync(fair).bytes - checkSync(none).bytes).toBe(4 * (1 + 8) + 2.5 * 8 * 16 + 4);
  });

  it('finds the last of many fair components', () => {
    const classes = Array.from({ length: 33 }, () => weak('deliver'));
    const last = walk([...classes, weak(going)]);
    expect(checkSync(last).verdict).toBe('holds');
    const [walked] = walkSync(last, { walks: 1, depth: 5 }).properties;
    expect(walked).toMatchObject({ verdict: 'no violation found', behaviors: 1 });
  });

  it('counts a stutter step as taken', () => {
    const [result] = checkSync(walk([weak(going)], 's0')).properties;
    expect(result?.verdict).toBe('holds');
    const never = { ...walk([weak(going)]) };
    const [round] = checkSync({
      ...never,
      properties: { never: { ...never.properties.arrives, holds: () => false } as never },
    }).properties;
    expect(round?.trace?.steps.at(-1)?.changes).toEqual([]);
    expect(round?.trace?.cycle).toEqual({
      start: 3,
      fairBecause: ['taken in the cycle: the stimulus go at walker'],
    });
    const moved = { ...(round?.trace as Trace), cycle: { start: 1, fairBecause: [] } };
    expect(() => {
      verifyTrace(moved);
    }).toThrow('[FL402] The cycle leads to a different state');
  });

  it('shows a trace to a state in which the property throws', () => {
    const protocol = walk([weak(going)], 'throws');
    const run = () => checkSync(protocol);
    expect(run).toThrow('[FL302] The property "arrives" threw an error: lost');
    try {
      run();
    } catch (error) {
      expect((error as SpecError).trace.steps).toHaveLength(2);
    }
  });

  it('refuses fairness for an unknown process', () => {
    const fairness = [weak({ kind: 'deliver', process: 'runner' })];
    expect(() => checkSync(walk(fairness))).toThrow(
      '[FL303] A fairness assumption names the process "runner"',
    );
  });
});

describe('A liveness check that is interrupted', () => {
  const two = walk([weak(going)]);
  const { arrives } = two.properties as { readonly arrives: Property };
  const protocol = { ...two, properties: { arrives, again: { ...arrives, fairness: [] } } };
  const verdictsOf = ({ properties }: CheckResult) => properties.map(({ verdict }) => verdict);

  /** Interrupts the check after this many properties are decided. */
  async function endedAfter(count: number, how: 'signal' | 'memory') {
    const signal = { aborted: false };
    const seen = new Set<string>();
    const isOver = ({ liveness }: { readonly liveness: string | undefined }) => {
      if (liveness !== undefined) seen.add(liveness);
      return seen.size > count;
    };
    let isShort = false;
    const result = await check(protocol, {
      signal,
      isShortOfMemory: () => isShort,
      onProgress: (progress) => {
        if (!isOver(progress)) return;
        if (how === 'signal') signal.aborted = true;
        else isShort = true;
      },
    });
    return { result, seen: [...seen] };
  }

  it('keeps its findings, looks briefly for cycles, and proves nothing more', async () => {
    const atFirst = await endedAfter(0, 'signal');
    expect(atFirst.seen).toEqual(['arrives']);
    expect(atFirst.result).toMatchObject({ ending: 'interrupted', isExplored: true, frontier: 0 });
    expect(verdictsOf(atFirst.result)).toEqual(['unknown', 'violated']);
    const later = await endedAfter(1, 'signal');
    expect(later.seen).toEqual(['arrives', 'again']);
    expect(later.result).toMatchObject({ ending: 'interrupted', verdict: 'violated' });
    expect(verdictsOf(later.result)).toEqual(['holds', 'violated']);
    const never = await endedAfter(2, 'signal');
    expect(verdictsOf(never.result)).toEqual(['holds', 'violated']);
  });

  it('stops when its owner reports low memory', async () => {
    const { result } = await endedAfter(1, 'memory');
    expect(result).toMatchObject({ ending: 'bytesMax', verdict: 'violated', isExplored: true });
    expect(verdictsOf(result)).toEqual(['holds', 'violated']);
  });

  it('respects its memory limit', () => {
    const whole = checkSync(protocol).bytes;
    expect(checkSync(protocol, { bytesMax: whole }).ending).toBe('complete');
    const result = checkSync(protocol, { bytesMax: whole - 1 });
    expect(result).toMatchObject({ ending: 'bytesMax', verdict: 'violated', isExplored: true });
    expect(verdictsOf(result)).toEqual(['holds', 'violated']);
    expect(result.bytes).toBeLessThan(whole);
  });

  it('reports "unknown" when allocation fails', () => {
    const run = new CheckRun(modelOf(protocol));
    while (run.progress().liveness === undefined) run.advance(1);
    const real = globalThis.Int32Array;
    // From now on, every allocation fails.
    const none = class extends real {
      constructor(length: number) {
        super(length);
        throw new RangeError('Array buffer allocation failed');
      }
    };
    vi.stubGlobal('Int32Array', none);
    try {
      while (run.advance(1));
    } finally {
      vi.unstubAllGlobals();
    }
    const result = run.result();
    expect(result).toMatchObject({ ending: 'bytesMax', verdict: 'unknown', isExplored: true });
  });
});

const fair = (kind: 'weak' | 'strong', timer: string): ProcessFairness => ({
  kind,
  of: { kind: 'timeout', process: 'a', timer },
});

/**
 * Judges a cycle of two states in which these timers run, named by one letter each, and the one
 * that fires in each.
 */
function judged(fairness: readonly ProcessFairness[], enabled: readonly string[], taken: string) {
  const action = (id: number): Action => ({
    kind: 'timeout',
    process: 'a',
    timer: String.fromCodePoint(id),
  });
  const numbersOf = (timers: string) => [...timers].map((timer) => timer.codePointAt(0)!);
  const steps = { enabled: enabled.map(numbersOf), taken: numbersOf(taken) };
  const cycle = { ...steps, changing: [], hasIdleState: false };
  const judgement = judgeCycle(
    {
      action,
      timelessAction: action,
      restartedBy: () => [],
      roleOf: () => 'progress',
      timerOf: () => undefined,
    },
    fairness,
    cycle,
  );
  return judgement.kind === 'unfair' ? { postponed: judgement.to } : judgement.because;
}

describe('judgeCycle', () => {
  it('explains each fair class as taken, not always enabled, or never enabled', () => {
    const fairness = [fair('weak', 't'), fair('weak', 'u'), fair('strong', 'v')];
    expect(judged(fairness, ['tu', 't'], 'tt')).toEqual([
      'taken in the cycle: the timeout t at a',
      'not enabled somewhere in the cycle: the timeout u at a',
      'not enabled anywhere in the cycle: the timeout v at a',
    ]);
  });

  it('names what an unfair cycle postpones forever', () => {
    const postponed = ['the timeout u at a'];
    expect(judged([fair('weak', 'u')], ['tu', 'tu'], 'tt')).toEqual({ postponed });
    expect(judged([fair('strong', 'u')], ['tu', 't'], 'tt')).toEqual({ postponed });
    const fairness = [fair('weak', 't'), fair('weak', 'u')];
    expect(judged(fairness, ['tu', 'tu'], 'tt')).toEqual({ postponed });
    expect(judged(fairness, ['tu', 'tu'], 'tu')).toEqual([
      'taken in the cycle: the timeout t at a, the timeout u at a',
    ]);
  });

  it('omits long lists of irrelevant reasons', () => {
    const many = ['1', '2', '3', '4', '5', '6', '7'].map((timer) => fair('strong', timer));
    expect(judged(many, ['t', 't'], 'tt')).toEqual([
      'no fair action is enabled anywhere in the cycle',
    ]);
    expect(judged([fair('weak', 't'), ...many], ['t', 't'], 'tt')).toEqual([
      'taken in the cycle: the timeout t at a',
      'no other fair action is enabled anywhere in the cycle',
    ]);
    expect(judged(many.slice(1), ['t', 't'], 'tt')).toEqual([
      expect.stringMatching(/^not enabled anywhere in the cycle: the timeout 2 at a, /),
    ]);
  });
});
