import type { CallInterval } from '../../../traces/simulation/call-history.ts';
import {
  callStepsText,
  callText,
  historyViolationText,
  isWrongAnswer,
} from '../../history-text.ts';
import { escaped } from '../svg.ts';

const style = `#calls { margin-bottom: 16px; padding: 12px 16px; border: 1px solid var(--line); border-radius: var(--radius-plate); background: var(--plate) }
#calls > div { display: grid; gap: 6px 4px; margin-bottom: 8px; overflow-x: auto; font-size: var(--small) }
#calls b { grid-column: 1; align-self: center; padding-right: 12px }
#calls span { padding: 4px 8px; border: 1px solid var(--edge); border-radius: var(--radius); background: var(--bg); overflow-wrap: anywhere }
#calls .open { border-style: dashed; border-right: 0; border-radius: var(--radius) 0 0 var(--radius) }
#calls span.wrong { border: 2px solid var(--fault); font-weight: 650 }`;

/**
 * Draws each call as an interval from its start to its answer, with a row for each client and time
 * running to the right. A call without an answer is open to the right. Empty if there are no calls.
 *
 * Source: the visualizer of Athalye's Porcupine.
 */
export function historyHtml(calls: readonly CallInterval[]): string {
  if (calls.length === 0) return '';
  const end = Math.max(...calls.map(({ called, answered = called }) => answered.index));
  // An abandoned call and a second answer overlap other calls of their client, so each has a row of
  // its own.
  const hasOwnRow = ({ status }: CallInterval) => ['abandoned', 'secondAnswer'].includes(status);
  const rows = [...new Set(calls.map(({ client }) => client))].flatMap((client) => {
    const own = calls.filter((one) => one.client === client);
    return [own.filter((one) => !hasOwnRow(one)), ...own.filter(hasOwnRow).map((one) => [one])];
  });
  const cells = rows.flatMap((row, at) => [
    `<b style="grid-row: ${at + 1}">${escaped(row[0]?.client ?? '')}</b>`,
    ...row.map((one) => {
      const { called, answered } = one;
      const area = `${at + 1} / ${called.index + 2} / auto / ${(answered?.index ?? end) + 3}`;
      const kind = isWrongAnswer(one) ? 'wrong' : answered === undefined ? 'open' : 'done';
      return `<span class="${kind}" style="grid-area: ${area}">${escaped(callText(one, '→'))}<small>${callStepsText(one)}</small></span>`;
    }),
  ]);
  const columns = `max-content repeat(${end + 1}, minmax(56px, 1fr))`;
  return `<style>${style}</style>
<div id="calls"><div tabindex="0" role="group" aria-label="The calls of each client" style="grid-template-columns: ${columns}">${cells.join('')}</div>
<p>${escaped(historyViolationText(calls) ?? '')}</p></div>\n`;
}
