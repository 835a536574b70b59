/** The client's error type, and conversions from broker error codes and network errors. */
import { brandErrorClasses } from '@tidelog/base';
import { EncodeError, errorName, isRetriable, ProtocolError, ErrorCode, type ErrorName } from '@tidelog/protocol';
import { NetworkError } from '@tidelog/net';

/** Error codes that the client raises itself. Brokers never return them. */
export type ClientErrorCode =
  /** The operation timed out, including its retries. `cause` is the last failure. */
  | 'TIMED_OUT'
  /** The coordinator did not confirm a transaction commit in time. It may or may not have committed. */
  | 'COMMIT_UNKNOWN'
  /** The client, producer or consumer was closed. */
  | 'CLOSED'
  /** The broker's response is not valid in the Kafka protocol. */
  | 'PROTOCOL_ERROR'
  /** `enqueue` was called while the producer's buffer was full. */
  | 'BUFFER_FULL'
  /** A table, or the state of a `transform` partition, has exceeded its `maxBytes`. */
  | 'STATE_TOO_LARGE'
  /** A table or the state of a `transform` cannot be rebuilt correctly from its topic. */
  | 'STATE_LOST'
  /** An argument or option is invalid, or the call is not allowed in the current state. */
  | 'INVALID_ARGUMENT';

/** The name of a Kafka protocol error, such as `NOT_LEADER_OR_FOLLOWER`, or a {@link ClientErrorCode}. */
export type KafkaErrorCode = ErrorName | ClientErrorCode;

/** Options for the {@link KafkaError} constructor. */
export interface KafkaErrorOptions {
  /** The underlying error. */
  readonly cause?: unknown;
  /** Overrides {@link KafkaError.retriable}, which by default follows from the code. */
  readonly retriable?: boolean;
}

/**
 * The error for failed Kafka operations. Branch on {@link code}; the message is for people and may change.
 *
 * An operation canceled through its `AbortSignal` rejects with the signal's reason instead. Errors thrown by
 * application code, such as handlers and serializers, are passed through unchanged.
 *
 * @example
 * ```ts
 * try {
 *   await producer.send('orders', { value });
 * } catch (error) {
 *   if (error instanceof KafkaError && error.code === 'MESSAGE_TOO_LARGE') console.warn(error.message);
 *   else throw error;
 * }
 * ```
 */
export class KafkaError extends Error {
  /** The name of the error's class. */
  override readonly name: string = 'KafkaError';
  /** Kafka's name for the error, or one of the client's own codes. */
  readonly code: KafkaErrorCode;
  /** True if the same operation may succeed later. The client has already used up its own retries. */
  readonly retriable: boolean;

  /** Creates an error. To convert a broker's numeric error code, use {@link brokerError}. */
  constructor(code: KafkaErrorCode, message: string, { cause, retriable }: KafkaErrorOptions = {}) {
    super(message, cause === undefined ? undefined : { cause });
    this.code = code;
    this.retriable = retriable ?? (code === 'TIMED_OUT' || (code in ErrorCode && isRetriable(codeNumber(code))));
  }

  /**
   * True if the producer or consumer cannot continue and must be closed. Authentication and authorization errors are
   * not fatal: a producer works again once its credentials or ACLs are fixed.
   */
  get fatal(): boolean {
    return fatal.has(this.code);
  }

  /** True if the current transaction must be aborted, but a new transaction may succeed. */
  get abortable(): boolean {
    return abortable.has(this.code);
  }
}

brandErrorClasses({ KafkaError });

/**
 * Creates a {@link KafkaError} from a broker's error code, which must not be `NONE`. The message has the form
 * `<what>: <CODE> (<broker's message>). <suggested fix>`.
 */
export function brokerError(what: string, errorCode: number, message?: string | null, cause?: unknown): KafkaError {
  const code = nameOf(errorCode);
  const detail = message === undefined || message === null || message === '' ? '' : ` (${message.replace(/\.$/, '')})`;
  const hint = advice[code];
  const text = `${what}: ${errorName(errorCode)}${detail}${hint === undefined ? '' : `. ${hint}`}`;
  return new KafkaError(code, text, cause === undefined ? {} : { cause });
}

/**
 * Checks an error code from a response. `what` describes the failed operation, as in `Cannot delete group billing`.
 *
 * @throws {KafkaError} With the broker's code, unless that is `NONE`.
 */
export function throwIfError(what: string, errorCode: number, message?: string | null): void {
  if (errorCode !== ErrorCode.NONE) throw brokerError(what, errorCode, message);
}

/** Converts network and protocol errors to KafkaError. Other errors indicate a bug and are returned unchanged. */
export function asKafkaError(error: unknown, { hasAuthenticated } = { hasAuthenticated: false }): unknown {
  if (error instanceof EncodeError) {
    return new KafkaError('INVALID_ARGUMENT', `Invalid argument for ${error.detail}`, { cause: error });
  }
  if (error instanceof ProtocolError) {
    return new KafkaError(nameOf(error.code), error.message, { cause: error, retriable: false });
  }
  if (!(error instanceof NetworkError)) return error;
  const { message, code } = error;
  switch (code) {
    case 'connect':
    case 'closed':
      return new KafkaError('NETWORK_EXCEPTION', message, { cause: error });
    case 'authentication': {
      const errorCode = error.cause instanceof ProtocolError ? error.cause.code : ErrorCode.SASL_AUTHENTICATION_FAILED;
      const retriable = hasAuthenticated && errorCode === ErrorCode.SASL_AUTHENTICATION_FAILED;
      return new KafkaError(nameOf(errorCode), message, { cause: error, retriable });
    }
    case 'timeout':
      return new KafkaError('REQUEST_TIMED_OUT', message, { cause: error });
    case 'unsupportedVersion':
      return new KafkaError('UNSUPPORTED_VERSION', message, { cause: error });
    default:
      return new KafkaError(
        'PROTOCOL_ERROR',
        `${message}. Check that the address is a Kafka listener and that the tls option matches it`,
        {
          cause: error,
        },
      );
  }
}

/** Returns true for a retriable KafkaError. */
export function isRetriableError(error: unknown): boolean {
  return error instanceof KafkaError && error.retriable;
}

/** Returns true for a KafkaError with this code. */
export function hasCode(error: unknown, code: KafkaErrorCode): boolean {
  return error instanceof KafkaError && error.code === code;
}

/** Returns true if the error or one of its causes is `CLOSED`. The depth is limited, because causes can be circular. */
export function isCausedByClose(error: unknown, depth = 5): boolean {
  try {
    if (hasCode(error, 'CLOSED')) return true;
    if (depth === 0 || typeof error !== 'object' || error === null) return false;
    const causes: unknown[] = error instanceof AggregateError ? error.errors : [(error as Error).cause];
    return causes.some((cause) => isCausedByClose(cause, depth - 1));
  } catch {
    // A handler can throw an object whose properties cannot be read.
    return false;
  }
}

function codeNumber(code: KafkaErrorCode): number {
  return code in ErrorCode ? ErrorCode[code as ErrorName] : ErrorCode.UNKNOWN_SERVER_ERROR;
}

function nameOf(errorCode: number): ErrorName {
  const name = errorName(errorCode);
  return name in ErrorCode ? (name as ErrorName) : 'UNKNOWN_SERVER_ERROR';
}

const fatal: ReadonlySet<KafkaErrorCode> = new Set([
  'CLOSED',
  'PRODUCER_FENCED',
  'FENCED_INSTANCE_ID',
  'INVALID_PRODUCER_EPOCH',
  'UNSUPPORTED_SASL_MECHANISM',
  'ILLEGAL_SASL_STATE',
  'UNSUPPORTED_VERSION',
]);

const abortable: ReadonlySet<KafkaErrorCode> = new Set([
  'TRANSACTION_ABORTABLE',
  'TIMED_OUT',
  'TOPIC_AUTHORIZATION_FAILED',
  'GROUP_AUTHORIZATION_FAILED',
  'MESSAGE_TOO_LARGE',
  'RECORD_LIST_TOO_LARGE',
  'UNKNOWN_TOPIC_OR_PARTITION',
  'ILLEGAL_GENERATION',
  'GROUP_ID_NOT_FOUND',
  'UNKNOWN_MEMBER_ID',
  'STALE_MEMBER_EPOCH',
  'INVALID_PRODUCER_ID_MAPPING',
  'OUT_OF_ORDER_SEQUENCE_NUMBER',
  'UNKNOWN_PRODUCER_ID',
]);

/** The suggested fix that is appended to the message for each error code. */
const advice = {
  UNKNOWN_TOPIC_OR_PARTITION: 'Check the topic name, create the topic, or grant this principal Describe on it',
  TOPIC_ALREADY_EXISTS: 'Use the existing topic or choose another name',
  MESSAGE_TOO_LARGE: "Send smaller records, or raise the topic's max.message.bytes",
  RECORD_LIST_TOO_LARGE: "Send smaller batches, or raise the topic's segment.bytes",
  INVALID_TOPIC_EXCEPTION: 'A topic name may contain up to 249 letters, digits, dots, hyphens and underscores',
  INVALID_REPLICATION_FACTOR: 'The replication factor must not exceed the number of available brokers',
  NOT_ENOUGH_REPLICAS: 'The ISR is smaller than min.insync.replicas: check for offline or lagging brokers',
  NOT_ENOUGH_REPLICAS_AFTER_APPEND: 'The ISR is smaller than min.insync.replicas: check for offline or lagging brokers',
  TOPIC_AUTHORIZATION_FAILED: 'Add an ACL that allows this operation on the topic (tidelog security acls, kafka-acls)',
  GROUP_AUTHORIZATION_FAILED:
    'Add an ACL on the group: Read to consume, Describe to inspect it, Delete to delete it ' +
    '(tidelog security acls, kafka-acls)',
  CLUSTER_AUTHORIZATION_FAILED:
    'Add an ACL that allows this operation on the cluster (tidelog security acls, kafka-acls)',
  TRANSACTIONAL_ID_AUTHORIZATION_FAILED:
    'Add an ACL that allows Write on the transactional ID (tidelog security acls, kafka-acls)',
  UNSUPPORTED_VERSION: 'The broker does not support this feature: upgrade the broker',
  PRODUCER_FENCED: 'A newer producer with the same transactional ID has fenced this one: close it',
  INVALID_PRODUCER_EPOCH: 'A newer producer with the same transactional ID has fenced this one: close it',
  FENCED_INSTANCE_ID: 'A newer consumer with the same group.instance.id has fenced this one: close it',
  INVALID_RECORD: 'The record failed broker validation; for example, a compacted topic requires a key',
  INVALID_TIMESTAMP: "The record timestamp is too far from the broker's time: check both clocks",
  NON_EMPTY_GROUP: "Stop the group's consumers first",
  GROUP_SUBSCRIBED_TO_TOPIC: "Stop the group's consumers, or unsubscribe them from the topic first",
  THROTTLING_QUOTA_EXCEEDED: 'Lower the request rate, or raise the quota',
  POLICY_VIOLATION: 'The request violates a policy configured on the cluster',
  DELEGATION_TOKEN_AUTH_DISABLED: 'Set delegation.token.secret.key on the brokers and controllers',
  DELEGATION_TOKEN_REQUEST_NOT_ALLOWED:
    'Token requests require an authenticated connection that does not itself use a delegation token',
  DELEGATION_TOKEN_NOT_FOUND: 'No delegation token has this HMAC',
  DELEGATION_TOKEN_EXPIRED: 'The token has expired: create a new one',
  DELEGATION_TOKEN_OWNER_MISMATCH: "Only the token's owner or one of its renewers may do this",
  DELEGATION_TOKEN_AUTHORIZATION_FAILED:
    "Add an ACL that allows CreateTokens on the token's owner (tidelog security acls, kafka-acls)",
} as const satisfies Partial<Record<KafkaErrorCode, string>> as Readonly<Partial<Record<KafkaErrorCode, string>>>;
