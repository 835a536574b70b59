/**
 * Selects the size of a test: small by default, so that CI is fast and deterministic, and large with `npm run
 * conformance -- --all`.
 */
export const isAll = process.env['TIDELOG_CONFORMANCE'] === 'all';

export function scaled<T>(gate: T, all: T): T {
  return isAll ? all : gate;
}
