import { boolean, defineProtocol, integer, processIds, role, type ValuesOf } from 'faultline';
import { process } from './chart.ts';
import { properties } from './properties.ts';

/** What you can set, as in `--processes 3 --rounds 1`. */
export const parameters = {
  processes: integer({ min: 2, max: 4, says: 'how many processes' }),
  rounds: integer({ min: 1, max: 4, default: 2, says: 'how often each process acts or sends' }),
  crashes: integer({ min: 0, max: 2, says: 'how many crashes in total' }),
  unreliable: boolean({
    says: 'whether the network can lose one message, duplicate one, and be partitioned once',
  }),
};

/** The processes, which are all alike. Each one can act locally, or send a message to any other. */
export const roles = ({ processes, rounds }: Omit<ValuesOf<typeof parameters>, 'unreliable'>) => {
  const ids = processIds('process', processes);
  return {
    process: role(process, {
      count: processes,
      input: ({ id }) => ({ self: id, processes: ids, rounds }),
      durable: ['clock', 'log', 'rounds'],
      // Only the properties read this field of a message, so an implementation needn't send it.
      ghostFields: ['sentBy'],
      symmetric: true,
      stimuli: ({ id }) => [
        'act',
        ...ids.filter((to) => to !== id).map((to) => ({ type: 'send' as const, to })),
      ],
    }),
  };
};

/** Vector clocks, as in Mattern 1989. */
export const model = defineProtocol({
  id: 'vector-clocks-model',
  title: 'Vector clocks',
  parameters,
  roles,
  network: ({ unreliable }) => ({
    order: 'unordered',
    ...(unreliable && { loss: { max: 1 }, duplication: { max: 1 } }),
  }),
  faults: ({ crashes, unreliable }) => ({
    crash: { max: crashes, restart: true },
    ...(unreliable && { partition: { max: 1 } }),
  }),
  properties,
  expectations: ({ processes, rounds }, { faults }) => ({
    // This needs a third process that relays a message.
    ...(processes === 2 && { canRelay: 'violated' }),
    ...(!faults.crash?.max && { canGoOn: 'violated' }),
    ...(rounds === 1 && { canOvertake: 'violated' }),
  }),
  // With this field, a result names the faults that weren't tried.
  limits: {},
});
