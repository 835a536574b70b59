/** Test helpers for other packages. */
export { commitOffset } from './classic-members.ts';
export { GroupHarness } from './group-harness.ts';
