import {
  anyTraceFromJson,
  checkSync,
  replayTrace,
  traceItf,
  traceToJson,
  walkSync,
  type Faults,
  type TraceFile,
} from '#faultline';
import { describe, expect, it } from 'vitest';
import { Reference } from '../../../src/engine/reference/reference.ts';
import { initialStates } from '../../../src/engine/system/steps.ts';
import { System } from '../../../src/engine/system/system.ts';
import { withTick } from '../../../src/engine/system/time/tick-length.ts';
import { modelOf } from '../../../src/protocol/model.ts';
import { linkIn } from '../../../src/traces/files/link.ts';
import { linkTextTo, traceOfLink } from '../../../src/traces/files/trace-link.ts';
import { checkWithoutZones } from '../../support/without-zones.ts';
import { marginLease, quorumLease } from './wrong-clocks.ts';
import { verdictOrOffer } from '../../support/established.ts';

const roles = ['node'];

describe.each([
  ['drift.max', (ticks: number, max: number) => ({ drift: { ticks, max, roles } })],
  ['faults.total', (ticks: number, total: number) => ({ drift: { ticks, roles }, total })],
] satisfies [string, (ticks: number, errors: number) => Faults][])('%s', (_, faults) => {
  describe.each([
    ['two clocks that are one tick ahead', (errors: number) => quorumLease(faults(1, errors))],
    ['one clock that is two ticks ahead', (errors: number) => marginLease(1000, faults(2, errors))],
  ])('counts %s as two errors', (_, lease) => {
    it.each([
      {
        errors: 1,
        verdicts: ['offered', 'offered', 'holds in bounds'],
        walked: 'no violation found',
      },
      { errors: 2, verdicts: ['violated', 'violated', 'violated'], walked: 'violated' },
    ])('with a budget of $errors', ({ errors, verdicts, walked }) => {
      const protocol = lease(errors);
      const inTicks = { search: 'breadth-first', time: { horizon: 6 } } as const;
      const results = [
        checkSync(protocol),
        checkWithoutZones(protocol),
        checkWithoutZones(protocol, inTicks),
      ];
      expect(results.map(verdictOrOffer)).toEqual(verdicts);
      expect(walkSync(protocol).properties[0]!.verdict).toBe(walked);
    });
  });

  // Three clocks with 2 offsets each: 1 + 3 * 2 starts with one error, and 3 * 4 more with two.
  // Half ticks give 4 offsets each.
  it.each([
    { errors: 0, tick: 1000, starts: 1 },
    { errors: 1, tick: 1000, starts: 7 },
    { errors: 2, tick: 1000, starts: 19 },
    { errors: 1, tick: 500, starts: 1 + 3 * 4 },
    { errors: 2, tick: 500, starts: 1 + 3 * 4 + 3 * 16 },
  ])('of $errors allows $starts starts in ticks of $tick ms', ({ errors, tick, starts }) => {
    const model = { ...withTick(modelOf(quorumLease(faults(1, errors))), tick), clocks: {} };
    expect(initialStates(new System(model))).toHaveLength(starts);
    expect(new Reference(model).starts()).toHaveLength(starts);
  });

  it('lets one clock drift by two half ticks in one error, but not two clocks', () => {
    const model = { ...withTick(modelOf(quorumLease(faults(1, 1))), 500), clocks: {} };
    const reference = new Reference(model);
    const half = reference.apply(reference.start(0), { kind: 'tick', drift: { node1: 1 } });
    expect(reference.apply(half, { kind: 'tick', drift: { node1: 1 } })).toBeDefined();
    expect(() => reference.apply(half, { kind: 'tick', drift: { node2: 1 } })).toThrow('FL402');
  });

  it('allows an error that does harm only between two ticks, and its trace opens again', async () => {
    const protocol = marginLease(700, faults(1, 1));
    const [property] = checkSync(protocol).properties;
    expect(property!.verdict).toBe('violated');
    const trace = property!.trace!;
    const about = { spec: protocol.id, property };
    const link = linkIn(linkTextTo(trace, protocol.id)!)!;
    expect(traceOfLink(protocol, link).violated?.name).toBe('lasts');
    for (const saved of [traceToJson(trace, about), traceItf(trace, about)]) {
      const file = (await anyTraceFromJson(JSON.stringify(saved))) as TraceFile;
      expect(replayTrace(protocol, file).model.hasFreeOffsets).toBeUndefined();
    }
  });
});
