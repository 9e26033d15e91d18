export * from './exports/api.ts';
/** @internal */
export * from './exports/internal.ts';
