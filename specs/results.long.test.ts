import { modelOf, type Protocol } from '#faultline';
import { it } from 'vitest';
import { everySpec } from '../model-tests/support/every-spec.ts';
import { expectSize } from '../model-tests/support/size.ts';

/** Each would take as long as all other sizes of several protocols together. Smaller sizes test the same charts. */
const tooLarge = ['raft five', 'replicated-store large'];

it.each(
  everySpec.flatMap((protocol) =>
    Object.keys(protocol.sizes)
      .filter((size) => size !== 'tiny' && !isWithinLarge(protocol, size))
      .filter((size) => !tooLarge.includes(`${protocol.id} ${size}`))
      .map((size) => [protocol.id, size, protocol] as const),
  ),
)('has the results in results.json: %s, size %s', (_, size, protocol) => {
  expectSize(protocol, size);
});

/**
 * Whether every state of a size occurs in `large`, too: no parameter is larger there, or another choice. A changed count
 * of such a size shows in those of `large`, and `npm run docs:update -- --check` writes the results of all sizes together.
 */
function isWithinLarge(protocol: Protocol, size: string): boolean {
  if (size === 'large' || protocol.sizes.large === undefined) return false;
  if (tooLarge.includes(`${protocol.id} large`)) return false;
  const [own, large] = [size, 'large'].map((name) => modelOf(protocol, { size: name }).parameters);
  return Object.entries(own ?? {}).every(([name, value]) => {
    const other = large?.[name];
    return typeof value === 'number' ? value <= Number(other) : value === other;
  });
}
