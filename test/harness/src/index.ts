/** Infrastructure shared by tests and benchmarks. Product code must not import this package. */
export { readFlags } from './flags.ts';
export { formerProducers, hourlyBatches, repeatedKeys, writeBatches } from './history.ts';
export { clusterId, NodeProcess } from './node-process.ts';
export { ObjectStore, type ObjectStoreName } from './object-store.ts';
export { ProcessCluster, type ProcessClusterOptions } from './process-cluster.ts';
export {
  apacheKafka,
  repositoryRoot,
  tidelogBundle,
  tidelogCheckout,
  tidelogCommand,
  tidelogInstalled,
  tidelogSource,
  type Runtime,
} from './runtimes.ts';
export {
  findTool,
  isDownloadPending,
  kafkaVersion,
  missingPrograms,
  toolNames,
  toolPath,
  type ToolName,
} from './third-party-tools.ts';
export { connectTo, createTopics, firstAcknowledgedRecord, logEndOffset, WireClient } from './wire-client.ts';
