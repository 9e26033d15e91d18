import { check, type CheckResult, type Protocol } from '#faultline';
import { settingsIn } from '../../src/docgen/readme-figures.ts';
import type { FaultKind } from '../../src/protocol/faults.ts';
import { choicesOf } from '../../src/traces/files/link.ts';

/**
 * The rows of the table "What does it survive?": every fault that the command offers, with the
 * usual options for it.
 */
export const faultRows = {
  none: { title: 'none', flags: '', kind: undefined },
  crash: { title: 'a crash for good', flags: '--crashes 1 --no-restart', kind: 'crash' },
  restart: { title: 'a crash and a restart', flags: '--crashes 1 --restart', kind: 'crash' },
  cutBroadcast: {
    title: 'a crash within a step, and a restart',
    flags: '--crashes 1 --restart --cut-broadcasts',
    kind: 'crash',
  },
  amnesia: { title: 'a lost disk', flags: '--crashes 1 --amnesia 1', kind: 'amnesia' },
  pause: { title: 'a pause', flags: '--pauses 1', kind: 'pause' },
  loss: { title: 'a lost message', flags: '--loss 1', kind: 'drop' },
  duplication: { title: 'a duplicate', flags: '--duplication 1', kind: 'duplicate' },
  reordering: { title: 'reordering', flags: '--reordering 1', kind: 'reorder' },
  healedPartition: {
    title: 'a partition that heals',
    flags: '--partitions 1 --must-heal',
    kind: 'partition',
  },
  lastingPartition: {
    title: 'a partition for good',
    flags: '--partitions 1 --no-heal',
    kind: 'partition',
  },
  drift: { title: 'clock drift', flags: '--drift 1', kind: 'drift' },
} as const satisfies Record<string, { title: string; flags: string; kind: FaultKind | undefined }>;

/** The name of a row. */
export type FaultRow = keyof typeof faultRows;

/**
 * What a protocol survives according to its sources. Each spec has one in `results/survival.ts`.
 */
export interface Survival {
  /**
   * The options of `faultline check` for a small model without faults. Those of a row override
   * them.
   */
  readonly flags: string;
  /**
   * The options for a second check of each row, for the properties that the first one doesn't ask.
   */
  readonly moreFlags?: string;
  readonly rows: Readonly<Record<FaultRow, ExpectedRow | InapplicableRow>>;
}

/** What one fault does. */
export interface ExpectedRow {
  /** Replaces the usual options of the row. */
  readonly flags?: string;
  /** Replaces the usual title of the row. */
  readonly title?: string;
  /** The properties that are violated, besides those of the row `none`. All others hold. */
  readonly breaks: readonly string[];
  /**
   * The properties that the fault breaks only in a model that is too large for the table. They
   * aren't listed as holding.
   */
  readonly breaksLarger?: readonly string[];
  /** The reason, in a sentence or two. A violation needs one, with its source if there is one. */
  readonly because?: string;
}

/** A fault that has no meaning for the spec. */
interface InapplicableRow {
  /** The reason, as a sentence. */
  readonly inapplicable: string;
}

/** Loads the expected cells of a bundled spec. */
export async function survivalOf({ id }: Protocol): Promise<Survival> {
  const { href } = new URL(`../../specs/${id}/results/survival.ts`, import.meta.url);
  return ((await import(href)) as { survival: Survival }).survival;
}

/**
 * The options of `faultline check` for a row. An option that the row sets is left out of the common
 * ones.
 */
export function flagsOf(survival: Survival, name: FaultRow, moreFlags = ''): string {
  const { flags = faultRows[name].flags } = survival.rows[name] as ExpectedRow;
  const options = ` ${survival.flags} ${flags} ${moreFlags}`.split(' --').slice(1);
  const byName = new Map(options.map((one) => [one.replace(/^no-| .*/g, ''), `--${one.trim()}`]));
  return [...byName.values()].join(' ');
}

/** The result of a row. */
export type CheckedRow = Pick<CheckResult, 'model' | 'properties'>;

/** Checks a row that applies to the spec. */
export async function checkRow(
  protocol: Protocol,
  survival: Survival,
  name: FaultRow,
): Promise<CheckedRow> {
  const first = await checkWithFlags(protocol, flagsOf(survival, name));
  if (survival.moreFlags === undefined) return first;
  const { model, properties } = first;
  const second = await checkWithFlags(protocol, flagsOf(survival, name, survival.moreFlags));
  const more = second.properties.filter((one) => !Object.hasOwn(model.properties, one.name));
  return { model, properties: [...properties, ...more] };
}

/** Checks every property with these options, in the model that the lab makes of them. */
export function checkWithFlags(protocol: Protocol, flags: string): Promise<CheckResult> {
  const choices = choicesOf(protocol, settingsIn(protocol, flags.split(' ')));
  return check(protocol, { ...choices, keepGoing: true, statesMax: 5_000_000 });
}

/**
 * How the result of a row differs from what the sources say. A goal that would fail the check is a
 * difference, too.
 */
export function wrongCells(
  { rows }: Survival,
  name: FaultRow,
  { properties }: CheckedRow,
): readonly string[] {
  const { breaks, because } = rows[name] as ExpectedRow;
  const always = name === 'none' ? [] : (rows.none as ExpectedRow).breaks;
  const wrong = properties.filter(({ name: property, kind, verdict, expected, unconfirmed }) => {
    // With drift, ticks can't prove that a goal is out of reach, but they agree with a spec that
    // expects so.
    if (kind === 'reachable' && unconfirmed) return expected !== 'violated';
    if (verdict === 'unknown') return true;
    if (kind === 'reachable') return verdict === 'violated' && expected !== 'violated';
    return !always.includes(property) && (verdict === 'violated') !== breaks.includes(property);
  });
  const unchecked = breaks.filter((one) => properties.every((property) => property.name !== one));
  return [
    ...wrong.map((property) => `${property.name}: ${property.verdict}`),
    ...unchecked.map((property) => `${property}: not checked`),
    ...(breaks.length > 0 && because === undefined ? ['no reason is given'] : []),
  ];
}
