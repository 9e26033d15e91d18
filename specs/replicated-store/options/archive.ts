import { merged, type Data } from '../data.ts';

/**
 * Data that was moved out of a snapshot, in a piece that fits into a message. The parts of a server
 * are its archive. New ones are appended and hide older values, as in a log-structured store. So a
 * server writes only what has changed, and a follower needs only the parts that it has missed.
 */
export interface Part extends Data {
  /**
   * The index of the last entry that it covers. If that entry made several parts, they count up to
   * its index in fractions. The effect of every later entry is in a later part, in the snapshot, or
   * in the log.
   */
  readonly position: number;
  /** Its length as JSON, roughly. */
  readonly size: number;
  /** Whether it was there when the archive was last cleaned. */
  readonly isCleaned: boolean;
}

/**
 * Cuts data into parts.
 *
 * @param index - The index of the last entry that the data covers.
 * @param sizeMax - Only a part with a single value is larger.
 */
export function partsOf({ keys, last }: Data, index: number, sizeMax: number): readonly Part[] {
  const items = [
    ...Object.entries(keys).map(([key, answer]) => ({ keys: { [key]: answer }, last: {} })),
    ...Object.entries(last).map(([client, call]) => ({ keys: {}, last: { [client]: call } })),
  ];
  return groupsOf(items, sizeMax).map(({ members, size }, at, { length }) => {
    return { ...merged(members), position: index - 1 + (at + 1) / length, size, isCleaned: false };
  });
}

/**
 * Appends parts to an archive. Once it has doubled, the hidden values are removed, and small parts
 * are merged.
 *
 * Cost: amortized, the size of the new parts.
 */
export function withParts(
  archive: readonly Part[],
  added: readonly Part[],
  sizeMax: number,
): readonly Part[] {
  const all = [...archive, ...added];
  const surplus = all.reduce((sum, { size, isCleaned }) => sum + (isCleaned ? -size : size), 0);
  if (surplus <= 0) return all;
  return groupsOf(withoutHidden(all), sizeMax).map(({ members, size }) => {
    return { ...merged(members), position: members.at(-1)?.position ?? 0, size, isCleaned: true };
  });
}

/** The parts without the values that later parts replace. */
function withoutHidden(parts: readonly Part[]) {
  const keys = new Set<string>();
  const clients = new Set<string>();
  const unseen = <Value>(record: Readonly<Record<string, Value>>, seen: Set<string>) =>
    Object.fromEntries(
      Object.entries(record).filter(([name]) => !seen.has(name) && seen.add(name)),
    );
  return parts
    .toReversed()
    .map((part) => {
      return {
        keys: unseen(part.keys, keys),
        last: unseen(part.last, clients),
        position: part.position,
      };
    })
    .filter((part) => Object.keys(part.keys).length + Object.keys(part.last).length > 0)
    .reverse();
}

/** Groups neighbors, as many as fit into a size. */
function groupsOf<Member extends Data>(all: readonly Member[], sizeMax: number) {
  const groups: { readonly members: Member[]; size: number }[] = [];
  for (const member of all) {
    const size = JSON.stringify(member.keys).length + JSON.stringify(member.last).length;
    const group = groups.at(-1);
    if (group === undefined || group.size + size > sizeMax)
      groups.push({ members: [member], size });
    else {
      group.members.push(member);
      group.size += size;
    }
  }
  return groups;
}
