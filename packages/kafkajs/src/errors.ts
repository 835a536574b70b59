/**
 * kafkajs's error classes, with the properties that programs look at: `name`, `retriable`, `cause`, and `type` and
 * `code` where a broker has rejected something.
 */
import type { PartitionMetadata } from './metadata.ts';

export interface KafkaJSErrorMetadata {
  readonly retriable?: boolean;
  readonly cause?: unknown;
  readonly topic?: string;
  readonly partitionId?: number;
  readonly metadata?: PartitionMetadata;
}

type Reason = Error | string;

export class KafkaJSError extends Error {
  override name = 'KafkaJSError';
  readonly retriable: boolean;
  readonly helpUrl?: string;
  declare readonly cause?: Error;

  constructor(reason: Reason = '', { retriable = true, cause }: KafkaJSErrorMetadata = {}) {
    super(textOf(reason), cause === undefined ? undefined : { cause });
    this.retriable = retriable;
  }
}

export class KafkaJSNonRetriableError extends KafkaJSError {
  override name = 'KafkaJSNonRetriableError';

  constructor(reason: Reason = '', { cause }: KafkaJSErrorMetadata = {}) {
    super(reason, { retriable: false, cause });
  }
}

/** What a broker has answered: `new KafkaJSProtocolError({ type, code, message, retriable })`. */
export class KafkaJSProtocolError extends KafkaJSError {
  override name = 'KafkaJSProtocolError';
  /** Kafka's number and name of the error. */
  readonly code: number;
  readonly type: string;

  constructor(reason: Reason | ProtocolReason, metadata: KafkaJSErrorMetadata = {}) {
    const { code = -1, type = 'UNKNOWN', retriable } = reason as Partial<ProtocolReason>;
    super(reason as Reason, { retriable: retriable ?? true, ...metadata });
    this.code = code;
    this.type = type;
  }
}

export interface ProtocolReason {
  readonly type: string;
  readonly code: number;
  readonly message: string;
  readonly retriable?: boolean;
}

export class KafkaJSOffsetOutOfRange extends KafkaJSProtocolError {
  override name = 'KafkaJSOffsetOutOfRange';
  readonly topic: string;
  readonly partition: number;

  constructor(reason: Reason, { topic = '', partition = -1 }: Partial<KafkaJSOffsetOutOfRangeMetadata> = {}) {
    super(reason);
    this.topic = topic;
    this.partition = partition;
  }
}

export interface KafkaJSOffsetOutOfRangeMetadata {
  topic: string;
  partition: number;
}

export class KafkaJSMemberIdRequired extends KafkaJSProtocolError {
  override name = 'KafkaJSMemberIdRequired';
  readonly memberId: string;

  constructor(reason: Reason, { memberId }: { readonly memberId: string }) {
    super(reason);
    this.memberId = memberId;
  }
}

export class KafkaJSCreateTopicError extends KafkaJSProtocolError {
  override name = 'KafkaJSCreateTopicError';
  readonly topic: string;

  constructor(reason: Reason | ProtocolReason, topic: string) {
    super(reason);
    this.topic = topic;
  }
}

export class KafkaJSAlterPartitionReassignmentsError extends KafkaJSProtocolError {
  override name = 'KafkaJSAlterPartitionReassignmentsError';
  readonly topic?: string;
  readonly partition?: number;

  constructor(reason: Reason | ProtocolReason, topic?: string, partition?: number) {
    super(reason);
    if (topic !== undefined) this.topic = topic;
    if (partition !== undefined) this.partition = partition;
  }
}

export interface KafkaJSNumberOfRetriesExceededMetadata {
  retryCount: number;
  retryTime: number;
}

/** The time for all attempts is over. `cause` is what failed last. */
export class KafkaJSNumberOfRetriesExceeded extends KafkaJSNonRetriableError {
  override name = 'KafkaJSNumberOfRetriesExceeded';
  declare readonly stack: string;
  readonly retryCount: number;
  readonly retryTime: number;

  constructor(reason: Reason, { retryCount = 0, retryTime = 0 }: Partial<KafkaJSNumberOfRetriesExceededMetadata> = {}) {
    super(reason, { cause: reason });
    this.retryCount = retryCount;
    this.retryTime = retryTime;
  }
}

export interface KafkaJSConnectionErrorMetadata {
  broker?: string;
  code?: string;
}

export class KafkaJSConnectionError extends KafkaJSError {
  override name = 'KafkaJSConnectionError';
  readonly broker: string;
  readonly code?: string;

  constructor(reason: Reason, { broker = '', code }: KafkaJSConnectionErrorMetadata = {}) {
    super(reason);
    this.broker = broker;
    if (code !== undefined) this.code = code;
  }
}

export class KafkaJSConnectionClosedError extends KafkaJSConnectionError {
  override name = 'KafkaJSConnectionClosedError';
  readonly host: string;
  readonly port: number;

  constructor(reason: Reason, { host = '', port = 0 }: { readonly host?: string; readonly port?: number } = {}) {
    super(reason, { broker: `${host}:${port}` });
    this.host = host;
    this.port = port;
  }
}

export interface KafkaJSRequestTimeoutErrorMetadata {
  broker: string;
  clientId: string;
  correlationId: number;
  createdAt: number;
  sentAt: number;
  pendingDuration: number;
}

export class KafkaJSRequestTimeoutError extends KafkaJSError {
  override name = 'KafkaJSRequestTimeoutError';
  readonly broker: string;
  readonly correlationId: number;
  readonly createdAt: number;
  readonly sentAt: number;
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

export class KafkaJSMetadataNotLoaded extends KafkaJSError {
  override name = 'KafkaJSMetadataNotLoaded';
}

export interface KafkaJSTopicMetadataNotLoadedMetadata {
  topic: string;
}

export class KafkaJSTopicMetadataNotLoaded extends KafkaJSMetadataNotLoaded {
  override name = 'KafkaJSTopicMetadataNotLoaded';
  readonly topic: string;

  constructor(reason: Reason, { topic = '' }: Partial<KafkaJSTopicMetadataNotLoadedMetadata> = {}) {
    super(reason);
    this.topic = topic;
  }
}

export interface KafkaJSStaleTopicMetadataAssignmentMetadata {
  topic: string;
  unknownPartitions: PartitionMetadata[];
}

export class KafkaJSStaleTopicMetadataAssignment extends KafkaJSError {
  override name = 'KafkaJSStaleTopicMetadataAssignment';
  readonly topic: string;
  readonly unknownPartitions: number;

  constructor(reason: Reason, metadata: Partial<KafkaJSStaleTopicMetadataAssignmentMetadata> = {}) {
    super(reason);
    this.topic = metadata.topic ?? '';
    this.unknownPartitions = metadata.unknownPartitions?.length ?? 0;
  }
}

export interface KafkaJSServerDoesNotSupportApiKeyMetadata {
  apiKey: number;
  apiName: string;
}

export class KafkaJSServerDoesNotSupportApiKey extends KafkaJSNonRetriableError {
  override name = 'KafkaJSServerDoesNotSupportApiKey';
  readonly apiKey: number;
  readonly apiName: string;

  constructor(reason: Reason, { apiKey = -1, apiName = '' }: Partial<KafkaJSServerDoesNotSupportApiKeyMetadata> = {}) {
    super(reason);
    this.apiKey = apiKey;
    this.apiName = apiName;
  }
}

export interface KafkaJSDeleteGroupsErrorGroups {
  groupId: string;
  errorCode: number;
  error: KafkaJSError;
}

export class KafkaJSDeleteGroupsError extends KafkaJSError {
  override name = 'KafkaJSDeleteGroupsError';
  readonly groups: (KafkaJSDeleteGroupsErrorGroups & { error: KafkaJSProtocolError })[];

  constructor(reason: Reason, groups: KafkaJSDeleteGroupsErrorGroups[] = []) {
    super(reason);
    this.groups = groups as typeof this.groups;
  }
}

export interface KafkaJSDeleteTopicRecordsErrorPartition {
  partition: number;
  offset: string;
  error: KafkaJSError;
}

export interface KafkaJSDeleteTopicRecordsErrorTopic {
  topic: string;
  partitions: KafkaJSDeleteTopicRecordsErrorPartition[];
}

export class KafkaJSDeleteTopicRecordsError extends KafkaJSError {
  override name = 'KafkaJSDeleteTopicRecordsError';
  readonly partitions: KafkaJSDeleteTopicRecordsErrorPartition[];

  constructor({ partitions }: Pick<KafkaJSDeleteTopicRecordsErrorTopic, 'partitions'>) {
    super('Error while deleting records', { retriable: partitions.every(({ error }) => error.retriable) });
    this.partitions = partitions;
  }
}

export class KafkaJSAggregateError extends Error {
  override name = 'KafkaJSAggregateError';
  readonly errors: (Error | string)[];

  constructor(reason: Reason, errors: (Error | string)[]) {
    super(textOf(reason));
    this.errors = errors;
  }
}

export class KafkaJSSASLAuthenticationError extends KafkaJSNonRetriableError {
  override name = 'KafkaJSSASLAuthenticationError';
}

export class KafkaJSNotImplemented extends KafkaJSNonRetriableError {
  override name = 'KafkaJSNotImplemented';
}

export class KafkaJSTimeout extends KafkaJSNonRetriableError {
  override name = 'KafkaJSTimeout';
}

// What follows is never thrown here, and asked for with `instanceof` by programs.

export class KafkaJSLockTimeout extends KafkaJSTimeout {
  override name = 'KafkaJSLockTimeout';
}

export class KafkaJSBrokerNotFound extends KafkaJSError {
  override name = 'KafkaJSBrokerNotFound';
}

export class KafkaJSPartialMessageError extends KafkaJSNonRetriableError {
  override name = 'KafkaJSPartialMessageError';
}

export class KafkaJSGroupCoordinatorNotFound extends KafkaJSNonRetriableError {
  override name = 'KafkaJSGroupCoordinatorNotFound';
}

export class KafkaJSUnsupportedMagicByteInMessageSet extends KafkaJSNonRetriableError {
  override name = 'KafkaJSUnsupportedMagicByteInMessageSet';
}

export class KafkaJSInvariantViolation extends KafkaJSNonRetriableError {
  override name = 'KafkaJSInvariantViolation';
}

export class KafkaJSInvalidVarIntError extends KafkaJSNonRetriableError {}

export class KafkaJSInvalidLongError extends KafkaJSNonRetriableError {}

export class KafkaJSFetcherRebalanceError extends Error {}

export class KafkaJSNoBrokerAvailableError extends KafkaJSError {
  override name = 'KafkaJSNoBrokerAvailableError';

  constructor() {
    super('none of the known brokers can be reached');
  }
}

function textOf(reason: Reason): string {
  return typeof reason === 'string' ? reason : reason.message;
}
