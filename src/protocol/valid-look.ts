import { memoize } from '../maps.ts';
import { FaultlineError, requireKeys, requireKind } from '../errors.ts';
import {
  lookFills,
  lookIcons,
  lookShapes,
  type ProcessLook,
  type SharedResource,
} from './looks.ts';
import { chartsEver, type Model } from './model.ts';
import { isRecord } from './records.ts';
import type { ProcessId } from './role.ts';

/**
 * Returns what can be drawn of a look, and `FL108` errors for the rest. Looks are computed from states, often in files
 * without types, so this is only known when a picture is drawn.
 *
 * @param where - Whose look it is, as the subject of a sentence.
 * @param ids - The processes that the look may name.
 */
export type Validator<Look> = (
  where: string,
  declared: unknown,
  ids: readonly ProcessId[],
) => { readonly look: Look; readonly errors: readonly FaultlineError[] };

/** Leaves out the wrong fields of the look of a process. */
export const validLook: Validator<ProcessLook> = (where, declared, ids) => {
  const place = { where, path: '', ids };
  if (!isRecord(declared)) return { look: {}, errors: errorsOf(wholeLook, declared, place) };
  const fields = Object.entries(declared)
    .filter(([, value]) => value !== undefined && value !== null)
    .map(([key, value]) => ({ key, value, errors: errorsOf(wholeLook, { [key]: value }, place) }));
  const right = fields.filter(({ errors }) => errors.length === 0);
  return {
    look: Object.fromEntries(right.map(({ key, value }) => [key, value])),
    errors: fields.flatMap(({ errors }) => errors),
  };
};

/** Leaves out a resource that has a wrong field. */
export const validResource: Validator<SharedResource | undefined> = (where, declared, ids) => {
  const errors =
    declared === undefined ? [] : errorsOf(wholeResource, declared, { where, path: '', ids });
  return {
    look: errors.length === 0 ? (declared as SharedResource | undefined) : undefined,
    errors,
  };
};

/** Translates the short forms `icon`, `dots` and `log` into `fill` and `cells`. */
export function withPrimitives({ dots, log, ...look }: ProcessLook): ProcessLook {
  const cells = [look.cells ?? []].flat();
  if (log !== undefined) {
    const items = log.map(({ text, color, isCommitted }) => ({
      text,
      color,
      isSettled: isCommitted,
    }));
    cells.push({ kind: 'log', items });
  }
  if (dots !== undefined) {
    const items = Array.from({ length: dots.of }, (_, at) => ({ isSettled: at < dots.filled }));
    cells.push({ kind: 'votes', label: dots.says, items });
  }
  return { ...look, cells, fill: fillOf(look) };
}

/** The icon that sets a process apart from all others, if it has one. */
export function fillOf({ fill, icon }: ProcessLook): ProcessLook['fill'] {
  return fill ?? lookFills.find((one) => one === icon);
}

/** The `FL108` errors for the looks and sentences that are never used: those of no role, and sentences that are no functions. */
export const unusedDeclarations = memoize((model: Model): readonly FaultlineError[] => [
  ...unknownRoles(model),
  ...nonFunctions(model),
]);

function unknownRoles({ protocol, processes }: Model): readonly FaultlineError[] {
  const roles = new Set(processes.map(({ role }) => role));
  // A role may exist only for other parameters.
  const isUnknown = (key: string) => !roles.has(key) && chartsEver(protocol, key).next().done;
  return (['looks', 'sentences'] as const).flatMap((field) =>
    Object.keys(protocol[field])
      .filter(isUnknown)
      .map((key) => {
        const meant = processes.find(({ id }) => id === key)?.role ?? [...roles].join(', ');
        const problem = `"${field}" has the key "${key}", which is no role.`;
        return new FaultlineError('FL108', problem, `use ${meant}.`);
      }),
  );
}

function nonFunctions({ protocol }: Model): readonly FaultlineError[] {
  const fix = "write a function, such as ({ process }) => process + ' asks'.";
  return Object.entries(protocol.sentences).flatMap(([role, sentences]) =>
    Object.entries<unknown>(isRecord(sentences) ? sentences : {})
      .filter(([, sentence]) => sentence !== undefined && typeof sentence !== 'function')
      .map(
        ([name]) =>
          new FaultlineError('FL108', `The sentence for "${name}" of ${role} is no function.`, fix),
      ),
  );
}

function errorsOf(check: Check, value: unknown, place: Place): readonly FaultlineError[] {
  try {
    check(value, place);
    return [];
  } catch (error) {
    if (error instanceof FaultlineError) return [error];
    throw error;
  }
}

interface Place {
  readonly where: string;
  /** Such as `cells.items[0].owner`. */
  readonly path: string;
  readonly ids: readonly ProcessId[];
}

/** Throws `FL108` unless the value is right. */
type Check = (value: unknown, place: Place) => void;

function subjectOf({ where, path }: Place): string {
  return path === '' ? where : `${where} has a "${path}" that`;
}

function kind(example: string, isRight: (value: unknown) => boolean): Check {
  return (value, place) => requireKind(subjectOf(place), value, example, isRight(value));
}

function oneOf(names: readonly string[]): Check {
  const example = `one of ${names.map((name) => `'${name}'`).join(', ')}`;
  return kind(example, (value) => names.includes(value as string));
}

function listOf(check: Check): Check {
  return (value, place) => {
    kind('a list', Array.isArray)(value, place);
    for (const [index, item] of (value as readonly unknown[]).entries()) {
      check(item, { ...place, path: `${place.path}[${index}]` });
    }
  };
}

function recordOf(required: Record<string, Check>, optional: Record<string, Check> = {}): Check {
  const all = { ...required, ...optional };
  return (value, place) => {
    kind(`a record with keys from ${Object.keys(all).join(', ')}`, isRecord)(value, place);
    const record = value as Readonly<Record<string, unknown>>;
    requireKeys(subjectOf(place), record, all);
    for (const [key, check] of Object.entries(all)) {
      if (record[key] === undefined && !Object.hasOwn(required, key)) continue;
      check(record[key], { ...place, path: place.path === '' ? key : `${place.path}.${key}` });
    }
  };
}

function either(isFirst: (value: unknown) => boolean, first: Check, second: Check): Check {
  return (value, place) => (isFirst(value) ? first : second)(value, place);
}

const oneOrMore = (check: Check) => either(Array.isArray, listOf(check), check);
const text = kind('a text', (value) => typeof value === 'string');
const flag = kind('true or false', (value) => typeof value === 'boolean');
const amount = kind('a number, 0 or more', (value) => Number.isFinite(value) && Number(value) >= 0);
const count = kind(
  'a whole number, 0 or more',
  (value) => Number.isInteger(value) && Number(value) >= 0,
);
const id: Check = (value, place) => oneOf(place.ids)(value, place);
const color: Check = (value, place) =>
  kind(
    `a whole number, 0 or more, or the id of a process, such as '${place.ids[0]}'`,
    () => place.ids.includes(value as string) || (Number.isInteger(value) && Number(value) >= 0),
  )(value, place);
const icon = oneOf(lookIcons);
const cell = recordOf(
  {},
  { text, note: text, color, isSettled: flag, replaces: text, owner: id, watches: count },
);

const lines = oneOrMore(
  either(isRecord, recordOf({ text }, { by: id, note: text, color, icon, isLost: flag }), text),
);

const wholeResource = recordOf(
  { name: text, usedBy: listOf(id) },
  { shape: oneOf(lookShapes), icon, value: lines, harm: text },
);

const wholeLook = recordOf({}, {
  name: text,
  state: text,
  color,
  shape: oneOf(lookShapes),
  icon,
  fill: oneOf(lookFills),
  badge: either(isRecord, recordOf({ text, color }), text),
  bar: either(
    (value) => isRecord(value) && 'timer' in value,
    recordOf({ label: text, timer: text }, { color, isRing: flag }),
    recordOf({ label: text, left: amount, of: amount, unit: text }, { color, isRing: flag }),
  ),
  cells: oneOrMore(
    recordOf({ kind: oneOf(['log', 'queue', 'votes']), items: listOf(cell) }, { label: text }),
  ),
  value: lines,
  group: recordOf({ leader: count }),
  links: listOf(recordOf({ to: id }, { label: text, color, isDotted: flag, isArrow: flag })),
  loops: listOf(recordOf({ around: listOf(id), label: text }, { color, isDotted: flag })),
  refusal: text,
  harm: text,
  client: recordOf({ requests: listOf(text) }, { reply: text }),
  words: kind(
    'a record of texts',
    (value) => isRecord(value) && Object.values(value).every((word) => typeof word === 'string'),
  ),
  dots: recordOf({ filled: count, of: count, says: text }),
  log: listOf(recordOf({ text, color: count }, { isCommitted: flag })),
} satisfies Record<keyof ProcessLook, Check>);
