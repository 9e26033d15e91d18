import { checkDigits } from '../files/check-digits.ts';
import type { Homework } from './read-homework.ts';

/** Writes homework as the text of a file, with a checksum that reveals later edits. */
export function homeworkToJson({ name, lessons }: Homework): string {
  const check = digitsOf({ name, lessons });
  const content = { format: 'faultline-homework', version: 1, name, lessons, check };
  return `${JSON.stringify(content, undefined, 2)}\n`;
}

/** The checksum of homework, as it is written in the file. */
export function digitsOf({ name, lessons }: Readonly<Record<string, unknown>>): string {
  return checkDigits(JSON.stringify([name, lessons]));
}
