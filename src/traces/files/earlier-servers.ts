/**
 * Rebuilds the ready-made servers as earlier versions of Faultline had them, so that old trace files and links still
 * replay.
 */
import { hasSessions } from '../../engine/system/sessions.ts';
import { limitOf } from '../../protocol/faults.ts';
import type { Model, ProcessDeclaration } from '../../protocol/model.ts';
import type { Protocol } from '../../protocol/protocol.ts';
import type { Role } from '../../protocol/role.ts';
import { withChangedRoles } from '../../protocol/server-crashes.ts';
import type { ServerVersion } from '../../protocol/server.ts';

/** What each version changes in every server, from the newest to the oldest. */
const versions = {
  beforeCrashes: (role) => role,
  beforeRestarts: (role) => role,
  beforeRestoredWatches: (role) => role,
  beforeConnections: withoutOrder,
} satisfies Record<ServerVersion, (role: Role) => Role>;

/** In all these versions, messages and watches survived a crash of the server, and a request could see an overdue key. */
const earlierCrashes = { connection: undefined, expiresOnRequest: undefined };

/** In the older ones, a restart closed no connection and reset the timers, and a reply could precede its write. */
const earlierRestarts = { withRestarts: undefined, storesTimers: false, repliesEarly: true };

/**
 * The protocol of a model with each earlier version of its ready-made servers and of sessions, newest first. Traces and
 * links don't record a version, so try these protocols if the current one doesn't fit.
 */
export function withEarlierServers({ protocol, processes, faults }: Model): readonly Protocol[] {
  const mayCrash = limitOf(faults.crash) > 0;
  const mayStop = mayCrash || limitOf(faults.pause) > 0;
  const differs = (process: ProcessDeclaration, version: ServerVersion) => {
    const { server } = process;
    if (version === 'beforeCrashes') return mayStop && (server ?? hasSessions(process));
    return version === 'beforeRestarts' ? server && mayCrash : server?.earlier?.[version];
  };
  return (Object.keys(versions) as ServerVersion[])
    .filter((version) => processes.some((process) => differs(process, version)))
    .map((version) =>
      withChangedRoles(protocol, (role) => {
        const { server } = role;
        const reviving = { ...role, revivesSessions: mayCrash };
        if (server === undefined) return reviving;
        const changes = server.earlier?.[version];
        const isEarlier = mayStop || changes !== undefined;
        const rules = { ...earlierCrashes, ...(version !== 'beforeCrashes' && earlierRestarts) };
        const earlier = {
          ...reviving,
          ...server.earlier?.beforeCrashes,
          ...changes,
          server: { ...server, ...rules, isEarlier },
        };
        return changes === undefined ? earlier : versions[version](earlier);
      }),
    );
}

/** A warning if a model has earlier versions of servers, because a check may no longer find its runs. */
export function earlierServerNotes({ processes }: Model): readonly string[] {
  const isEarlier = (one: ProcessDeclaration) =>
    one.server?.isEarlier === true || (one.revivesSessions === true && hasSessions(one));
  const names = processes.filter(isEarlier).map(({ id }) => `"${id}"`);
  if (names.length === 0) return [];
  return [
    `This run only replays with the behavior that ${names.join(' and ')} had in an earlier version of Faultline. Check the spec again for a current verdict.`,
  ];
}

/** A ready-made server with no rules about the order of its messages, of their lists, or of its timers. */
export function withoutOrder(role: Role): Role {
  const { server } = role;
  if (server === undefined) return role;
  return {
    ...role,
    failures: undefined,
    anyOrder: undefined,
    server: { ...server, isOrdered: false },
  };
}
