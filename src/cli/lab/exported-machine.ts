import type * as Faultline from '../../api/for-lab.ts';
import type { MachineNotes } from '../../protocol/machine.ts';

type Exports = Readonly<Record<string, unknown>>;
type Chart = Parameters<typeof Faultline.protocolOfMachine>[0];

/**
 * Converts the machine in a user's file to a protocol, as `faultline check` does. This runs in the
 * lab: see `embedded-scripts.ts`.
 *
 * @param library - The copy of Faultline that the page has loaded.
 * @param hiddenExport - The export with the machines that the file only uses itself.
 */
export function convertExportedMachine(
  library: Pick<typeof Faultline, 'machineFromJson' | 'protocolOfMachine'>,
  file: Exports,
  notes: MachineNotes & { readonly name: string },
  hiddenExport: string,
) {
  const findIn = (key: string) => (file[key] as Exports | undefined)?.[notes.name];
  const found = file[notes.name] ?? findIn('default') ?? file.default ?? findIn(hiddenExport);
  const isChart = typeof (found as Exports).provide === 'function';
  const chart = isChart ? found : library.machineFromJson(found);
  return library.protocolOfMachine(chart as Chart, notes);
}
