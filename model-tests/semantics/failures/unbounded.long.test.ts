import { checkSync, modelOf } from '#faultline';
import { describe, expect, it } from 'vitest';
import { everySpec } from '../../support/every-spec.ts';

/** In milliseconds, with a margin for a busy machine. */
const timeout = 240_000;

describe('Faults without a limit', () => {
  it(
    'can be chosen for all bundled specs, which then skip properties that count them',
    { timeout },
    () => {
      const max = 'unbounded';
      const skipped = everySpec.flatMap((protocol) => {
        const [size] = Object.keys(protocol.sizes);
        const { delivery } = modelOf(protocol, { size }).network;
        const result = checkSync(protocol, {
          size,
          ...(delivery !== 'keeps' && { network: { loss: { max } } }),
          faults: { crash: { max, restart: true }, partition: { max }, pause: { max } },
          keepGoing: true,
          statesMax: 300,
        });
        return result.properties.length < Object.keys(protocol.properties).length
          ? [protocol.id]
          : [];
      });
      expect(skipped).toContain('ping-pong');
    },
  );
});
