import { expect, it } from 'vitest';
import { judgedOnCycle } from '../../../src/lab/session/violations.ts';
import { linkIn } from '../../../src/traces/files/link.ts';
import { openLink } from '../../../src/traces/files/trace-link.ts';
import { tipOf } from '../../../src/traces/simulation/run.ts';
import { everySpec } from '../../support/every-spec.ts';
import { openingOf } from '../../support/openings.ts';
import { recordOf } from '../../support/results.ts';

it.each(everySpec)('opens with the answer of a real check: $id', async (protocol) => {
  const { id } = protocol;
  const opening = await openingOf(protocol);
  expect(opening, `Run npm run docs:update -- --answer specs/${id}/`).toEqual(recordOf(id).opening);
  const { word, run } = opening.headline;
  expect(word).toBe(run === undefined ? 'No' : 'Yes');
  if (run === undefined) return;
  const link = linkIn(run.link)!;
  const { session, problems } = openLink(protocol, link);
  const { path, violated } = tipOf(session);
  expect(problems).toEqual([]);
  expect(protocol.properties[run.property]?.harm).toBeDefined();
  if (link.cycleStart === undefined) expect(violated).toContain(run.property);
  else expect(judgedOnCycle(path, link.cycleStart, run.property)?.kind).toBe('violated');
});
