/** In-process Tidelog clusters with fault injection, for tests. */
export { readFlags } from './flags.ts';
export { freePorts } from './free-ports.ts';
export {
  findChromium,
  findKafka,
  findKafkaConnect,
  findKafkaStreams,
  findKcat,
  findLibrdkafka,
  findPrometheus,
} from './programs.ts';
export { createCluster, TestCluster, type BrokerAddress, type ClusterOptions } from './test-cluster.ts';
export type { LogLine } from './log-line.ts';
