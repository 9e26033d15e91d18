/** CI has just built the package. Elsewhere, `dist` may be outdated or missing. */
export const isDistCurrent = process.env.CI !== undefined;

/** The arguments of Node for a TypeScript program that imports the package. The sources cost each start a CPU second more. */
export const typeScriptArguments: readonly string[] = [
  ...(isDistCurrent ? [] : ['--conditions=source']),
  '--import',
  'tsx',
];
