/**
 * The advice for each error with which a NATS server refuses a request. The first matching pattern
 * wins.
 */
const fixes: readonly (readonly [cause: RegExp, fix: string])[] = [
  [
    /permissions violation/i,
    'in the "permissions" of its user, allow "publish" and "subscribe" for %s.',
  ],
  [/subscriptions exceeded/i, 'raise "max_subscriptions" of the server, and of the account.'],
  [/connections exceeded/i, 'raise "max_connections" of the server, and of the account.'],
  [/maximum payload/i, 'raise "max_payload" of the server, and of the account, to 1MB or more.'],
  [/maximum consumers/i, 'raise "max_consumers" of the account: each shard needs two.'],
  [
    /maximum number of streams/i,
    'raise "max_streams" of the account, or delete the stream of a job that was given up.',
  ],
  [
    /max bytes set/i,
    'remove "max_bytes_required" from the account. Its "max_file" still limits the job.',
  ],
  [/authentication (?:expired|revoked)/i, 'renew the credentials of its user.'],
  [
    /authorization|authentication/i,
    'give the user and the password, or the token, that the server expects.',
  ],
];

/**
 * The advice for a NATS error about permissions, account limits or credentials. Undefined for other
 * errors.
 *
 * @param subjects - What the client needs to be allowed, such as `raft.>`.
 */
export function natsFix({ message }: Error, ...subjects: readonly string[]): string | undefined {
  const quoted = subjects.map((subject) => `"${subject}"`).join(', ');
  return fixes.find(([cause]) => cause.test(message))?.[1].replace('%s', () => quoted);
}
