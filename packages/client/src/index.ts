/** The published API, and the internals for this workspace's packages, which bundle their own copy of the client. */
export * from './public.ts';
export { brandErrorClasses, Chunks, realTime } from '@tidelog/base';
export {
  AlterConfigs,
  AlterPartitionReassignments,
  compressAsync,
  ConsumerProtocolAssignment,
  ConsumerProtocolSubscription,
  CreateAcls,
  CreatePartitions,
  decompressAsync,
  DeleteAcls,
  DeleteGroups,
  DeleteRecords,
  DescribeAcls,
  DescribeConfigs,
  DescribeGroups,
  ErrorCode,
  errorName,
  isRetriable,
  ListGroups,
  ListOffsets,
  ListPartitionReassignments,
  OffsetCommit,
  OffsetFetch,
} from '@tidelog/protocol';
export { parseBrokers } from './bootstrap.ts';
export { brokerError, hasCode, isRetriableError, throwIfError } from './kafka-error.ts';
export { untilAborted, within } from './cluster/retry-deadline.ts';
export { untilStalled } from './cluster/close-timeout.ts';
export { anyRecordSize, codecForCopies } from './producer/tool-options.ts';
export { readJobTemplate, readScheduleTemplates } from './queue/job-templates.ts';
export { aclName } from './admin/acls.ts';
export { configSources } from './admin/configs.ts';
export {
  flattenPartitions,
  nestPartitions,
  partitionsByTopic,
  topicPartitions,
  type PartitionValue,
} from './admin/partitions.ts';
export {
  Cluster,
  type RequestOptions,
  type ClusterOptions,
  type RequestOnceOptions,
  type TopicMetadataOptions,
} from './cluster/cluster.ts';
export type { Coordinator } from './cluster/coordinators.ts';
export { routeTo, type RequestTarget } from './cluster/target.ts';
export type { RawAssignor, RawSubscription } from './consumer/core/assignors/assignor.ts';
export { partitionName } from '@tidelog/base';
