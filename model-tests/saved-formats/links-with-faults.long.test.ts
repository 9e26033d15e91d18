import { expect, it } from 'vitest';
import { linkIn } from '../../src/traces/files/link.ts';
import { openLink } from '../../src/traces/files/trace-link.ts';
import { readPage } from '../support/page-files.ts';
import { everySpec } from '../support/every-spec.ts';

function problemsOf(address: string) {
  const link = linkIn(address)!;
  return openLink(
    everySpec.find(({ id }) => id === link.settings.spec)!,
    link,
  ).problems;
}

it.each([
  '#three-phase-commit/tiny?q=crashes:0&f=l1,c0,p0&t=0.0.0.0.0.0.0.0.0.0.1.0&k=f02b7b',
  '#three-phase-commit/tiny?q=crashes:0&f=c0,z1,p0&t=0.0.0.1.1.1.1.2.1.1.0.0.0.0&k=609ce8',
  '#atomic-commit/-?f=c1&t=0.0.3&k=8912df',
  '#redlock/-?f=c1&t=0.3.0.3.1.3.2.3.3.0.1.2.5&k=7ba8dd',
])('opens a link from before its spec had `givesUpOn` or spared a process: %s', (address) => {
  expect(problemsOf(address)).toEqual([]);
});

it('takes all steps of such a link, and says so if a crashed process now has other data', () => {
  expect(problemsOf('#etcd-watch/-?f=c1&t=0.6.6.5&k=ae4d9a').join()).toContain(
    'lead to other states',
  );
});

it('opens every link in the tables of what the protocols survive', () => {
  const pages = everySpec.map(({ id }) => readPage(`specs/${id}/README.md`)).join('');
  const addresses = [...new Set(pages.match(/(?<=\| `npx faultline replay ')#[^']+/g))];
  expect(addresses.length).toBeGreaterThan(100);
  expect(addresses.filter((address) => problemsOf(address).length > 0)).toEqual([]);
});
