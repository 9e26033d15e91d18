import { checkSync } from '#faultline';
import { describe, expect, it } from 'vitest';
import { withDiagrams } from '../../searches/symbolic/comparison.ts';
import { verdictInTicks } from '../../support/established.ts';
import { naiveSearch } from '../naive-checker/naive-search.ts';
import { countsOf } from '../published-models/counts.ts';
import { faults, locking, times } from './zookeeper-clients.ts';

describe.each(Object.entries(times))('A ZooKeeper session, with %s timeouts,', (_, time) => {
  it.each(Object.entries(faults))(
    'means the same in every search if its client %s',
    async (_, fault) => {
      for (const second of [['l/a'], ['l/b', 'l/a']]) {
        const protocol = locking(['l/a', 'l/b'], second, { time, faults: fault });
        const result = checkSync(protocol, { keepGoing: true });
        const symbolic = await withDiagrams(protocol, { keepGoing: true });
        expect([symbolic.properties.map(verdictInTicks), symbolic.distinctStates]).toEqual([
          result.properties.map(verdictInTicks),
          result.distinctStates,
        ]);
      }
      const protocol = locking(['l/a'], ['l/a'], { time, faults: fault });
      const { distinct, generated, depth } = naiveSearch(protocol, Infinity);
      expect(countsOf(checkSync(protocol))).toEqual([distinct, generated, depth]);
    },
  );
});
