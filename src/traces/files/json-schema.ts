// This function isn't in trace-schema.ts, because the lab loads that file, and it would add 5 kB.

/**
 * The JSON Schema of trace files (draft 2020-12), for editors and other programs.
 *
 * The format can gain fields without a new version, so the schema allows unknown ones.
 */
export async function traceJsonSchema(): Promise<Readonly<Record<string, unknown>>> {
  const { toJSONSchema } = await import('zod/mini');
  const { traceFileSchema } = await import('./trace-schema.ts');
  return { ...toJSONSchema(traceFileSchema, { io: 'input' }) };
}
