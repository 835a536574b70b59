/**
 * The one rule that decides whether a failure to deserialize is the record's fault. Only then may the client skip,
 * reject or dead-letter the record. Every other failure is temporary, and the record is retried.
 */
import { brandErrorClasses, errorMessage } from '@tidelog/base';
import type { MaybePromise } from '../thenable.ts';

/**
 * Thrown by a deserializer to state that the bytes are invalid, so that no retry can succeed. An asynchronous
 * deserializer must use it, because consumers and queue workers treat its other errors as temporary and retry them.
 *
 * @example
 * ```ts
 * async function deserialize(bytes: Buffer | null): Promise<Order> {
 *   const key = await keys.current(); // retried while the key service is down
 *   try {
 *     return decrypt(bytes, key);
 *   } catch (cause) {
 *     throw new InvalidRecordError('Cannot decrypt the order', { cause });
 *   }
 * }
 * ```
 */
export class InvalidRecordError extends TypeError {
  /** Always `'InvalidRecordError'`. */
  override readonly name: string = 'InvalidRecordError';
}

brandErrorClasses({ InvalidRecordError });

/**
 * Returns true if the error of a deserializer proves that the record is invalid.
 *
 * A deserializer that throws synchronously has not waited for a service, so the bytes are at fault unless the error is
 * marked `retriable`. A rejected promise proves nothing, because the errors of an outage have no common shape.
 */
export function isInvalidRecord(error: unknown, how: 'thrown' | 'rejected'): boolean {
  if (error instanceof InvalidRecordError) return true;
  return how === 'thrown' && (error as { readonly retriable?: unknown } | null | undefined)?.retriable !== true;
}

/** Converts the error of a decoder that depends on nothing but the bytes. */
export function invalidRecord(cause: unknown): InvalidRecordError {
  return new InvalidRecordError(errorMessage(cause), { cause });
}

/** Returns the result of `attempt`, or that of `otherwise` if it finds the record invalid. Passes on other errors. */
export function orIfInvalid<T>(
  attempt: () => MaybePromise<T>,
  otherwise: (error: unknown) => MaybePromise<T>,
): MaybePromise<T> {
  const recover = (error: unknown, how: 'thrown' | 'rejected'): MaybePromise<T> => {
    if (!isInvalidRecord(error, how)) throw error;
    return otherwise(error);
  };
  try {
    const result = attempt();
    return result instanceof Promise ? result.catch((error: unknown) => recover(error, 'rejected')) : result;
  } catch (error) {
    return recover(error, 'thrown');
  }
}
