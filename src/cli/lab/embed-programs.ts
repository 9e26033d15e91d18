import * as programs from '../../programs.ts';

/** Writes the module that replaces `programs.ts` in a bundle: the same exports, with their texts included. */
export function embedPrograms(): string {
  return Object.entries(programs)
    .map(([name, program]) => `export const ${name} = () => ${JSON.stringify(program())};\n`)
    .join('');
}
