import * as scripts from '../../base/embedded-scripts.ts';

/**
 * Writes the module that replaces `embedded-scripts.ts` in a bundle: the same exports, with their
 * texts included.
 */
export function embedScripts(): string {
  return Object.entries(scripts)
    .map(([name, script]) => `export const ${name} = () => ${JSON.stringify(script())};\n`)
    .join('');
}
