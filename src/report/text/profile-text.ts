import type { ExplainedCheck } from '../../check/explain.ts';
import type { IdleMessages, StateProfile } from '../../check/coverage/state-profile.ts';
import type { ValueCount } from '../../searches/value-counts.ts';
import type { Model } from '../../protocol/model.ts';
import type { Protocol } from '../../protocol/protocol.ts';
import { counted, grouped, hang, onOneLine, wrap, type TextOptions } from '../text-layout.ts';

/** Where the states of a check come from, as sections of a text. None if it has no profile. */
export function profileSections(
  { profile, model, isExplored }: ExplainedCheck,
  options: TextOptions,
): readonly (readonly string[])[] {
  if (profile === undefined) return [];
  const { idle, keptBecause } = profile;
  const none =
    keptBecause === null
      ? 'No message stays in flight without an effect.'
      : `Messages without an effect can't be dropped: ${keptBecause}.`;
  return [
    countLines(profile, isExplored ? '' : ' so far', options),
    ...idle.map((messages) => idleLines(messages, model, options)),
    ...(idle.length === 0 ? [wrap(onOneLine(none), options.columns)] : []),
  ];
}

function countLines({ parts }: StateProfile, when: string, { columns, palette }: TextOptions) {
  const varying = parts.filter(({ values }) => values > 1);
  const width = grouped(varying[0]?.values ?? 0).length;
  const rest = parts.length - varying.length;
  return [
    ...wrap(`Where the states come from: the values in one process${when}`, columns).map(
      palette.strong,
    ),
    ...varying.flatMap((part) =>
      hang(`  ${grouped(part.values).padStart(width)}  `, onOneLine(partText(part)), columns),
    ),
    ...(rest === 0
      ? []
      : hang('  ', `${counted(rest, 'other part')} with one value`, columns).map(palette.dim)),
  ];
}

function partText({ kind, name, of }: ValueCount): string {
  if (kind === 'messages') return `${name} in flight to ${of}`;
  return kind === 'key' ? `${name} of ${of}` : `the chart's state in ${of}`;
}

function idleLines(
  { role, types, obsolete }: IdleMessages,
  { processes }: Model,
  { columns, palette }: TextOptions,
): readonly string[] {
  const lines = (text: string) => wrap(onOneLine(text), columns);
  const hasOption = processes.some((process) => process.role === role && process.obsolete);
  const where = hasOption
    ? `combine this with the option of ${role}`
    : `add this to the role ${role}`;
  return [
    ...lines(`Messages to ${role} that stay in flight without any effect`).map(palette.strong),
    ...types.flatMap(({ type, cases, idleCases, readBy }) => {
      const read = readBy === null ? '' : `, but ${readBy} reads them`;
      const text = `${type}: in ${grouped(idleCases)} of ${counted(cases, 'case')}${read}`;
      return hang('  ', onOneLine(text), columns);
    }),
    // Print the suggested code on its own line, so that it can be copied.
    ...(obsolete === null
      ? []
      : [...lines(`To drop them, ${where}. The check verifies it.`), `  ${onOneLine(obsolete)}`]),
  ];
}

/**
 * Names the parts of the state with the most values, if a check was cut short and has no profile.
 */
export function largestLines(
  { largest = [], profile, model }: ExplainedCheck,
  columns: number,
): readonly string[] {
  return profile === undefined ? mostValuesLines(largest, model.protocol, columns) : [];
}

/**
 * Lines that list the parts of the state with the most values, and suggest `--profile` for details.
 * Empty if there are no such parts.
 */
export function mostValuesLines(
  largest: readonly ValueCount[],
  { parameters }: Protocol,
  columns: number,
): readonly string[] {
  if (largest.length === 0) return [];
  const named = largest.map(
    (part) => `${partText(part)} (${part.isSampled ? 'at least ' : ''}${grouped(part.values)})`,
  );
  // If the protocol has a parameter named `profile`, `--profile` would set it, so suggest the
  // longer form.
  const flag = Object.hasOwn(parameters, 'profile') ? '--option:profile' : '--profile';
  return wrap(
    onOneLine(`Most values: ${named.join(', ')}. ${flag} shows where the states come from.`),
    columns,
  );
}
