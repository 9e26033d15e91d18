import { expect, it } from 'vitest';
import type { CheckJson } from '../report/formats/check-json.ts';
import { defineProtocol } from '../index.ts';
import { propertiesSection } from './page.ts';

it('is omitted if a protocol has no properties', () => {
  const silent = defineProtocol({ id: 'silent', title: 'Silent', roles: () => ({}) });
  expect(propertiesSection(silent, { sizes: [], mutations: [] } as never)).toBeUndefined();
});

it('names the sizes in which a verdict differs from most others', () => {
  const protocol = defineProtocol({
    id: 'lamp',
    title: 'Lamp',
    roles: () => ({}),
    properties: ({ reachable }) => ({ shines: reachable('a lamp shines', () => true) }),
  });
  const verdictsOf = (...found: readonly (readonly [string, number | null] | undefined)[]) => {
    const sizes = found.map((one, index) => ({
      size: `size${index + 1}`,
      properties: one === undefined ? [] : [{ name: 'shines', verdict: one[0], steps: one[1] }],
    }));
    const text = propertiesSection(protocol, { sizes: sizes as unknown as CheckJson[] } as never);
    return text?.split(' | ').at(-1)?.replace(' |', '');
  };
  expect(verdictsOf(['holds', null])).toBe('holds');
  expect(verdictsOf(['holds', 7], ['holds', 5], ['unknown', null])).toBe(
    'holds, 5 steps<br />`size3`: unknown',
  );
  expect(verdictsOf(['holds', 7], undefined)).toBe(
    '`size1`: holds, 7 steps<br />`size2`: not asked',
  );
  expect(verdictsOf(undefined, ['holds', null], undefined)).toBe('not asked<br />`size2`: holds');
});
