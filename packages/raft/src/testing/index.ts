/** The Raft invariants that the simulator checks on whole nodes. */
export { voterChangeSafety } from './invariants.ts';
