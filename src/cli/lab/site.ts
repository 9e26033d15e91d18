import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { bundledNames, type FoundSpec } from '../load/specs.ts';
import { buildLab, topFolder } from './build.ts';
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
  const top = topFolder();
  const brought = join(top, 'dist/lab');
  if (!import.meta.url.endsWith('.ts') && existsSync(join(brought, 'index.html'))) return brought;
  const folder = join(top, '.faultline/lab');
  await buildLab(top, folder);
  return folder;
}
