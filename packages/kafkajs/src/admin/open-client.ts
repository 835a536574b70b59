/** Gives the admin operations access to the underlying client, and converts that client's errors. */
import { ItemsFailedError, KafkaError, type Kafka } from '@tidelog/client';
import { KafkaJSProtocolError } from '../errors.ts';
import { toKafkaJSError, failureOf } from '../translate-error.ts';

/** Returns the client, connecting it first if necessary. */
export type OpenClient = () => Promise<Kafka>;

/**
 * Awaits an admin call. If the broker returns an error, throws it as a plain `KafkaJSProtocolError` instead of wrapping
 * it in another error. Use this for the admin methods that throw unwrapped errors in kafkajs.
 */
export async function withProtocolErrors<T>(call: Promise<T>): Promise<T> {
  try {
    return await call;
  } catch (error) {
    const cause = error instanceof ItemsFailedError ? error.cause : error;
    const failure = cause instanceof KafkaError && cause.code !== 'TIMED_OUT' ? failureOf(cause) : undefined;
    throw failure instanceof KafkaJSProtocolError ? failure : toKafkaJSError(cause);
  }
}
