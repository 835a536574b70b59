/** The deterministic simulator: runs production nodes in virtual time, injects faults and checks invariants. */
export { runSeed, type RunOptions, type RunResult } from './run-seed.ts';
export type { Mutation } from './mutations/mutating.ts';
export { mutations } from './mutations/mutations.ts';
export { Violation } from './violation.ts';
export { clusterOnHosts, costsOf, type Costs } from './efficiency/cluster-costs.ts';
export { LinkedCluster } from './efficiency/linked-cluster.ts';
