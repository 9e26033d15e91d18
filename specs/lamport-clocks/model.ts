import { defineProtocol, integer, processIds, role, type ValuesOf } from 'faultline';
import { process } from './chart.ts';
import { monitors, properties } from './properties.ts';

/** The numbers that you can set, as in `--processes 3`. */
export const parameters = {
  processes: integer({ min: 2, max: 4, says: 'how many processes' }),
  rounds: integer({ min: 1, max: 4, says: 'how often each process requests the critical section' }),
  clocks: integer({ min: 0, max: 99, says: 'the highest clock value explored; 0 means no bound' }),
};

/** The processes. They are not symmetric, because the first one wins if timestamps are equal. */
export const roles = ({ processes, rounds }: ValuesOf<typeof parameters>) => ({
  process: role(process, {
    count: processes,
    input: ({ id }) => ({ self: id, processes: processIds('process', processes), rounds }),
    stimuli: ['want', 'exit'],
  }),
});

/** Logical clocks and mutual exclusion, as in Lamport 1978. No process fails. */
export const model = defineProtocol({
  id: 'lamport-clocks-model',
  title: 'Lamport clocks and mutual exclusion',
  parameters,
  roles,
  // No message is lost, and messages between two processes arrive in order.
  network: { order: 'fifo' },
  // Three processes with two rounds have too many states to explore them all. The bound covers all
  // states up to this clock value.
  constraint: (view) => {
    const { clocks } = view.parameters;
    return clocks === 0 || view.all('process').every(({ context }) => context.clock <= clocks);
  },
  properties,
  monitors,
  // With two processes and one round, a process that has not received a request sends its own with
  // the same timestamp.
  expectations: ({ processes, rounds }) =>
    processes === 2 && rounds === 1 ? { canDifferUnrelated: 'violated' } : {},
  limits: ({ clocks }) => ({
    bounds: `clock values up to ${clocks}`,
    differs: [
      'rule 5(ii) counts only acknowledgments, not any later message',
      'every request is acknowledged',
      'no process holds the resource at first',
    ],
  }),
});
