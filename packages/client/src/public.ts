/** The published API of the client for Tidelog and Apache Kafka. */
export { Kafka, type KafkaOptions } from './kafka.ts';
export type { CallOptions } from './call-options.ts';
export type { CustomSaslMechanism, SaslPasswordOptions, SaslOptions, OAuthToken, SaslOAuthOptions } from './sasl.ts';
export type { Codec } from '@tidelog/protocol';
export { murmur2 } from './producer/core/murmur2.ts';
export type { BrokersLookup } from './bootstrap.ts';
export { KafkaError, type ClientErrorCode, type KafkaErrorCode } from './kafka-error.ts';
export { Producer } from './producer/producer.ts';
export type { Transaction } from './producer/transaction.ts';
export type { ConsumerGroupMetadata, OffsetToCommit } from './producer/transaction-manager.ts';
export type {
  Partitioner,
  PartitionerInput,
  ProducerOptions,
  SendOptions,
  TransactionOptions,
} from './producer/options.ts';
export type { RecordMetadata, PlainRecord, TypedRecord } from './producer/record.ts';
export { MessageHeaders, type HeadersInput, type HeaderValue } from './message-headers.ts';
export { Admin } from './admin/admin.ts';
export type { Acl, AclFilter, NewAcl } from './admin/acls.ts';
export type { ClusterDescription, DescribeClusterOptions } from './admin/cluster-description.ts';
export type {
  AlterConfigOp,
  AlterConfigsOptions,
  ConfigEntry,
  ConfigResource,
  ConfigSource,
  ConfigUpdate,
  DescribeConfigsOptions,
  ResourceConfig,
} from './admin/configs.ts';
export type { ElectionType, ElectLeadersOptions } from './admin/elections.ts';
export type { Feature, UpdateFeaturesOptions } from './admin/features.ts';
export type { ListGroupOffsetsOptions, NewOffset, NewOffsets, OffsetAndMetadata } from './admin/group-offsets.ts';
export type {
  ClassicGroupDescription,
  ConsumerGroupDescription,
  GroupListing,
  ListGroupsOptions,
  MemberDescription,
  RemoveMembersOptions,
} from './admin/groups.ts';
export { ItemsFailedError, settle, type AdminOptions, type Settled } from './admin/items.ts';
export type { DescribeLogDirsOptions, LogDirDescription, ReplicaInfo, ReplicaLogDir } from './admin/log-dirs.ts';
export type { ListOffsetsOptions, OffsetSpec, OffsetSpecs } from './admin/offsets.ts';
export type { ByPartition, PartitionsByTopic } from './admin/partitions.ts';
export type { NewRaftVoter, QuorumInfo, QuorumMember, RaftVoter } from './admin/quorum.ts';
export type { EntityQuotas, QuotaChange, QuotaEntity, QuotaFilter, QuotaKey } from './admin/quotas.ts';
export type {
  AlterPartitionReassignmentsOptions,
  ListPartitionReassignmentsOptions,
  NewPartitionReassignments,
  PartitionReassignment,
} from './admin/reassignments.ts';
export type { ShareGroupDescription, ShareMemberDescription, SharePartitionOffset } from './admin/share-groups.ts';
export type { DelegationToken, DescribeTokensOptions, NewDelegationToken, TokenPeriodOptions } from './admin/tokens.ts';
export type {
  ConfigValue,
  CreatedTopic,
  CreatePartitionsOptions,
  CreateTopicsOptions,
  ListTopicsOptions,
  NewPartitions,
  NewTopic,
  TopicDescription,
} from './admin/topics.ts';
export type {
  AbortTransactionSpec,
  DescribeProducersOptions,
  ListTransactionsOptions,
  ProducerState,
  TransactionDescription,
  TransactionListing,
} from './admin/transactions.ts';
export type { NewScramCredential, ScramUser } from './admin/users.ts';
export type { Broker, Partition, Topic } from './cluster/core/cluster-image.ts';
export type { RequestListener, RequestEvent } from './cluster/request-event.ts';
export type { Prometheus } from './telemetry/metrics.ts';
export type { OpenTelemetry } from './telemetry/open-telemetry.ts';
export { Consumer, type PartitionLag } from './consumer/consumer.ts';
export type { BatchOptions } from './consumer/handlers/batch-collector.ts';
export type { FailureOptions } from './consumer/handlers/failure-policy.ts';
export type { HandlerContext } from './consumer/handlers/handler-calls.ts';
export type { MessageStream, StreamMessage } from './consumer/message-stream.ts';
export type { Health } from './problem-list.ts';
export type { BatchHandler, ConsumerBatch, BatchRunOptions } from './consumer/handlers/batch-run.ts';
export type { MessageBatch } from './consumer/message-batch.ts';
export type { ConsumerOptions, MessageOf, StartPosition, TopicSelector } from './consumer/options.ts';
export type { FailedMessage } from './consumer/handlers/dead-letters.ts';
export type { MessageHandler, RunOptions } from './consumer/handlers/handler-run.ts';
export type { Message, InvalidMessageHandler } from './consumer/message.ts';
export type { State } from './consumer/transform/state.ts';
export type { StatefulHandler, StatefulOptions } from './consumer/transform/transform.ts';
export type { Assignment } from './consumer/core/assignment.ts';
export type { Assignor, MemberSubscription } from './consumer/core/assignors/assignor.ts';
export { range } from './consumer/core/assignors/range.ts';
export { roundRobin } from './consumer/core/assignors/round-robin.ts';
export { cooperativeSticky, sticky } from './consumer/core/assignors/sticky.ts';
export { Table, type ReadonlyTable } from './table/table.ts';
export type { TableChange, TableHealth, TableOptions, TablePosition } from './table/options.ts';
export { ShareConsumer } from './share/share-consumer.ts';
export type { ShareMessage } from './share/share-message.ts';
export type { ShareConsumerOptions, ShareMessageOf, ShareRunOptions, ShareTopic } from './share/options.ts';
export { Queue } from './queue/queue.ts';
export { Worker } from './queue/worker.ts';
export type {
  AddBulkOptions,
  AddOptions,
  Job,
  JobHandler,
  JobOptions,
  JobRetention,
  JobState,
  ListJobsOptions,
  ListSchedulesOptions,
  NewJob,
  PurgeOptions,
  QueueLimitChanges,
  QueueLimits,
  QueueOptions,
  RedriveOptions,
  ScheduleOptions,
  WorkerOptions,
} from './queue/options.ts';
export type { AddedJob, JobPage, JobSchedule, QueueDescription, SchedulePage, StoredJob } from './queue/results.ts';
export type { Delay } from './queue/core/due-time.ts';
export type { ExponentialBackoff, JobBackoff } from './queue/core/retry-policy.ts';
export { RetryLater, UnrecoverableError } from './queue/core/job-errors.ts';
export { bytes, double, int32, int64, json, nullable, string, type Serde, type SerdeContext } from './serde/serde.ts';
export {
  confluentRegistry,
  kafkajsRegistry,
  type ConfluentSerdes,
  type KafkajsRegistry,
} from './serde/schema-registry.ts';
export { InvalidRecordError } from './serde/invalid-record.ts';
export type { StandardSchema } from './serde/standard-schema.ts';
export { topic, type TopicSerdes, type TypedTopic } from './serde/topic.ts';
export type { TopicPartition } from '@tidelog/base';
