/** Test helpers for other packages. */
export { encodeGroupRecord } from '../group/core/group-record-codec.ts';
export { commitOffset } from './classic-members.ts';
export { GroupHarness } from './group-harness.ts';
