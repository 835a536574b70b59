/**
 * The one error that the client throws: a code to act on, whether it is worth trying again, and a sentence that says
 * what to do. An operation that was aborted through its AbortSignal rejects with the signal's reason instead.
 */
import { errorName, isRetriable, ProtocolError, ErrorCode, type ErrorName } from '@tidelog/protocol';
import { NetworkError } from '@tidelog/net';

/** Codes that no broker sends. */
export type ClientErrorCode =
  /** The time for the whole operation, retries included, is up; `cause` says what failed last. */
  | 'TIMED_OUT'
  /** The coordinator did not say in time whether it has committed the transaction: it may have, or not. */
  | 'COMMIT_UNKNOWN'
  /** Close was called on the client, producer or consumer. */
  | 'CLOSED'
  /** A broker sent something that is no answer of this protocol. */
  | 'PROTOCOL_ERROR'
  /** More was given to a producer than its memory takes. */
  | 'BUFFER_FULL'
  /** An argument or option that cannot be what was meant. */
  | 'INVALID_ARGUMENT';

export type KafkaErrorCode = ErrorName | ClientErrorCode;

export interface KafkaErrorOptions {
  readonly cause?: unknown;
  /** Whether the same operation may succeed later; follows from the code where it is a broker's. */
  readonly retriable?: boolean;
}

export class KafkaError extends Error {
  override readonly name = 'KafkaError';
  /** Kafka's own name where a broker sent it, or one of the client's. */
  readonly code: KafkaErrorCode;
  /** The same operation may succeed later, without a change by anybody. The client has tried for as long as it may. */
  readonly retriable: boolean;

  constructor(code: KafkaErrorCode, message: string, { cause, retriable }: KafkaErrorOptions = {}) {
    super(message, cause === undefined ? undefined : { cause });
    this.code = code;
    this.retriable = retriable ?? (code === 'TIMED_OUT' || (code in ErrorCode && isRetriable(codeNumber(code))));
  }

  /** This producer or consumer cannot go on: close it. */
  get fatal(): boolean {
    return fatal.has(this.code);
  }

  /** Abort the transaction; the next one may succeed. */
  get abortable(): boolean {
    return abortable.has(this.code);
  }
}

/**
 * What a broker rejected: `Cannot create topic orders: INVALID_PARTITIONS (its own words). What to do.` Use it for codes
 * other than NONE.
 */
export function brokerError(what: string, errorCode: number, message?: string | null, cause?: unknown): KafkaError {
  const code = nameOf(errorCode);
  const detail = message === undefined || message === null || message === '' ? '' : ` (${message.replace(/\.$/, '')})`;
  const todo = advice[code];
  const text = `${what}: ${errorName(errorCode)}${detail}${todo === undefined ? '' : `. ${todo}`}`;
  return new KafkaError(code, text, cause === undefined ? {} : { cause });
}

/** Throws `rejected` unless the code is NONE. */
export function throwIfError(what: string, errorCode: number, message?: string | null): void {
  if (errorCode !== ErrorCode.NONE) throw brokerError(what, errorCode, message);
}

/** What the layers below throw, as a KafkaError; anything else is a defect and comes back as it is. */
export function asKafkaError(error: unknown): unknown {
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
      return new KafkaError(nameOf(errorCode), message, { cause: error });
    }
    case 'timeout':
      return new KafkaError('REQUEST_TIMED_OUT', message, { cause: error });
    case 'unsupportedVersion':
      return new KafkaError('UNSUPPORTED_VERSION', message, { cause: error });
    default:
      return new KafkaError(
        'PROTOCOL_ERROR',
        `${message}. Is it a Kafka listener, and TLS or not as configured here?`,
        {
          cause: error,
        },
      );
  }
}

/** Whether it is worth trying again after this. */
export function isRetriableError(error: unknown): boolean {
  return error instanceof KafkaError && error.retriable;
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
  'TRANSACTIONAL_ID_AUTHORIZATION_FAILED',
  'CLUSTER_AUTHORIZATION_FAILED',
  'SASL_AUTHENTICATION_FAILED',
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
  'UNKNOWN_MEMBER_ID',
  'STALE_MEMBER_EPOCH',
  'INVALID_PRODUCER_ID_MAPPING',
  'OUT_OF_ORDER_SEQUENCE_NUMBER',
  'UNKNOWN_PRODUCER_ID',
]);

/** What a person can do about it. */
const advice = {
  UNKNOWN_TOPIC_OR_PARTITION: 'Create the topic first, or check its name and the rights to describe it',
  TOPIC_ALREADY_EXISTS: 'Nothing has to be done if it is the one you want',
  MESSAGE_TOO_LARGE: "Send smaller records, or raise the topic's max.message.bytes",
  RECORD_LIST_TOO_LARGE: 'Send fewer or smaller records at once, or raise segment.bytes of the topic',
  INVALID_TOPIC_EXCEPTION: 'A topic name has up to 249 letters, digits, dots, hyphens and underscores',
  INVALID_REPLICATION_FACTOR: 'Ask for no more replicas than there are brokers',
  NOT_ENOUGH_REPLICAS: 'Fewer replicas are in sync than min.insync.replicas asks for: look after the brokers',
  NOT_ENOUGH_REPLICAS_AFTER_APPEND:
    'Fewer replicas are in sync than min.insync.replicas asks for: look after the brokers',
  TOPIC_AUTHORIZATION_FAILED: 'Grant this principal the operation on the topic (tidelog acls, kafka-acls)',
  GROUP_AUTHORIZATION_FAILED: 'Grant this principal Read on the group (tidelog acls, kafka-acls)',
  CLUSTER_AUTHORIZATION_FAILED: 'Grant this principal the operation on the cluster (tidelog acls, kafka-acls)',
  TRANSACTIONAL_ID_AUTHORIZATION_FAILED:
    'Grant this principal Write on the transactional id (tidelog acls, kafka-acls)',
  UNSUPPORTED_VERSION: 'The broker is too old for this: upgrade it, or do without',
  PRODUCER_FENCED: 'Another producer with the same transactional id has taken over: close this one',
  INVALID_PRODUCER_EPOCH: 'Another producer with the same transactional id has taken over: close this one',
  FENCED_INSTANCE_ID: 'Another member with the same group instance id has taken over: close this one',
  INVALID_RECORD: 'The broker rejects the content: a compacted topic, for instance, takes no record without a key',
  INVALID_TIMESTAMP: 'The timestamp is too far from the time of the broker: check both clocks',
  NON_EMPTY_GROUP: 'Stop the members of the group first',
  THROTTLING_QUOTA_EXCEEDED: 'Ask for less at once, or raise the quota',
  POLICY_VIOLATION: "The cluster's own policy rejects it",
  DELEGATION_TOKEN_AUTH_DISABLED: 'Set delegation.token.secret.key on the brokers and controllers',
  DELEGATION_TOKEN_REQUEST_NOT_ALLOWED: 'Tokens are for who has logged in, and not with a token',
  DELEGATION_TOKEN_NOT_FOUND: 'There is none with that HMAC',
  DELEGATION_TOKEN_EXPIRED: 'Its time is over: issue another one',
  DELEGATION_TOKEN_OWNER_MISMATCH: 'Let its owner or one of its renewers do it',
  DELEGATION_TOKEN_AUTHORIZATION_FAILED: 'Grant this principal CreateTokens on the owner (tidelog acls, kafka-acls)',
} as const satisfies Partial<Record<KafkaErrorCode, string>> as Readonly<Partial<Record<KafkaErrorCode, string>>>;
