import { parseArgs } from 'node:util';
import type { Protocol } from 'faultline';
import { expectNoViolation, ViolationError, type RunsOptions } from 'faultline/testing';
import { everySpec } from '../../model-tests/support/every-spec.ts';

/*
 * Looks for each named mutation of the bundled specs with the default options of
 * `expectNoViolation`. The time for a mutation includes shrinking its counterexample. With
 * `--correct`, it runs each spec without a mutation instead.
 */
const { values } = parseArgs({
  options: {
    seed: { type: 'string', multiple: true, default: ['1', '2', '3'] },
    only: { type: 'string', default: '' },
    correct: { type: 'boolean', default: false },
  },
});
console.warn = () => undefined;

const cases = everySpec
  .flatMap((protocol) =>
    (values.correct ? [undefined] : Object.keys(protocol.mutations)).map((mutation) => ({
      name: `${protocol.id} ${mutation ?? 'correct'}`,
      protocol,
      mutation,
    })),
  )
  .filter(({ name }) => name.includes(values.only));

for (const seed of values.seed.map(Number)) {
  let foundCount = 0;
  let rareCount = 0;
  for (const { name, protocol, mutation } of cases) {
    const before = process.cpuUsage();
    const violation = await findViolation(protocol, { mutation, seed });
    const { user, system } = process.cpuUsage(before);
    if (violation !== undefined) foundCount += 1;
    if (violation?.message.includes('a run from a rare state')) rareCount += 1;
    console.log(
      `${name}: ${violation?.property ?? 'passes'}, ${((user + system) / 1e6).toFixed(2)} CPU s`,
    );
  }
  console.log(
    `Seed ${seed} finds a violation in ${foundCount} of ${cases.length}, and ${rareCount} of these from rare states.`,
  );
}

async function findViolation(protocol: Protocol, options: RunsOptions) {
  try {
    await expectNoViolation(protocol, options);
    return undefined;
  } catch (error) {
    if (error instanceof ViolationError) return error;
    throw error;
  }
}
