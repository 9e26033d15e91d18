import { checkSync, type Protocol } from '#faultline';
import { describe, expect, it } from 'vitest';
import { designPath } from '../../support/design-path.ts';

// Each design names the public bug report that it follows.
describe.each([
  ['discord-reconnect-loop', 'recovers', 'holds'],
  ['dynamodb-ttl-seconds', 'freed', 'holds'],
  ['redisson-orphan-watchdog', 'freed', 'holds'],
  ['redlock-expired-on-arrival', 'freshLock', 'holds'],
  ['sqs-heartbeat-after-delete', 'noInvalidHandle', 'holds'],
  ['stan-skipped-redelivery', 'acknowledged', 'holds'],
  // Its endless ids are the names of leases, and the budgets for its timers take too many ticks.
  ['rpcx-dead-lease', 'discoverable', 'unknown'],
  // Three clocks that drift need more zones than a check allows.
  ['tikv-lease-ticks', 'noStaleReads', 'unknown'],
])('The design %s', (file, property, verdictOfFix) => {
  async function checkDesign(fixed: boolean) {
    const url = new URL(`../../../${designPath(`durations/${file}.js`)}`, import.meta.url).href;
    const { design } = (await import(url)) as { design: Protocol };
    const options = { parameters: { fixed } } as const;
    return checkSync(design, options);
  }

  it(`violates ${property}`, async () => {
    const { properties } = await checkDesign(false);
    expect(properties.find(({ name }) => name === property)?.verdict).toBe('violated');
  });

  it(`has a fix with the verdict "${verdictOfFix}"`, async () => {
    expect((await checkDesign(true)).verdict).toBe(verdictOfFix);
  });
});
