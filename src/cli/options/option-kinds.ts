import { availableParallelism } from 'node:os';
import { durationMsOf } from '../../check/durations.ts';
import type { Budget } from '../../protocol/faults.ts';
import type { OptionDeclaration } from './declaration.ts';
import { asNumber, refuse, type WrittenValue } from './options.ts';
import { budgetsFrom, type Budgets, type SourceBudget } from '../../protocol/budgets.ts';

/** An option without a value. `--no-` before its name turns it off. */
export function switchOption(
  says: string,
  prefix?: OptionDeclaration['prefix'],
): OptionDeclaration<boolean> {
  return {
    says,
    ...(prefix && { prefix }),
    read: (written, name) =>
      typeof written === 'boolean' ? written : refuse(name, written, 'write it without a value.'),
  };
}

/** An option with any text, such as a name. `value` stands for it in the help. */
export function textOption(value: string, says: string): OptionDeclaration<string> {
  return { value, says, read: requireText };
}

/**
 * An option with the path of a file or folder. A path that looks like a number, such as `007` or
 * `1.10`, stays as written.
 */
export function pathOption(value: string, says: string): OptionDeclaration<string> {
  return {
    value,
    says,
    read: (written, name) => (typeof written === 'string' ? written : requireText(written, name)),
  };
}

/**
 * Returns the text after an option. A number has its usual spelling: `--size 03` is the size `3`.
 *
 * @throws FaultlineError `FL601` unless the option has exactly one value.
 */
export function requireText(written: WrittenValue, name: string): string {
  if (typeof written !== 'string') return refuse(name, written, 'give one value after it.');
  return String(asNumber(written));
}

/** An option with comma-separated names. */
export function namesOption(says: string): OptionDeclaration<readonly string[]> {
  return {
    value: '<names>',
    says,
    read: (written, name) => {
      const text = requireText(written, name);
      const names = text.split(',').map((word) => word.trim());
      return names.includes('')
        ? refuse(name, text, 'give names with commas between them.')
        : names;
    },
  };
}

/** An option with one of some words. */
export function choiceOption<const Choice extends string>(
  value: string,
  choices: readonly Choice[],
  says: string,
): OptionDeclaration<Choice> {
  return {
    value,
    says,
    read: (written, name) => {
      const text = requireText(written, name);
      const choice = choices.find((word) => word === text);
      return choice ?? refuse(name, text, `give one of ${choices.join(', ')}.`);
    },
  };
}

/** An option with a whole number, `min` or more. */
export function countOption(says: string, min = 1): OptionDeclaration<number> {
  return {
    value: '<n>',
    says,
    read: (written, name) => readCount(written, name, min, `give a whole number, ${min} or more.`),
  };
}

/** An option with a whole number, 0 or more. */
export function wholeOption(value: string, says: string): OptionDeclaration<number> {
  return { ...countOption(says, 0), value };
}

/** An option with the maximum number of faults: a whole number, 0 or more, or `unbounded`. */
export function budgetOption(says: string): OptionDeclaration<Budget['max']> {
  const fix = 'give a whole number, 0 or more, or "unbounded".';
  return {
    value: '<n>',
    says,
    read: (written, name) => (written === 'unbounded' ? written : readCount(written, name, 0, fix)),
  };
}

/**
 * An option that limits how often a role takes a stimulus or timer, such as `writer.begin=3`. It
 * can be repeated.
 */
export function workBudgetsOption(says: string): OptionDeclaration<Budgets> {
  const fix = 'give a role, a stimulus or a timer, and a whole number, as in writer.begin=3.';
  const readOne = (written: WrittenValue, option: string): SourceBudget => {
    const [, role, name, max] = /^([^.]+)\.(.+)=(\d+)$/.exec(String(written)) ?? [];
    if (role === undefined || name === undefined) return refuse(option, written, fix);
    return { role, name, max: Number(max) };
  };
  return {
    value: '<role.source=n>',
    says,
    read: (written, name) => budgetsFrom([written].flat().map((one) => readOne(one, name))),
  };
}

function readCount(written: WrittenValue, name: string, min: number, fix: string): number {
  const value = asNumber(withoutSeparators(written));
  const isCount = typeof value === 'number' && Number.isSafeInteger(value) && value >= min;
  return isCount ? value : refuse(name, value, fix);
}

/** Digits may be grouped as in JavaScript: `1_000_000`. */
function withoutSeparators(written: WrittenValue): WrittenValue {
  return typeof written === 'string' ? written.replace(/(?<=\d)_(?=\d)/g, '') : written;
}

/** An option with a number of threads, or `auto` for one per core. */
export function threadsOption(says: string): OptionDeclaration<number> {
  const fix = 'give a whole number, 1 or more, or "auto".';
  return {
    value: '<n>',
    says,
    read: (written, name) =>
      written === 'auto' ? availableParallelism() : readCount(written, name, 1, fix),
  };
}

const mebibytesOf: Readonly<Record<string, number>> = { m: 1, g: 2 ** 10, t: 2 ** 20 };

/**
 * An option with an amount of memory, such as `500MB` or `6GB`. A number without a unit is read as
 * MiB, and the parsed value is in MiB too.
 */
export function memorySizeOption(says: string): OptionDeclaration<number> {
  const fix = 'give a size such as 500MB or 6GB, or a whole number of MiB.';
  const read = (written: WrittenValue, name: string) => {
    const text = String(withoutSeparators(written));
    const [, amount, unit = ''] = /^(\d+(?:\.\d+)?) ?([mgt])(?:i?b)?$/i.exec(text) ?? [];
    const size = Math.floor(Number(amount) * (mebibytesOf[unit.toLowerCase()] ?? NaN));
    return size >= 1 ? size : readCount(written, name, 1, fix);
  };
  return { value: '<size>', says, read };
}

/**
 * An option with a duration, such as `30s` or `5m`. Its value is in milliseconds, and a bare number
 * is in seconds.
 */
export function durationOption(says: string): OptionDeclaration<number> {
  const read = (written: WrittenValue, name: string) => {
    const ms =
      typeof written === 'string' && (durationMsOf(written) ?? durationMsOf(`${written}s`));
    if (typeof ms === 'number' && ms > 0) return ms;
    return refuse(name, asNumber(written), 'give a time such as 500ms, 30s, 5m or 2h.');
  };
  return { value: '<time>', says, read };
}

/** An option with any number, 0 or more. */
export function weightOption(value: string, says: string): OptionDeclaration<number> {
  return {
    value,
    says,
    read: (written, name) => {
      const weight = asNumber(written);
      const isWeight = typeof weight === 'number' && weight >= 0;
      return isWeight ? weight : refuse(name, weight, 'give a number, 0 or more.');
    },
  };
}
