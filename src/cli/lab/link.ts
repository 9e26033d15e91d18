import { isCostlyToRetrace } from '../../engine/verdict/retrace-cost.ts';
import { shellWord } from '../../report/text-layout.ts';
import { linkTextTo } from '../../traces/files/trace-link.ts';
import type { PropertyResult } from '../../engine/verdict/verdict.ts';
import { bundledNames } from '../load/specs.ts';

/** The default port of `faultline lab`. */
export const labPort = 4173;

/**
 * Explains how to open violations in the lab: the command to start, and the links. Several links
 * are labeled with the names of their properties.
 *
 * Links are never wrapped, because they could not be opened.
 *
 * @param spec - The name of the spec on the command line.
 * @returns Undefined if all traces are too long for a link.
 */
export function labHint(violated: readonly PropertyResult[], spec: string): string | undefined {
  const isBundled = bundledNames().includes(spec);
  const links = violated.flatMap(({ name, trace }) => {
    if (trace === undefined || isCostlyToRetrace(trace)) return [];
    const link = linkTextTo(trace, isBundled ? spec : trace.model.protocol.id);
    if (link === undefined) return [];
    const what = violated.length === 1 ? '' : `${name}: `;
    return [`  ${what}http://localhost:${labPort}/${link}`];
  });
  if (links.length === 0) return undefined;
  const lab = isBundled ? 'npx faultline lab' : `npx faultline lab ${shellWord(spec)}`;
  return [
    `To explore ${links.length === 1 ? 'it' : 'them'} in the lab, start \`${lab}\` and open:`,
    ...links,
  ].join('\n');
}
