import type { Protocol } from '#faultline';

/**
 * The rules of its source that a `model.ts` changes or leaves out, for the spec that builds on it.
 *
 * @param followed - Parts of the texts of those rules that an extension follows. `false` stands for
 *   none.
 */
export function differencesIn(
  model: Protocol,
  given: Parameters<Protocol['rolesFor']>[0],
  followed: readonly (string | false)[] = [],
): readonly string[] {
  const { differs = [] } = model.limitsFor?.(given) ?? {};
  return differs.filter((rule) => !followed.some((part) => part !== false && rule.includes(part)));
}
