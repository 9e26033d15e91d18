// Which commands of MongoDB depend on its clock. Source: MongoDB's manual, "Database Commands" and
// "TTL Indexes".

/** Commands that read the clock only through their operators, or through their collections. */
const dataCommands =
  /^(?:find|findAndModify|insert|update|delete|count|distinct|aggregate|getMore|create|createIndexes|drop\w*|list\w+|\w+Transaction)$/i;

/**
 * Matches commands that read the server's clock: variables and operators that give the time, run
 * JavaScript or report on the server, and the empty BSON timestamp, which the server fills in.
 */
const clockReads =
  // oxlint-disable-next-line no-control-regex -- BSON is binary.
  /\$\$(?:NOW|CLUSTER_TIME)|\$(?:currentDate|where|function|accumulator|currentOp|\w+Stats|list\w*Sessions)\0|\x11\w+\0{9}/;

/**
 * By default, a server aborts a transaction after a minute, and closes an idle cursor after ten.
 */
export const mongodbLimitsMs = { transaction: 60_000, cursor: 600_000 };

/** Whether a command is known not to read the clock by itself. */
export function isTimelessCommand(name: string, message: Buffer): boolean {
  return dataCommands.test(name) && !clockReads.test(message.toString('latin1'));
}

/**
 * Sends a command to the database of the request. Resolves to the documents of its cursor, or
 * undefined for an error.
 */
type AskList = (
  command: Readonly<Record<string, number | string>>,
) => Promise<readonly Readonly<Record<string, unknown>>[] | undefined>;

/**
 * Asks whether a command names a collection whose documents expire, or whose view or validator
 * reads the clock. That includes the collections of a `$lookup`, and those below a view. It is true
 * if the server won't say.
 */
export async function usesTimedCollection(message: Buffer, ask: AskList): Promise<boolean> {
  const all = await ask({ listCollections: 1 });
  if (all === undefined) return true;
  const used = new Set(all.filter(({ name }) => message.includes(`\0${String(name)}\0`)));
  // The set grows during the loop.
  for (const { name, type, options } of used) {
    const text = JSON.stringify(options ?? {});
    if (text.includes('"expireAfterSeconds"') || clockReads.test(text.replaceAll('"', '\0')))
      return true;
    if (type === 'view') {
      for (const other of all) if (text.includes(JSON.stringify(other.name))) used.add(other);
    } else {
      const indexes = await ask({ listIndexes: String(name) });
      if (indexes?.every((index) => !('expireAfterSeconds' in index)) !== true) return true;
    }
  }
  return false;
}
