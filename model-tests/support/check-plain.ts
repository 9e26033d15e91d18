import { checkSync, type CheckOptions, type CheckResult, type Protocol } from '#faultline';

/** Checks with the plain search, whose counts and depth other tools can reproduce. */
export function checkPlain(protocol: Protocol, options: CheckOptions = {}): CheckResult {
  return checkSync(protocol, { search: 'breadth-first', ...options });
}
