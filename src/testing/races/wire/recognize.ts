import { httpProtocol } from './http.ts';
import { mongodbProtocol } from './mongodb.ts';
import { mysqlProtocol } from './mysql.ts';
import { postgresProtocol } from './postgres.ts';
import { redisProtocol } from './redis.ts';
import type { WireProtocol } from './wire-protocol.ts';

/** The protocols whose requests are steps. */
export const wireProtocols = [
  httpProtocol,
  redisProtocol,
  mongodbProtocol,
  postgresProtocol,
  mysqlProtocol,
];

/**
 * The protocols in which a client may have written these bytes. If several fit, only the server's
 * reply can decide.
 *
 * @param isNew - Whether these are the first bytes of the connection. False if the connection was
 *   opened before the search.
 */
export function fittingProtocols(bytes: Buffer, isNew: boolean): readonly WireProtocol[] {
  return wireProtocols.filter(({ matches, matchesHandshake = matches }) =>
    isNew ? matchesHandshake(bytes) : matches(bytes),
  );
}
