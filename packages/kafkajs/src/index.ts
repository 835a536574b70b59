/** The kafkajs API, implemented on `@tidelog/client`. The exported names follow kafkajs. */
import { brandErrorClasses } from '@tidelog/client';
import * as errorClasses from './errors.ts';

brandErrorClasses(errorClasses);

export { Kafka } from './kafka.ts';
export { CompressionCodecs } from './compression.ts';
export * from './errors.ts';
export * from './enums.ts';
export type { ITopicMetadata, PartitionMetadata } from './metadata.ts';
export type { LogEntry, logCreator, Logger, LoggerEntryContent } from './logger.ts';
export type {
  ConnectEvent,
  DisconnectEvent,
  InstrumentationEvent,
  RemoveInstrumentationEventListener,
} from './events.ts';
export type { RequestEvent, RequestQueueSizeEvent, RequestTimeoutEvent } from './network-events.ts';
export type { ValueOf, Without, XOR } from './type-helpers.ts';
export type { BrokersFunction, ISocketFactory, ISocketFactoryArgs, KafkaConfig, RetryOptions } from './settings.ts';
export type {
  AuthenticationProviderArgs,
  Authenticator,
  Mechanism,
  OauthbearerProviderResponse,
  SASLMechanism,
  SASLMechanismOptions,
  SASLMechanismOptionsMap,
  SASLOptions,
  SaslAuthenticateArgs,
  SaslAuthenticationRequest,
  SaslAuthenticationResponse,
} from './sasl.ts';
export { Partitioners } from './producer/partitioners.ts';
export type {
  DefaultPartitioner,
  ICustomPartitioner,
  LegacyPartitioner,
  PartitionerArgs,
} from './producer/partitioners.ts';
export type { Producer, ProducerConfig } from './producer/producer.ts';
export type { ProducerEvents } from './producer/producer-events.ts';
export type {
  IHeaders,
  Message,
  ProducerBatch,
  ProducerRecord,
  RecordMetadata,
  Sender,
  TopicMessages,
} from './producer/record.ts';
export type {
  Offsets,
  OffsetsByTopicPartition,
  PartitionOffset,
  TopicOffsets,
  Transaction,
} from './producer/transaction.ts';
export { AssignerProtocol } from './consumer/assigner-protocol.ts';
export type { Assignment, ISerializer, MemberAssignment, MemberMetadata } from './consumer/assigner-protocol.ts';
export { PartitionAssigners } from './consumer/assigners.ts';
export type {
  Assigner,
  GroupMember,
  GroupMemberAssignment,
  GroupState,
  PartitionAssigner,
} from './consumer/assigners.ts';
export type { Batch } from './consumer/batch.ts';
export type {
  ConsumerEachBatchPayload,
  ConsumerEachMessagePayload,
  EachBatchHandler,
  EachBatchPayload,
  EachMessageHandler,
  EachMessagePayload,
} from './consumer/batch-work.ts';
export type { ApiVersions, Broker, BrokerMetadata, ConsumerGroup } from './consumer/broker.ts';
export type { Cluster, CoordinatorMetadata } from './consumer/cluster.ts';
export type { Consumer } from './consumer/consumer.ts';
export type { ConsumerConfig } from './consumer/consumer-config.ts';
export type {
  ConsumerCommitOffsetsEvent,
  ConsumerCrashEvent,
  ConsumerEndBatchProcessEvent,
  ConsumerEvents,
  ConsumerFetchEvent,
  ConsumerFetchStartEvent,
  ConsumerGroupJoinEvent,
  ConsumerHeartbeatEvent,
  ConsumerRebalancingEvent,
  ConsumerReceivedUnsubcribedTopicsEvent,
  ConsumerStartBatchProcessEvent,
  IBatchProcessEvent,
  IMemberAssignment,
} from './consumer/consumer-events.ts';
export type { ConsumerRunConfig } from './consumer/consumer-config.ts';
export type { KafkaMessage, MessageSetEntry, RecordBatchEntry } from './consumer/kafka-message.ts';
export type { TopicPartition, TopicPartitionOffset, TopicPartitionOffsetAndMetadata } from './consumer/offsets.ts';
export type { TopicPartitions } from './consumer/paused-partitions.ts';
export type { ConsumerSubscribeTopic, ConsumerSubscribeTopics } from './consumer/subscriptions.ts';
export type { Admin, AdminConfig, AdminEvents } from './admin/admin.ts';
export type {
  Acl,
  AclEntry,
  AclFilter,
  AclResource,
  DeleteAclFilterResponses,
  DeleteAclResponse,
  DescribeAclResource,
  DescribeAclResponse,
  MatchingAcl,
} from './admin/acls.ts';
export type {
  AlteredConfigs,
  ConfigEntries,
  ConfigSynonyms,
  DescribeConfigResponse,
  IResourceConfig,
  ResourceConfigQuery,
} from './admin/configs.ts';
export type {
  ConsumerGroupState,
  DeleteGroupsResult,
  GroupDescription,
  GroupDescriptions,
  GroupOverview,
  MemberDescription,
} from './admin/groups.ts';
export type { FetchOffsetsPartition, GroupOffsets, SeekEntry } from './admin/offsets.ts';
export type {
  ListPartitionReassignmentsResponse,
  OngoingPartitionReassignment,
  OngoingTopicReassignment,
  PartitionReassignment,
} from './admin/reassignments.ts';
export type {
  CreatePartitionsRequest,
  CreateTopicsRequest,
  IResourceConfigEntry,
  ITopicConfig,
  ITopicPartitionConfig,
  ReplicaAssignment,
} from './admin/topics.ts';
