/**
 * How much a scenario does: little in the gate, which says of a commit the same thing every time and soon, and much
 * with `npm run conformance -- --all`.
 */
export const isAll = process.env['TIDELOG_CONFORMANCE'] === 'all';

export function scaled<T>(gate: T, all: T): T {
  return isAll ? all : gate;
}
