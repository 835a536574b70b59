/** In-process Tidelog clusters with fault injection, for tests. */
export { freePorts } from './free-ports.ts';
export { createCluster, TestCluster, type BrokerAddress, type ClusterOptions } from './test-cluster.ts';
export type { LogLine } from './log-line.ts';
