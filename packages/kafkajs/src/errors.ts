/**
 * kafkajs's error classes, with the properties that applications inspect: `name`, `retriable` and `cause`, and for
 * broker errors `type` and `code`.
 */
import { inspect } from 'node:util';
import type { PartitionMetadata } from './metadata.ts';

/** Options for the {@link KafkaJSError} constructor. */
export interface KafkaJSErrorMetadata {
  /** True if the operation may succeed when retried. */
  readonly retriable?: boolean;
  /** The underlying error. */
  readonly cause?: unknown;
  /** Accepted for compatibility with kafkajs and ignored. */
  readonly topic?: string;
  /** Accepted for compatibility with kafkajs and ignored. */
  readonly partitionId?: number;
  /** Accepted for compatibility with kafkajs and ignored. */
  readonly metadata?: PartitionMetadata;
}

type Reason = Error | string;

/** The base class of kafkajs errors. A handler can throw one with `retriable: false` to skip retries. */
export class KafkaJSError extends Error {
  override readonly name: string = 'KafkaJSError';
  /** True if the operation may succeed when retried. */
  readonly retriable: boolean;
  /** Declared for compatibility with kafkajs and never set. */
  readonly helpUrl?: string;
  /** The underlying error. */
  declare readonly cause?: Error;

  constructor(reason: Reason = '', { retriable = true, cause }: KafkaJSErrorMetadata = {}) {
    super(textOf(reason), cause === undefined ? undefined : { cause });
    this.retriable = retriable;
  }
}

/** An error that a retry cannot fix. For a broker error, `cause` is the {@link KafkaJSProtocolError}. */
export class KafkaJSNonRetriableError extends KafkaJSError {
  override readonly name: string = 'KafkaJSNonRetriableError';

  constructor(reason: Reason = '', { cause }: KafkaJSErrorMetadata = {}) {
    super(reason, { retriable: false, cause });
  }
}

/** An error code returned by a broker. */
export class KafkaJSProtocolError extends KafkaJSError {
  override readonly name: string = 'KafkaJSProtocolError';
  /** Kafka's numeric error code. */
  readonly code: number;
  /** The error's name as kafkajs spells it, such as `NOT_LEADER_FOR_PARTITION`. */
  readonly type: string;

  constructor(reason: Reason | ProtocolReason, metadata: KafkaJSErrorMetadata = {}) {
    const { code = -1, type = 'UNKNOWN', retriable } = reason as Partial<ProtocolReason>;
    super(reason as Reason, { retriable: retriable ?? true, ...metadata });
    this.code = code;
    this.type = type;
  }
}

/** Describes a broker error for the {@link KafkaJSProtocolError} constructor. */
export interface ProtocolReason {
  /** The error's name as kafkajs spells it, such as `NOT_LEADER_FOR_PARTITION`. */
  readonly type: string;
  /** Kafka's numeric error code. */
  readonly code: number;
  /** The error message. */
  readonly message: string;
  /** True if the operation may succeed when retried. */
  readonly retriable?: boolean;
}

/** A fetch offset was out of range. Never thrown here, because the consumer resets the offset itself. */
export class KafkaJSOffsetOutOfRange extends KafkaJSProtocolError {
  override readonly name: string = 'KafkaJSOffsetOutOfRange';
  /** The affected topic. */
  readonly topic: string;
  /** The affected partition. */
  readonly partition: number;

  constructor(reason: Reason, { topic = '', partition = -1 }: Partial<KafkaJSOffsetOutOfRangeMetadata> = {}) {
    super(reason);
    this.topic = topic;
    this.partition = partition;
  }
}

/** Details for {@link KafkaJSOffsetOutOfRange}. */
export interface KafkaJSOffsetOutOfRangeMetadata {
  /** The affected topic. */
  topic: string;
  /** The affected partition. */
  partition: number;
}

/** The coordinator required a member ID to join. Never thrown here, because the consumer rejoins itself. */
export class KafkaJSMemberIdRequired extends KafkaJSProtocolError {
  override readonly name: string = 'KafkaJSMemberIdRequired';
  /** The member ID that the coordinator assigned. */
  readonly memberId: string;

  constructor(reason: Reason, { memberId }: { readonly memberId: string }) {
    super(reason);
    this.memberId = memberId;
  }
}

/** The broker rejected the creation of one topic. */
export class KafkaJSCreateTopicError extends KafkaJSProtocolError {
  override readonly name: string = 'KafkaJSCreateTopicError';
  /** The affected topic. */
  readonly topic: string;

  constructor(reason: Reason | ProtocolReason, topic: string) {
    super(reason);
    this.topic = topic;
  }
}

/** The broker rejected the reassignment of one partition. */
export class KafkaJSAlterPartitionReassignmentsError extends KafkaJSProtocolError {
  override readonly name: string = 'KafkaJSAlterPartitionReassignmentsError';
  /** The affected topic. */
  readonly topic?: string;
  /** The affected partition. */
  readonly partition?: number;

  constructor(reason: Reason | ProtocolReason, topic?: string, partition?: number) {
    super(reason);
    if (topic !== undefined) this.topic = topic;
    if (partition !== undefined) this.partition = partition;
  }
}

/** Details for {@link KafkaJSNumberOfRetriesExceeded}. */
export interface KafkaJSNumberOfRetriesExceededMetadata {
  /**
   * The number of times that the handler was retried. It is 0 if a request failed, because request retries are limited
   * by time and are not counted.
   */
  retryCount: number;
  /** The backoff that the next handler retry would have used, in milliseconds. */
  retryTime: number;
}

/** A retriable failure persisted through all retries. `cause` is the last failure. */
export class KafkaJSNumberOfRetriesExceeded extends KafkaJSNonRetriableError {
  override readonly name: string = 'KafkaJSNumberOfRetriesExceeded';
  /** The stack trace of the last failure. */
  declare readonly stack: string;
  /**
   * The number of times that the handler was retried. It is 0 if a request failed, because request retries are limited
   * by time and are not counted.
   */
  readonly retryCount: number;
  /** The backoff that the next handler retry would have used, in milliseconds. */
  readonly retryTime: number;

  constructor(reason: Reason, { retryCount = 0, retryTime = 0 }: Partial<KafkaJSNumberOfRetriesExceededMetadata> = {}) {
    super(reason, { cause: reason });
    if (typeof reason !== 'string') this.stack = `${this.name}\n  Caused by: ${reason.stack}`;
    this.retryCount = retryCount;
    this.retryTime = retryTime;
  }
}

/** Details for {@link KafkaJSConnectionError}. */
export interface KafkaJSConnectionErrorMetadata {
  /** The broker's address as `host:port`, if known. */
  broker?: string;
  /** The system error code, such as `ECONNREFUSED`. */
  code?: string;
}

/** A connection to a broker could not be established or was lost. */
export class KafkaJSConnectionError extends KafkaJSError {
  override readonly name: string = 'KafkaJSConnectionError';
  /** The broker's address as `host:port`, if known. */
  readonly broker: string;
  /** The system error code, such as `ECONNREFUSED`. */
  readonly code?: string;

  constructor(reason: Reason, { broker = '', code }: KafkaJSConnectionErrorMetadata = {}) {
    super(reason);
    this.broker = broker;
    if (code !== undefined) this.code = code;
  }
}

/** The broker closed the connection. Never thrown here; see {@link KafkaJSConnectionError}. */
export class KafkaJSConnectionClosedError extends KafkaJSConnectionError {
  override readonly name: string = 'KafkaJSConnectionClosedError';
  /** The broker's host. */
  readonly host: string;
  /** The broker's port. */
  readonly port: number;

  constructor(reason: Reason, { host = '', port = 0 }: { readonly host?: string; readonly port?: number } = {}) {
    super(reason, { broker: `${host}:${port}` });
    this.host = host;
    this.port = port;
  }
}

/** Details for {@link KafkaJSRequestTimeoutError}. */
export interface KafkaJSRequestTimeoutErrorMetadata {
  /** The broker's address as `host:port`, if known. */
  broker: string;
  /** Accepted for compatibility with kafkajs and ignored. */
  clientId: string;
  /** The request's correlation ID. */
  correlationId: number;
  /** When the request was created, in milliseconds since the Unix epoch. */
  createdAt: number;
  /** When the request was sent, in milliseconds since the Unix epoch. */
  sentAt: number;
  /** How long the request was queued before it was sent, in milliseconds. */
  pendingDuration: number;
}

/**
 * A request timed out. When this package throws it, only the message has details; the other fields are placeholders.
 */
export class KafkaJSRequestTimeoutError extends KafkaJSError {
  override readonly name: string = 'KafkaJSRequestTimeoutError';
  /** The broker's address as `host:port`, if known. */
  readonly broker: string;
  /** The request's correlation ID. */
  readonly correlationId: number;
  /** When the request was created, in milliseconds since the Unix epoch. */
  readonly createdAt: number;
  /** When the request was sent, in milliseconds since the Unix epoch. */
  readonly sentAt: number;
  /** How long the request was queued before it was sent, in milliseconds. */
  readonly pendingDuration: number;

  constructor(reason: Reason, metadata: Partial<KafkaJSRequestTimeoutErrorMetadata> = {}) {
    super(reason);
    this.broker = metadata.broker ?? '';
    this.correlationId = metadata.correlationId ?? -1;
    this.createdAt = metadata.createdAt ?? 0;
    this.sentAt = metadata.sentAt ?? 0;
    this.pendingDuration = metadata.pendingDuration ?? 0;
  }
}

/** Cluster metadata was not loaded. Never thrown here. */
export class KafkaJSMetadataNotLoaded extends KafkaJSError {
  override readonly name: string = 'KafkaJSMetadataNotLoaded';
}

/** Details for {@link KafkaJSTopicMetadataNotLoaded}. */
export interface KafkaJSTopicMetadataNotLoadedMetadata {
  /** The affected topic. */
  topic: string;
}

/** A topic's metadata was not loaded. Never thrown here. */
export class KafkaJSTopicMetadataNotLoaded extends KafkaJSMetadataNotLoaded {
  override readonly name: string = 'KafkaJSTopicMetadataNotLoaded';
  /** The affected topic. */
  readonly topic: string;

  constructor(reason: Reason, { topic = '' }: Partial<KafkaJSTopicMetadataNotLoadedMetadata> = {}) {
    super(reason);
    this.topic = topic;
  }
}

/** Details for {@link KafkaJSStaleTopicMetadataAssignment}. */
export interface KafkaJSStaleTopicMetadataAssignmentMetadata {
  /** The affected topic. */
  topic: string;
  /** The assigned partitions that are missing from the metadata. */
  unknownPartitions: PartitionMetadata[];
}

/** An assignment contained partitions that are missing from the metadata. Never thrown here. */
export class KafkaJSStaleTopicMetadataAssignment extends KafkaJSError {
  override readonly name: string = 'KafkaJSStaleTopicMetadataAssignment';
  /** The affected topic. */
  readonly topic: string;
  /** The number of missing partitions. */
  readonly unknownPartitions: number;

  constructor(reason: Reason, metadata: Partial<KafkaJSStaleTopicMetadataAssignmentMetadata> = {}) {
    super(reason);
    this.topic = metadata.topic ?? '';
    this.unknownPartitions = metadata.unknownPartitions?.length ?? 0;
  }
}

/** Details for {@link KafkaJSServerDoesNotSupportApiKey}. */
export interface KafkaJSServerDoesNotSupportApiKeyMetadata {
  /** The key of the unsupported API. */
  apiKey: number;
  /** The name of the unsupported API. */
  apiName: string;
}

/** The broker does not support an API. Never thrown here; look for the type `UNSUPPORTED_VERSION` instead. */
export class KafkaJSServerDoesNotSupportApiKey extends KafkaJSNonRetriableError {
  override readonly name: string = 'KafkaJSServerDoesNotSupportApiKey';
  /** The key of the unsupported API. */
  readonly apiKey: number;
  /** The name of the unsupported API. */
  readonly apiName: string;

  constructor(reason: Reason, { apiKey = -1, apiName = '' }: Partial<KafkaJSServerDoesNotSupportApiKeyMetadata> = {}) {
    super(reason);
    this.apiKey = apiKey;
    this.apiName = apiName;
  }
}

/** A group that could not be deleted. */
export interface KafkaJSDeleteGroupsErrorGroups {
  /** The group ID. */
  groupId: string;
  /** Kafka's numeric error code. */
  errorCode: number;
  /** The reason for the failure. */
  error: KafkaJSError;
}

/** `admin.deleteGroups()` failed for at least one group. */
export class KafkaJSDeleteGroupsError extends KafkaJSError {
  override readonly name: string = 'KafkaJSDeleteGroupsError';
  /** The groups that could not be deleted. */
  readonly groups: { groupId: string; errorCode?: number; error?: KafkaJSProtocolError }[];

  constructor(reason: Reason, groups: KafkaJSDeleteGroupsErrorGroups[] = []) {
    super(reason);
    this.groups = groups as typeof this.groups;
  }
}

/** A partition whose records could not be deleted. */
export interface KafkaJSDeleteTopicRecordsErrorPartition {
  /** The affected partition. */
  partition: number;
  /** The offset before which records were to be deleted. */
  offset: string;
  /** The reason for the failure. */
  error: KafkaJSError;
}

/** Details for {@link KafkaJSDeleteTopicRecordsError}. */
export interface KafkaJSDeleteTopicRecordsErrorTopic {
  /** Accepted for compatibility with kafkajs and ignored. */
  topic: string;
  /** The partitions that failed. */
  partitions: KafkaJSDeleteTopicRecordsErrorPartition[];
}

/** `admin.deleteTopicRecords()` failed for at least one partition. */
export class KafkaJSDeleteTopicRecordsError extends KafkaJSError {
  override readonly name: string = 'KafkaJSDeleteTopicRecordsError';
  /** The partitions that failed. Always set; optional because kafkajs's types omit it. */
  readonly partitions?: KafkaJSDeleteTopicRecordsErrorPartition[];

  constructor({ partitions }: Pick<KafkaJSDeleteTopicRecordsErrorTopic, 'partitions'>) {
    super('Error while deleting records', { retriable: partitions.every(({ error }) => error.retriable) });
    this.partitions = partitions;
  }
}

/** Several items of an admin operation failed. */
export class KafkaJSAggregateError extends Error {
  override readonly name: string = 'KafkaJSAggregateError';
  /** The error of each failed item. */
  readonly errors: (Error | string)[];

  constructor(reason: Reason, errors: (Error | string)[]) {
    super(textOf(reason));
    this.errors = errors;
  }
}

/** SASL authentication failed, or the broker does not support the mechanism. */
export class KafkaJSSASLAuthenticationError extends KafkaJSNonRetriableError {
  override readonly name: string = 'KafkaJSSASLAuthenticationError';
}

/** An unsupported feature was requested, such as an unknown compression type. */
export class KafkaJSNotImplemented extends KafkaJSNonRetriableError {
  override readonly name: string = 'KafkaJSNotImplemented';
}

/** An operation timed out. */
export class KafkaJSTimeout extends KafkaJSNonRetriableError {
  override readonly name: string = 'KafkaJSTimeout';
}

/** Never thrown by this package. Exported so that existing `instanceof` checks keep working. */
export class KafkaJSLockTimeout extends KafkaJSTimeout {
  override readonly name: string = 'KafkaJSLockTimeout';
}

/** A partition has no leader. `admin.deleteTopicRecords()` reports it as the error of that partition. */
export class KafkaJSBrokerNotFound extends KafkaJSError {
  override readonly name: string = 'KafkaJSBrokerNotFound';
}

/** Never thrown by this package. Exported so that existing `instanceof` checks keep working. */
export class KafkaJSPartialMessageError extends KafkaJSNonRetriableError {
  override readonly name: string = 'KafkaJSPartialMessageError';
}

/** Never thrown by this package. Exported so that existing `instanceof` checks keep working. */
export class KafkaJSGroupCoordinatorNotFound extends KafkaJSNonRetriableError {
  override readonly name: string = 'KafkaJSGroupCoordinatorNotFound';
}

/** Never thrown by this package. Exported so that existing `instanceof` checks keep working. */
export class KafkaJSUnsupportedMagicByteInMessageSet extends KafkaJSNonRetriableError {
  override readonly name: string = 'KafkaJSUnsupportedMagicByteInMessageSet';
}

/** Never thrown by this package. Exported so that existing `instanceof` checks keep working. */
export class KafkaJSInvariantViolation extends KafkaJSNonRetriableError {
  override readonly name: string = 'KafkaJSInvariantViolation';
}

/** Never thrown by this package. Exported so that existing `instanceof` checks keep working. */
export class KafkaJSInvalidVarIntError extends KafkaJSNonRetriableError {}

/** Never thrown by this package. Exported so that existing `instanceof` checks keep working. */
export class KafkaJSInvalidLongError extends KafkaJSNonRetriableError {}

/** Never thrown by this package. Exported so that existing `instanceof` checks keep working. */
export class KafkaJSFetcherRebalanceError extends Error {}

/** Never thrown by this package. Exported so that existing `instanceof` checks keep working. */
export class KafkaJSNoBrokerAvailableError extends KafkaJSError {
  override readonly name: string = 'KafkaJSNoBrokerAvailableError';

  constructor() {
    super('No broker is available');
  }
}

function textOf(reason: Reason): string {
  const text: unknown = (reason as Partial<Error>).message ?? reason;
  return typeof text === 'string' ? text : inspect(text);
}
