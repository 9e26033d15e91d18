/**
 * Rebuilds the ready-made servers and the sessions as earlier versions of Faultline had them, so
 * that old trace files and links still replay.
 */
import { FaultlineError } from '../../base/errors.ts';
import { hasSessions } from '../../engine/system/sessions.ts';
import { limitOf } from '../../protocol/faults.ts';
import { hasEarlierRules, type ProcessDeclaration } from '../../protocol/process-declarations.ts';
import type { Model } from '../../protocol/model.ts';
import { withChangedRoles, type Protocol } from '../../protocol/protocol.ts';
import type { Role } from '../../protocol/role.ts';
import type { ServerTraits, ServerVersion } from '../../protocol/server.ts';

/**
 * The earlier versions of the rules for servers, oldest first. Files record a version by its number
 * from 1, and the current rules have the next number.
 */
const versions: readonly ServerVersion[] = [
  'beforeConnections',
  'beforeRestoredWatches',
  'beforeRestarts',
  'beforeCrashes',
  'beforeLateRequests',
  'beforeLag',
  'beforeOutages',
  'beforeUncertainSessions',
];

const currentStamp = versions.length + 1;

/**
 * The version number of the rules for ready-made servers and sessions, to store in a trace or link.
 * Undefined if the model has neither.
 */
export function rulesStampOf({ processes }: Model): number | undefined {
  const affected = processes.find(followsServerRules);
  // The models of `faultline run` and of logs leave out connections. No version number describes
  // that, so none is stored.
  if (affected === undefined || (affected.revivesSessions && !affected.rules)) return undefined;
  return affected.rules === undefined ? currentStamp : versions.indexOf(affected.rules) + 1;
}

function followsServerRules(process: ProcessDeclaration): boolean {
  return process.server !== undefined || hasSessions(process);
}

/**
 * A protocol with the version of the server rules that a trace or link has recorded as `stamp`.
 *
 * @throws FaultlineError `FL503` for the stamp of a later version.
 */
export function withStampedRules(protocol: Protocol, stamp: number): Protocol {
  if (stamp === currentStamp) return protocol;
  const version = versions[stamp - 1];
  if (version !== undefined) return withServerVersion(protocol, version);
  throw new FaultlineError(
    'FL503',
    `The run follows version ${stamp} of the rules for servers, but this Faultline only knows versions 1 to ${currentStamp}.`,
    'run npm install faultline@latest.',
  );
}

/**
 * The protocol of a model under each earlier version of the server rules that affects it, newest
 * first. Try these for a file without `serverRules`.
 */
export function withEarlierServers({ protocol, processes, faults }: Model): readonly Protocol[] {
  const mayCrash = limitOf(faults.crash) > 0;
  const mayStop = mayCrash || limitOf(faults.pause) > 0;
  const differs = (process: ProcessDeclaration, version: ServerVersion) => {
    const { server } = process;
    if (version === 'beforeUncertainSessions') return server?.withoutIdealizations !== undefined;
    if (version === 'beforeLateRequests') return followsServerRules(process);
    if (version === 'beforeCrashes') return mayStop && followsServerRules(process);
    return version === 'beforeRestarts' ? server && mayCrash : server?.earlier?.[version];
  };
  return versions
    .filter((version) => processes.some((process) => differs(process, version)))
    .map((version) => withServerVersion(protocol, version))
    .reverse();
}

/** A protocol with an earlier version of its ready-made servers and its sessions. */
export function withServerVersion(protocol: Protocol, rules: ServerVersion): Protocol {
  const isAtMost = (version: ServerVersion) => versions.indexOf(rules) <= versions.indexOf(version);
  return withChangedRoles(protocol, (role) => {
    const { server } = role;
    const own = { ...role, rules, revivesSessions: isAtMost('beforeCrashes') };
    if (server === undefined || !isAtMost('beforeLag')) return own;
    const chart = server.chartBeforeLag?.(role.chart as never) ?? role.chart;
    const withoutLag = { ...server, overtakes: undefined, withLag: undefined };
    if (rules === 'beforeLag') return { ...own, chart, server: withoutLag };
    const { earlier = {}, connection } = server;
    const traits: ServerTraits = {
      ...withoutLag,
      connection: connection && { ...connection, repeatsRequests: true },
      // In that version, messages and watches survived a crash of the server, and a request could
      // see an overdue key.
      ...(isAtMost('beforeCrashes') && { connection: undefined, expiresOnRequest: undefined }),
      // In that version, a restart closed no connection and reset the timers, and a reply could
      // precede its write.
      ...(isAtMost('beforeRestarts') && {
        withRestarts: undefined,
        storesTimers: false,
        repliesEarly: true,
      }),
    };
    const changed = {
      ...own,
      chart: server.earlierChart?.(chart as never) ?? chart,
      ...(isAtMost('beforeCrashes') && earlier.beforeCrashes),
      ...earlier[rules],
      server: traits,
    };
    return rules === 'beforeConnections' && earlier[rules] ? withoutOrder(changed) : changed;
  });
}

/**
 * A warning if a model uses an old version of the ready-made servers, because a check with the
 * current version may not find the same runs.
 */
export function earlierServerNotes({ processes }: Model): readonly string[] {
  const earlier = processes.filter(
    (one) => one.rules !== undefined && hasEarlierRules(one) && followsServerRules(one),
  );
  if (earlier.length === 0) return [];
  const names = earlier.map(({ id }) => `"${id}"`);
  return [
    `This run only replays with the behavior that ${names.join(' and ')} had in an earlier version of Faultline. Check the spec again for a current verdict.`,
  ];
}

/**
 * A ready-made server with no rules about the order of its messages, of their lists, or of its
 * timers.
 */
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
