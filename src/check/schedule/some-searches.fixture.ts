import { portableStarts } from './portable-starts.ts';
import type { SchedulerSettings, StartSearch } from './scheduler-settings.ts';
import { startPlain } from './start-plain.ts';
import { searchTable, workLimits, type RowId, type SearchRow } from './table.ts';

/** A plain search that only spends its turns while any other search may prove something. */
const startPatientPlain: StartSearch = (variant) => {
  const plain = startPlain(variant);
  const hasRival = () =>
    variant.running.some((one) => one !== variant.first && one.row.proves !== 'nothing');
  let idleWork = 0;
  const advance = () => {
    if (!hasRival()) return plain.advance();
    idleWork += workLimits.turn;
    return true;
  };
  return new Proxy(plain, {
    get: (target, key) => {
      if (key === 'advance') return advance;
      if (key === 'work') return target.work + idleWork;
      const value: unknown = Reflect.get(target, key);
      return typeof value === 'function' ? (value.bind(target) as unknown) : value;
    },
  });
};

/**
 * The settings for only the named searches, for a test. If the plain search isn't named, it is
 * still included, but lets the others decide whatever they can.
 */
export function only(names: readonly SearchRow['name'][]): Pick<SchedulerSettings, 'starts'> {
  const isUsed = (id: string) => ['plain', ...names].includes(searchTable[id as RowId].name);
  const used = Object.fromEntries(Object.entries(portableStarts).filter(([id]) => isUsed(id)));
  return { starts: { ...used, plain: names.includes('plain') ? startPlain : startPatientPlain } };
}
