import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { isSource, packageFolder } from '../../package-files.ts';
import { bundledNames, type FoundSpec } from '../../load/specs.ts';
import { buildLab } from './build.ts';
import { ownFiles } from './own-spec.ts';
import type { OwnFiles } from './serve.ts';

/** The files of the lab, for a server or a folder. */
export interface LabSite {
  readonly folder: string;
  /** Files that the user's own spec adds or replaces. */
  readonly files: OwnFiles;
  /** The end of an address that opens the spec: `#raft`. Empty without one. */
  readonly place: string;
  /** Whether the spec is the user's own. */
  readonly isOwn: boolean;
}

/**
 * Prepares the lab for a spec. In a repository, it is built first.
 *
 * @param isWatched - Whether the server will tell the page about new versions of the user's own spec.
 * @throws FaultlineError `FL603` when the user's own spec can't be bundled.
 */
export async function labSite(found: FoundSpec | undefined, isWatched = false): Promise<LabSite> {
  const folder = await labFolder();
  if (found === undefined) return { folder, files: new Map(), place: '', isOwn: false };
  const isOwn = !bundledNames().includes(found.spec);
  return {
    folder,
    files: isOwn ? await ownFiles(found, folder, isWatched) : new Map<string, string>(),
    place: `#${isOwn ? found.protocol.id : found.spec}`,
    isOwn,
  };
}

async function labFolder(): Promise<string> {
  const brought = join(packageFolder, 'dist/lab');
  if (!isSource && existsSync(join(brought, 'index.html'))) return brought;
  const folder = join(packageFolder, '.faultline/lab');
  await buildLab(packageFolder, folder);
  return folder;
}
