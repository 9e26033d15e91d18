// A register with several writers on a majority of replicas, after Attiya, Bar-Noy & Dolev 1995.

/** The bugs that the register can have. Each breaks linearizability. */
export const registerBugs = [
  'read-without-write-back',
  'acks-before-disk',
  'check-then-put',
  'retry-counts-twice',
  'tie-ignores-writer',
] as const;

/** The name of a planted bug. Give the same one to replicas and clients. */
export type RegisterBug = (typeof registerBugs)[number];

/** A written value. Versions are ordered by `time`, then by `writer`. */
export interface Version {
  readonly time: number;
  readonly writer: string;
  readonly value: number | null;
}

type Request = { readonly type: 'query' } | { readonly type: 'store'; readonly version: Version };

interface Disk {
  get(): Promise<Version | undefined>;
  put(version: Version): Promise<void>;
}

interface ClientOptions {
  /** Unique, even among the restarts of a client. */
  readonly name: string;
  readonly replicas: readonly string[];
  /** Must reject after a timeout. */
  readonly request: (replica: string, request: Request) => Promise<unknown>;
  readonly bug?: RegisterBug | undefined;
}

const unwritten: Version = { time: 0, writer: '', value: null };
const retryMs = 500;

/** Starts a replica, and returns its handler for requests. */
export function registerReplica(disk: Disk, bug?: RegisterBug) {
  let lastJob: Promise<unknown> = Promise.resolve();

  /** Runs one job at a time, so that no write comes between another job's read and write. */
  function runExclusively<Result>(job: () => Promise<Result>): Promise<Result> {
    if (bug === 'check-then-put') return job();
    const result = lastJob.then(job);
    lastJob = result;
    return result;
  }

  async function load(): Promise<Version> {
    return (await disk.get()) ?? unwritten;
  }

  async function store(version: Version): Promise<void> {
    if (supersedes(version, await load(), bug)) await disk.put(version);
  }

  return async (request: Request) => {
    if (request.type === 'query') return runExclusively(load);
    const storing = runExclusively(() => store(request.version));
    if (bug !== 'acks-before-disk') await storing;
    return { type: 'stored' };
  };
}

/** No majority has replied in time. A write that fails with this error can still take effect. */
export class NoQuorumError extends Error {}

/** Starts a client. Its operations can reject with a {@link NoQuorumError}. */
export function registerClient(options: ClientOptions) {
  const { name: writer, bug } = options;
  // A query can miss a failed write of this client, whose time must not be used again.
  let time = 0;

  async function queryLatest(): Promise<Version> {
    const versions = (await askQuorum(options, { type: 'query' })) as Version[];
    return versions.reduce((latest, next) => (supersedes(next, latest, bug) ? next : latest));
  }

  return {
    async read(): Promise<Version['value']> {
      const version = await queryLatest();
      // If only a minority had this version, a later read could return an older one.
      if (bug !== 'read-without-write-back') await askQuorum(options, { type: 'store', version });
      return version.value;
    },
    async write(value: number): Promise<void> {
      const latest = await queryLatest();
      time = Math.max(time, latest.time) + 1;
      await askQuorum(options, { type: 'store', version: { time, writer, value } });
    },
  };
}

/**
 * Sends a request to all replicas, with one retry, and resolves with the replies of the first
 * majority.
 */
function askQuorum({ replicas, request, bug }: ClientOptions, body: Request): Promise<unknown[]> {
  const replies = new Map<string, unknown>();
  return new Promise((resolve, reject) => {
    async function ask(replica: string, isRetry: boolean): Promise<void> {
      const voter = isRetry && bug === 'retry-counts-twice' ? `${replica} again` : replica;
      replies.set(voter, await request(replica, body));
      if (replies.size > replicas.length / 2) {
        clearTimeout(timer);
        resolve([...replies.values()]);
      }
    }
    async function broadcast(isRetry: boolean): Promise<void> {
      await Promise.allSettled(replicas.map((replica) => ask(replica, isRetry)));
      if (isRetry) reject(new NoQuorumError('No majority of the replicas has replied.'));
    }
    const timer = setTimeout(() => void broadcast(true), retryMs);
    void broadcast(false);
  });
}

function supersedes(one: Version, other: Version, bug: RegisterBug | undefined): boolean {
  if (one.time !== other.time) return one.time > other.time;
  return bug !== 'tie-ignores-writer' && one.writer > other.writer;
}
