import { existsSync } from 'node:fs';
import { join } from 'node:path';

const repository = join(import.meta.dirname, '../..');

/**
 * The path of a design from the root of the repository. It is an example for users, or one that
 * only tests check.
 *
 * @param name - A path such as `growing/abp.ts`, which may end with `#` and the name of an export.
 */
export function designPath(name: string): string {
  const example = `specs/examples/${name}`;
  return existsSync(join(repository, example.split('#')[0]!))
    ? example
    : `model-tests/designs/${name}`;
}
