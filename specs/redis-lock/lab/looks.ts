import type {
  LookValue,
  LooksOf,
  ProcessId,
  ProcessLook,
  RunSoFar,
  SentencesOf,
  ViewOf,
} from '#faultline';
import type { Write } from '../fencing.ts';
import type { Stored, roles } from '../spec.ts';

/** Each client has its own hue. Redis shows whose key it has, and the file shows who wrote what. */
export const looks: LooksOf<typeof roles> = {
  server: ({ context }) => redisLook('Redis', context),
  replica: ({ context }) => redisLook('replica', context),
  client: (client, view, run) => {
    const { fence, token, server } = client.context;
    const own = {
      shape: 'tile',
      color: client.id,
      badge: fence === null ? undefined : `token ${fence}`,
    } as const;
    if (!client.hasTag('holding')) {
      return { ...own, state: client.matches('idle') ? 'idle' : 'waiting' };
    }
    const { key } = view.process('server').context;
    const hasKey = key?.client === token.client && key.attempt === token.attempt;
    return {
      ...own,
      ...holderLook,
      links: [
        { to: server, label: hasKey ? 'key set' : keyLoss(client.id, run), isDotted: !hasKey },
        ...fileLinks(client.id, run),
      ],
    };
  },
  resource: (file, _, run) => fileLook(file, run),
};

/** Why Redis no longer has the key of a client. */
function keyLoss(client: ProcessId, run: RunSoFar<ViewOf<typeof roles>>): string {
  const last = run.steps.findLast(
    ({ before }) => before.process('server').context.key?.client === client,
  );
  if (last?.event?.type === 'ttl') return 'key expired';
  return /del/i.test(last?.event?.type ?? '') ? 'key deleted' : 'key gone';
}

/**
 * The line from a writer to the file, if a process stores one. It is dotted until the writer has
 * used its turn.
 */
export function fileLinks(
  writer: ProcessId,
  run: RunSoFar<FileView>,
): NonNullable<ProcessLook['links']> {
  const to = run.last?.after.processes.find(({ role }) => role === 'resource')?.id;
  if (to === undefined) return [];
  const isWriting = run.last?.after.inFlight('write').some(({ from }) => from === writer) === true;
  const turn = run.steps.findLastIndex(({ before }) => !mayWrite(before, writer));
  const hasWritten = acceptedWrites(to, run).some((one) => one.by === writer && one.turn >= turn);
  const verb = hasWritten ? 'wrote' : isWriting ? 'writing' : 'about to write';
  const isDotted = !isWriting && !hasWritten;
  return [{ to, label: `${verb} ${itemOf(writer)}`, isArrow: true, isDotted }];
}

/** A client that believes it holds the lock, and for how much longer. */
export const holderLook = {
  state: 'holding',
  fill: 'padlock',
  bar: { label: 'lease', timer: 'validity' },
} as const satisfies ProcessLook;

/** A Redis server with its key, and the time until the key expires. */
export function redisLook(name: string, { key }: Pick<Stored, 'key'>): ProcessLook {
  if (key === null) return { name, shape: 'drum', state: 'free' };
  return {
    name,
    shape: 'drum',
    state: 'locked',
    value: { text: key.client, color: key.client, icon: 'padlock' },
    bar: { label: 'key', timer: 'ttl', color: key.client },
  };
}

/** The part of a view that the file needs. */
interface FileView {
  readonly processes: readonly {
    readonly id: ProcessId;
    readonly role: string;
    hasTag(tag: string): boolean;
  }[];
  all(role: 'resource'): readonly { readonly context: { readonly last: number } }[];
  inFlight(type: 'write'): readonly (Write & { readonly from: ProcessId })[];
}

/**
 * The file that a lock protects, with the writes that it has accepted. A write with an old token
 * bounces off.
 */
export function fileLook(
  {
    id,
    context: { last },
  }: { readonly id: ProcessId; readonly context: { readonly last: number } },
  run: RunSoFar<FileView>,
): ProcessLook {
  const writes = acceptedWrites(id, run);
  const fence = run.last?.event?.fence;
  const contents = fileContents(writes);
  const writer = writes.at(-1)?.by ?? 0;
  return {
    name: 'file',
    shape: 'sheet',
    state: '',
    ...contents,
    reason: contents.harm && `${writer} wrote back an old copy of the list`,
    // A file that loses a change hasn't kept the greatest token.
    badge:
      last > 0 && contents.harm === undefined
        ? { text: `saw token ${last}`, color: writer }
        : undefined,
    refusal: typeof fence === 'number' && fence < last ? `${fence} < ${last}` : undefined,
  };
}

/** A write that a file has accepted. */
export interface FileWrite {
  readonly by: ProcessId;
  /** Greater for a writer that got the lock later. */
  readonly turn: number;
}

/** The roles that write, each with the tag of the states in which it believes that it may. */
const writerTags: Partial<Record<string, string>> = { client: 'holding', candidate: 'leading' };

function mayWrite({ processes }: FileView, id: ProcessId): boolean {
  return processes.some((one) => {
    const tag = writerTags[one.role];
    return one.id === id && tag !== undefined && one.hasTag(tag);
  });
}

function acceptedWrites(file: ProcessId, run: RunSoFar<FileView>): readonly FileWrite[] {
  const lockedAt = new Map<ProcessId, number>();
  // A write can arrive after its sender has got the lock again.
  const sentIn = new Map<string, number | undefined>();
  const writes: FileWrite[] = [];
  for (const [index, { process, event, before, after }] of run.steps.entries()) {
    if (process === undefined || event === undefined) continue;
    if (process === file) {
      const { from = '', fence } = event;
      const last = after.all('resource')[0]?.context.last;
      if (last === fence) writes.push({ by: from, turn: sentIn.get(`${from} ${last}`) ?? index });
      continue;
    }
    if (mayWrite(after, process) && !mayWrite(before, process)) lockedAt.set(process, index);
    if (after.inFlight('write').length <= before.inFlight('write').length) continue;
    for (const { from, fence } of after.inFlight('write')) {
      if (!sentIn.has(`${from} ${fence}`)) sentIn.set(`${from} ${fence}`, lockedAt.get(from));
    }
  }
  return writes;
}

/** What the file says before any write. */
export const listStart = 'to buy: milk';

/**
 * The models leave out what is written. In pictures, the file is a shopping list, and each writer
 * adds its own item.
 */
function itemOf(writer: ProcessId): string {
  return ['tea', 'eggs', 'rice'][Number(/\d+$/.exec(writer)?.[0] ?? 1) - 1] ?? 'more';
}

/**
 * The lines of a file. A writer that got the lock earlier hasn't seen the changes of later ones,
 * and overwrites them.
 */
export function fileContents(writes: readonly FileWrite[]): Pick<ProcessLook, 'value' | 'harm'> {
  const lines = writes.flatMap(({ by, turn }, at): readonly LookValue[] => {
    const later = writes.slice(at + 1);
    if (later.some((other) => other.by === by)) return [];
    return [{ text: itemOf(by), by, isLost: later.some((other) => other.turn < turn) }];
  });
  const lost = lines.findLast(({ isLost }) => isLost);
  return { value: [listStart, ...lines], harm: lost && `${lost.by}'s change is lost` };
}

/** How the steps of a Redis server read. */
export const redisSentences = {
  set: ({ process, event }) => `${event.from} asks ${process} to set the key`,
  compareAndDelete: ({ process, event }) =>
    `${event.from} tells ${process} to delete the key if it's still its own`,
  'del*': ({ process, event }) => `${event.from} tells ${process} to delete the key`,
  compareAndExpire: ({ process, event }) => `${event.from} asks ${process} to extend its key`,
  ttl: ({ process }) => `the key expires at ${process}`,
} satisfies SentencesOf<typeof roles>['server'];

/** How the steps of a client of Redis read. */
export const lockSentences = {
  acquire: ({ process }) => `${process} asks for the lock`,
  ok: ({ process, event }) => `${event.from} has set ${process}'s key`,
  nil: ({ process, event }) => `${event.from} has refused ${process}: the key was taken`,
  work: ({ process }) => `${process} writes to the file`,
  extend: ({ process }) => `${process} asks for more time`,
  extended: ({ process, event }) => `${event.from} has extended ${process}'s key`,
  notExtended: ({ process, event }) => `${event.from} no longer has ${process}'s key`,
  release: ({ process }) => `${process} releases the lock`,
  validity: ({ process }) => `${process}'s lease runs out`,
} satisfies SentencesOf<typeof roles>['client'];

/** How the replies of the file read. */
export const writerSentences = {
  ack: ({ process }) => `the file confirms ${process}'s write`,
  stale: ({ process }) => `${process} learns that its write was refused`,
} satisfies SentencesOf<typeof roles>['client'];

/** How the steps of the file read. */
export const fileSentences = {
  write: ({ event }) => `${event.from}'s write reaches the file`,
} satisfies SentencesOf<typeof roles>['resource'];

/** How the steps read. */
export const sentences: SentencesOf<typeof roles> = {
  server: {
    ...redisSentences,
    'replicated*': ({ event }) => `${event.from} has copied the key`,
    'prolonged*': ({ event }) => `${event.from} has copied the extension`,
    'expired*': ({ process }) => `the key that ${process} took over expires`,
    'taken*': ({ event }) => `${event.from} has taken over`,
  },
  replica: {
    replicate: ({ process }) => `${process} gets a copy of the key`,
    'prolong*': ({ process }) => `${process} gets a copy of the extension`,
    ttl: redisSentences.ttl,
    takeOver: ({ process }) => `${process} is told to take over`,
  },
  client: { ...lockSentences, ...writerSentences },
  resource: fileSentences,
};
