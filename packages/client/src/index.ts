/** The client for Tidelog and Apache Kafka. What is not exported here is not for applications. */
export { Kafka, type KafkaOptions } from './kafka.ts';
export type { CustomSaslMechanism, SaslPasswordOptions, SaslOptions, OAuthToken, SaslOAuthOptions } from './sasl.ts';
export { Chunks } from '@tidelog/core';
/** What `cluster.ask` takes, and what stands in the answers. */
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
  type Codec,
} from '@tidelog/protocol';
export { murmur2 } from './producer/core/murmur2.ts';
export { parseBrokers } from './bootstrap.ts';
export { throwIfError, KafkaError, brokerError, type ClientErrorCode, type KafkaErrorCode } from './kafka-error.ts';
export { Producer, type SendOptions } from './producer/producer.ts';
export type { Transaction } from './producer/transaction.ts';
export type { ConsumerGroupMetadata, OffsetToCommit } from './producer/transactional-id.ts';
export type { Partitioner, PartitionerInput, ProducerOptions } from './producer/options.ts';
export type { RecordMetadata, HeadersInput, PlainRecord, TypedRecord } from './producer/record.ts';
export type { Admin, ClusterDescription } from './admin/admin.ts';
export type { Acl, AclFilter, NewAcl } from './admin/acls.ts';
export { ItemsFailedError, type AdminOptions } from './admin/items.ts';
export type { ConfigValue, CreatedTopic, CreateTopicsOptions, ListTopicsOptions, NewTopic } from './admin/topics.ts';
export type { BrokersOptions } from './admin/brokers.ts';
export type { ConfigEntry, ConfigResource } from './admin/configs.ts';
export type { ElectionOptions, ElectionType } from './admin/elections.ts';
export type { Feature, UpdateFeaturesOptions } from './admin/features.ts';
export type { Group, GroupMember, ListedGroup, ListGroupsOptions, RemoveMembersOptions } from './admin/groups.ts';
export type { LogDirectory, ReplicaLog } from './admin/log-dirs.ts';
export type { PartitionsByTopic } from './admin/partitions.ts';
export type { MetadataQuorum, NewRaftVoter, QuorumMember, RaftVoter } from './admin/quorum.ts';
export type { EntityQuotas, QuotaChange, QuotaEntity, QuotaFilter, QuotaKey } from './admin/quotas.ts';
export type { NewReplicas, Reassignment, ReassignmentOptions } from './admin/reassignments.ts';
export type { DelegationToken, DescribeTokensOptions, NewDelegationToken, TokenPeriodOptions } from './admin/tokens.ts';
export type {
  ActiveProducer,
  DescribeProducersOptions,
  HangingTransaction,
  ListedTransaction,
  ListTransactionsOptions,
  TransactionDescription,
} from './admin/transactions.ts';
export type { NewPassword, ScramUser } from './admin/users.ts';
export type { OffsetAt, PartitionOffsets } from './admin/offsets.ts';
export type { Broker, Partition, Topic } from './cluster/core/cluster-image.ts';
export {
  Cluster,
  type RequestOptions,
  type ClusterOptions,
  type RequestOnceOptions,
  type TopicMetadataOptions,
} from './cluster/cluster.ts';
export type { RequestListener, RequestEvent } from './cluster/request-event.ts';
export type { Prometheus } from './telemetry/metrics.ts';
export type { ProcessEvent, ProduceEvent } from './telemetry/tracing.ts';
export type { Coordinator } from './cluster/coordinators.ts';
export { routeTo, type RequestTarget } from './cluster/target.ts';
export { Consumer, type BatchOptions, type PartitionLag } from './consumer/consumer.ts';
export type { ConsumerHealth } from './consumer/health.ts';
export type { BatchHandler, ConsumerBatch, BatchRunOptions } from './consumer/batch-run.ts';
export type { MessageBatch } from './consumer/message-batch.ts';
export type { ConsumerOptions, MessageOf, StartPosition, TopicSelector } from './consumer/options.ts';
export type { FailedMessage } from './consumer/dead-letters.ts';
export type { MessageHandler, RunOptions } from './consumer/handler-run.ts';
export type { Message, InvalidMessageHandler } from './consumer/message.ts';
export type { Assignment } from './consumer/core/assignment.ts';
export type { Assignor, RawAssignor, MemberSubscription, RawSubscription } from './consumer/core/assignors/assignor.ts';
export { range } from './consumer/core/assignors/range.ts';
export { roundRobin } from './consumer/core/assignors/round-robin.ts';
export { cooperativeSticky, sticky } from './consumer/core/assignors/sticky.ts';
export { bytes, double, int32, int64, json, nullable, string, type Serde, type SerdeContext } from './serde/serde.ts';
export {
  confluentRegistry,
  kafkajsRegistry,
  type ConfluentSerdes,
  type KafkajsRegistry,
} from './serde/schema-registry.ts';
export { topic, type TopicSerdes, type TypedTopic } from './serde/topic.ts';
export type { TopicPartition } from '@tidelog/core';
