import { Reference, type ReferenceState } from '#faultline/internal';
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { isNoticed, type Wrong } from './comparison.ts';
import type { FailuresSketch } from './failures-sketch.ts';
import { protocolSketch, type ProtocolSketch } from './protocol-sketch.ts';

const seed = 20_261_124;
const statesMax = 200;

describe('The naive search', async () => {
  class WithoutStutters extends Reference {
    override successors(state: ReferenceState) {
      const key = this.key(state);
      return super.successors(state).filter((next) => this.key(next.state) !== key);
    }
  }

  class BlindToBudgets extends Reference {
    override key(state: ReferenceState) {
      return super.key({ ...state, used: {} });
    }
  }

  class BlindToPartitions extends Reference {
    override key(state: ReferenceState) {
      return super.key({ ...state, partition: undefined });
    }
  }

  class BlindToClocks extends Reference {
    override key(state: ReferenceState) {
      const processes = state.processes.map((process) => ({ ...process, ticks: {}, ahead: 0 }));
      return super.key({ ...state, processes });
    }
  }

  class BlindToMonitors extends Reference {
    override key(state: ReferenceState) {
      return super.key({ ...state, monitors: [] });
    }
  }

  class BlindToOrder extends Reference {
    override key(state: ReferenceState) {
      const inFlight = state.inFlight.toSorted((one, other) => (one.key < other.key ? -1 : 1));
      return super.key({ ...state, inFlight });
    }
  }

  class CutsAsSoonAsItCan extends Reference {
    override successors(state: ReferenceState) {
      return super
        .successors(state)
        .filter(({ action }) => action.kind !== 'crash' || action.during?.heard === undefined);
    }
  }

  /**
   * `concerns`: the sketches that can expose it. Default: all. `from`: the index of the one to try
   * first, where the earlier ones take long and don't expose it.
   */
  const wrongs: readonly (Wrong & {
    readonly how: string;
    readonly concerns?: (sketch: ProtocolSketch) => boolean;
    readonly from?: number;
  })[] = [
    { how: 'does not count steps that change nothing', reference: WithoutStutters },
    { how: 'merges states with different remaining budgets', reference: BlindToBudgets },
    {
      how: 'merges queues with different orders',
      reference: BlindToOrder,
      concerns: ({ failures: { network } }) => network.order === 'fifo',
      from: 75,
    },
    { how: 'ignores which partition is active', reference: BlindToPartitions },
    { how: 'ignores clocks', reference: BlindToClocks },
    { how: 'ignores the states of monitors', reference: BlindToMonitors },
    {
      how: 'never crashes a process right after an observation',
      reference: CutsAsSoonAsItCan,
      from: 61,
    },
    {
      how: 'never cuts off a broadcast',
      sketch: altered(({ crash, ...rest }) => ({
        ...rest,
        ...(crash && { crash: { ...crash, cutsBroadcast: false } }),
      })),
    },
    {
      how: 'holds the messages that partitions drop',
      sketch: altered(({ partition, ...rest }) => ({
        ...rest,
        ...(partition && { partition: { ...partition, messages: 'held' } }),
      })),
    },
    {
      how: 'lets accurate timeouts fire at any time',
      sketch: altered(({ time, ...rest }) => ({
        ...rest,
        time: time.timeouts === 'accurate' ? { timeouts: 'nondeterministic' } : time,
      })),
    },
    {
      how: 'has no limit on message delays',
      from: 22,
      sketch: altered(({ time: { delayMax: _, ...time }, ...rest }) => ({ ...rest, time })),
    },
    {
      how: 'has no clock drift',
      sketch: altered(({ drift: _, ...rest }) => rest),
    },
    {
      how: 'never loses durable data',
      sketch: altered(({ crash, ...rest }) => {
        const { amnesia: _, ...kept } = crash ?? {};
        return { ...rest, ...(crash && { crash: { ...crash, ...kept, amnesia: 0 } }) };
      }),
    },
    {
      how: 'has no budget for all faults together',
      sketch: altered(({ total: _, ...rest }) => rest),
    },
    {
      how: 'has no limit on crashes',
      sketch: altered(({ crash, ...rest }) => ({
        ...rest,
        ...(crash && { crash: { ...crash, max: 'unbounded' } }),
      })),
    },
    {
      how: 'lets messages overtake one another',
      from: 11,
      sketch: altered(({ network: { reordering: _, ...network }, ...rest }) => ({
        ...rest,
        network: network.order === 'fifo' ? { ...network, order: 'unordered' } : network,
      })),
    },
    {
      how: 'delivers ignored messages instead of deferring them',
      sketch: altered(({ network: { ignored: _, ...network }, ...rest }) => ({ ...rest, network })),
    },
    {
      how: 'makes everything durable',
      from: 13,
      sketch: (sketch) => ({
        ...sketch,
        roles: sketch.roles.map((role) => ({ ...role, durable: ['count', 'peer'] })),
      }),
    },
    {
      how: 'checks the negation of an invariant',
      sketch: (sketch) => ({
        ...sketch,
        invariant: {
          join: sketch.invariant.join === 'and' ? 'or' : 'and',
          literals: sketch.invariant.literals.map(({ atom, is }) => ({ atom, is: !is })),
        },
      }),
    },
  ];

  const sample = await fc.sample(protocolSketch, { seed, numRuns: 800 });

  it.each(wrongs)('exposes a search that $how', (wrong) => {
    const { concerns = () => true, from = 0 } = wrong;
    const concerned = sample.filter(concerns);
    const sketches = [...concerned.slice(from), ...concerned.slice(0, from)];
    expect(sketches.some((sketch) => isNoticed(sketch, wrong, statesMax))).toBe(true);
  });
});

/** Changes the failures of a sketch. */
function altered(change: (failures: FailuresSketch) => FailuresSketch) {
  return (sketch: ProtocolSketch): ProtocolSketch => ({
    ...sketch,
    failures: change(sketch.failures),
  });
}
