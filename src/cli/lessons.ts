import { existsSync, readdirSync } from 'node:fs';
import { dirname, join, resolve, sep } from 'node:path';
import { pathToFileURL } from 'node:url';
import { ownExtension, specsFolder } from '../base/package-files.ts';
import { FaultlineError } from '../base/errors.ts';
import type { Protocol } from '../protocol/protocol.ts';
import { compareLessons, isLesson, type Lesson } from '../traces/lessons/lesson.ts';
import { bundledNames, findSpec, importExports } from './load/specs.ts';
import { isProtocol } from './load/spec-exports.ts';

/** A lesson and the protocol that it is about. */
export interface FoundLesson {
  readonly protocol: Protocol;
  readonly lesson: Lesson;
}

/**
 * Finds a lesson.
 *
 * @param name - The id of a bundled lesson, or the path of a file that exports a lesson, or
 *   `path#id`.
 * @throws FaultlineError `FL602` if there is none, `FL603` if the file has no protocol or several
 *   lessons.
 */
export async function findLesson(name: string): Promise<FoundLesson> {
  if (!/[.\\/]/.test(name)) return bundledLesson(name);
  const [path = '', id] = existsSync(name) ? [name] : name.split('#');
  const values = Object.values(await importExports(path));
  const lessons = values.filter(isLesson);
  const wanted = lessons.filter((lesson) => id === undefined || lesson.id === id);
  const [lesson] = wanted;
  if (lesson === undefined || wanted.length > 1) throw wrongCount(path, id, lessons);
  return { lesson, protocol: values.find(isProtocol) ?? (await protocolBeside(path)) };
}

function wrongCount(
  path: string,
  id: string | undefined,
  lessons: readonly Lesson[],
): FaultlineError {
  if (lessons.length === 0) {
    const fix = 'export the result of lesson<typeof roles>({ … }).';
    return new FaultlineError('FL603', `The file "${path}" exports no lesson.`, fix);
  }
  return new FaultlineError(
    'FL603',
    id === undefined
      ? `The file "${path}" exports ${lessons.length} lessons.`
      : `The file "${path}" exports no lesson "${id}".`,
    `choose one: ${lessons.map((one) => `${path}#${one.id}`).join(', ')}.`,
  );
}

/**
 * Finds the protocol for a lesson file that doesn't export one, if the file is in a spec's folder
 * `lessons` or `lab/lessons`.
 */
async function protocolBeside(path: string): Promise<Protocol> {
  const folder = dirname(resolve(path));
  const top = folder.endsWith(join(sep, 'lab', 'lessons')) ? '../..' : '..';
  const spec = [join(folder, '../spec.ts'), join(folder, top, 'spec.ts')].find(existsSync);
  if (spec !== undefined) return (await findSpec(spec)).protocol;
  throw new FaultlineError(
    'FL603',
    `The file "${path}" exports a lesson, but no protocol.`,
    "export its protocol, too, such as export { raft } from 'faultline/specs/raft';",
  );
}

async function bundledLesson(id: string): Promise<FoundLesson> {
  const found = await Promise.all(
    bundledNames().map(async (spec) => ({ spec, lessons: await lessonsOf(spec) })),
  );
  const all = found.flatMap(({ spec, lessons }) => lessons.map((lesson) => ({ spec, lesson })));
  const wanted = all.find(({ lesson }) => lesson.id === id);
  if (wanted !== undefined) {
    return { lesson: wanted.lesson, protocol: (await findSpec(wanted.spec)).protocol };
  }
  const { didYouMean } = await import('../protocol/nearest.ts');
  throw new FaultlineError(
    'FL602',
    `There is no lesson "${id}".`,
    didYouMean(
      id,
      all.map(({ lesson }) => lesson.id),
      `write the path of a file, such as ./${id}.ts, or the id of a lesson in the lab.`,
    ),
  );
}

/** The lessons of a bundled spec, in order. */
export async function lessonsOf(spec: string): Promise<readonly Lesson[]> {
  const folder = join(specsFolder, spec, 'lab', 'lessons');
  const files = existsSync(folder) ? readdirSync(folder) : [];
  const modules = await Promise.all(
    files
      .filter((file) => file.endsWith(ownExtension) && !file.endsWith(`.test${ownExtension}`))
      .map((file): Promise<unknown> => import(pathToFileURL(join(folder, file)).href)),
  );
  return modules
    .flatMap((exports) => Object.values(exports as Readonly<Record<string, unknown>>))
    .filter(isLesson)
    .sort(compareLessons);
}
