import type { ExplainedCheck } from '../../check/explain.ts';
import type { CoverageItem } from '../../searches/coverage-log.ts';
import { onOneLine } from '../text-layout.ts';

interface NeverOptions {
  /** The maximum number of unexercised parts to name. The rest is counted. */
  readonly namedMax?: number;
  /** The text that tells the reader where to find the remaining parts. */
  readonly whereRest?: string;
  /** The parts to name. By default, the `unexercised` parts of the result. */
  readonly parts?: readonly CoverageItem[];
}

/**
 * What a check never exercised, in one sentence: `Unexercised: participant: state prepared, …`.
 * Mere consequences are left out, such as a transition from a state that is never entered, or for a
 * message that never comes.
 *
 * @returns undefined when there is nothing to say.
 */
export function neverText(
  result: ExplainedCheck,
  {
    namedMax = 8,
    whereRest = ' (--json lists them)',
    parts = result.unexercised,
  }: NeverOptions = {},
): string | undefined {
  if (parts.length === 0) return undefined;
  // A misspelled name makes a property pointless, so it comes first.
  const news = parts.toSorted(
    (one, other) => Number(mayBeMisspelled(other)) - Number(mayBeMisspelled(one)),
  );
  const rest = news.length - namedMax;
  const more = rest > 0 ? `; and ${rest} more${whereRest}` : '';
  const where = result.coverage?.complete === true ? '' : ' so far';
  return onOneLine(`Unexercised${where}: ${groups(news.slice(0, namedMax)).join('; ')}${more}.`);
}

function mayBeMisspelled({ kind }: CoverageItem): boolean {
  return kind === 'observation' || kind === 'durable';
}

/** How many ignored messages are named. The rest is counted. */
const ignoredMax = 4;

/**
 * The messages that a role received in states without a transition for them:
 * `Ignored: participant: commit in aborted.`
 *
 * @returns undefined when there are none.
 */
export function ignoredText(result: ExplainedCheck): string | undefined {
  if (result.ending === 'stopped' || result.coverage === null) return undefined;
  const ignored = result.coverage.items.filter(({ ignoredIn = [] }) => ignoredIn.length > 0);
  if (ignored.length === 0) return undefined;
  const named = ignored
    .slice(0, ignoredMax)
    .map(({ role, name, ignoredIn = [] }) => `${role} ignores ${name} in ${ignoredIn.join(', ')}`);
  const rest = ignored.length - named.length;
  const more = rest > 0 ? `; and ${rest} more (--json lists them)` : '';
  return onOneLine(`Ignored messages: ${named.join('; ')}${more}.`);
}

/** The items by role: `server: state idle, message ask`. */
function groups(items: readonly CoverageItem[]): readonly string[] {
  const roles = [...new Set(items.flatMap(({ role }) => role ?? []))];
  const ofRoles = roles.map((role) => {
    const own = items.filter((item) => item.role === role);
    if (own.some(({ kind }) => kind === 'role')) return `${role}: no process has this role`;
    return `${role}: ${own.map(textOf).join(', ')}`;
  });
  return [...ofRoles, ...items.filter(({ role }) => role === null).map(textOf)];
}

function textOf({ kind, name, guard }: CoverageItem): string {
  if (kind === 'premise') return `premise of ${name}`;
  return `${kind} ${name}${guard === undefined ? '' : ` (${guard})`}`;
}
