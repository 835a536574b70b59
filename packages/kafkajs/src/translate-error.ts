/** Translates the client's KafkaError into the error classes that kafkajs applications expect. */
import { ErrorCode, errorName, isRetriable, KafkaError } from '@tidelog/client';
import {
  KafkaJSConnectionError,
  KafkaJSError,
  KafkaJSNonRetriableError,
  KafkaJSNumberOfRetriesExceeded,
  KafkaJSProtocolError,
  KafkaJSRequestTimeoutError,
  KafkaJSSASLAuthenticationError,
} from './errors.ts';

/** The older error names that kafkajs still uses, keyed by Kafka's current name. */
const formerNames: Readonly<Partial<Record<string, string>>> = {
  UNKNOWN_SERVER_ERROR: 'UNKNOWN',
  NOT_LEADER_OR_FOLLOWER: 'NOT_LEADER_FOR_PARTITION',
  COORDINATOR_LOAD_IN_PROGRESS: 'GROUP_LOAD_IN_PROGRESS',
  COORDINATOR_NOT_AVAILABLE: 'GROUP_COORDINATOR_NOT_AVAILABLE',
  NOT_COORDINATOR: 'NOT_COORDINATOR_FOR_GROUP',
};

const saslErrorCodes = new Set(['SASL_AUTHENTICATION_FAILED', 'UNSUPPORTED_SASL_MECHANISM', 'ILLEGAL_SASL_STATE']);

/**
 * Translates an error. The client has already exhausted its retries, so a retriable failure is wrapped in
 * KafkaJSNumberOfRetriesExceeded. Application errors are returned unchanged.
 */
export function toKafkaJSError(error: unknown): unknown {
  if (!(error instanceof KafkaError)) return error;
  const last = failureOf(error);
  return last.retriable ? withCodeOf(last, new KafkaJSNumberOfRetriesExceeded(last)) : last;
}

/** Like {@link toKafkaJSError}, for the calls where kafkajs wraps a broker's error in KafkaJSNonRetriableError. */
export function toWrappedError(error: unknown): unknown {
  const cause = toKafkaJSError(error);
  if (!(cause instanceof KafkaJSProtocolError)) return cause;
  return withCodeOf(cause, new KafkaJSNonRetriableError(cause, { cause }));
}

/** Applications read `type` and `code` from either the error or its cause, so set them on both. */
function withCodeOf(cause: KafkaJSError, error: KafkaJSError): KafkaJSError {
  return cause instanceof KafkaJSProtocolError ? Object.assign(error, { type: cause.type, code: cause.code }) : error;
}

/** Returns the error that a single failed attempt would have thrown in kafkajs. */
export function failureOf(error: KafkaError): KafkaJSError {
  const { code, message, retriable, cause } = error;
  if (code === 'TIMED_OUT') {
    return cause instanceof KafkaError ? failureOf(cause) : new KafkaJSRequestTimeoutError(message);
  }
  if (code === 'NETWORK_EXCEPTION') return new KafkaJSConnectionError(message, addressIn(cause));
  if (code === 'REQUEST_TIMED_OUT') return new KafkaJSRequestTimeoutError(message);
  if (saslErrorCodes.has(code))
    return Object.assign(new KafkaJSSASLAuthenticationError(message, { cause: error }), { retriable });
  if (!(code in ErrorCode)) {
    return retriable
      ? new KafkaJSError(message, { cause: error })
      : new KafkaJSNonRetriableError(message, { cause: error });
  }
  // Brokers report a fenced producer with the older code in the request versions that kafkajs uses.
  const name = code === 'PRODUCER_FENCED' ? 'INVALID_PRODUCER_EPOCH' : code;
  return protocolError(ErrorCode[name as keyof typeof ErrorCode], message, retriable);
}

/** Creates the kafkajs error for a broker's error code. */
export function protocolError(code: number, message: string, retriable = isRetriable(code)): KafkaJSProtocolError {
  const name = errorName(code);
  return new KafkaJSProtocolError({ type: formerNames[name] ?? name, code, message, retriable });
}

/** Runs a client operation and translates its error. */
export async function withKafkaJSErrors<T>(run: () => T | Promise<T>): Promise<T> {
  try {
    return await run();
  } catch (error) {
    throw toKafkaJSError(error);
  }
}

/** Finds a system error code such as ECONNREFUSED, and its address, in the chain of causes. */
function addressIn(error: unknown): { broker?: string; code?: string } {
  for (let cause = error; cause instanceof Error; cause = cause.cause) {
    const { code, address, port } = cause as { code?: unknown; address?: string; port?: number };
    if (typeof code === 'string' && /^E[A-Z]+$/.test(code)) return { code, broker: `${address}:${port}` };
  }
  return {};
}
