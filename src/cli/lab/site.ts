import { bundledNames, type FoundSpec } from '../load/specs.ts';
import type { LabFiles } from './archive.ts';
import { ownFiles } from './own-spec.ts';

/** What the lab needs for one spec, besides its bundled files. */
export interface LabSite {
  /** Files that the user's own spec adds or replaces. */
  readonly files: LabFiles;
  /** The end of an address that opens the spec: `#raft`. Empty without one. */
  readonly place: string;
  /** Whether the spec is the user's own. */
  readonly isOwn: boolean;
}

/**
 * Prepares the lab for a spec.
 *
 * @param isWatched - Whether the server will tell the page about new versions of the user's own
 *   spec.
 * @throws FaultlineError `FL603` when the user's own spec can't be bundled.
 */
export async function labSite(found: FoundSpec | undefined, isWatched = false): Promise<LabSite> {
  if (found === undefined) return { files: new Map(), place: '', isOwn: false };
  const isOwn = !bundledNames().includes(found.spec);
  return {
    files: isOwn ? await ownFiles(found, isWatched) : new Map<string, string>(),
    place: `#${isOwn ? found.protocol.id : found.spec}`,
    isOwn,
  };
}
