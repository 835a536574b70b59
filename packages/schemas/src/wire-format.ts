/** The Confluent wire format: a zero byte, the schema ID as a big-endian int32, and the payload. */
import {
  andThen,
  errorMessage,
  InvalidRecordError,
  isInvalidRecord,
  present,
  type MaybePromise,
  type Serde,
  type SerdeContext,
} from '@tidelog/client/serde';
import { cached } from './cache.ts';
import type { RegistryClient } from './registry-client.ts';
import type { Schema } from './resources.ts';
import { SchemaRegistryError, type RetryOptions } from './transport.ts';

/** Decodes a payload without any request. It throws only if the payload is invalid. */
type Decoder<T> = (payload: Buffer) => MaybePromise<T>;

/** Loads the decoder for a schema ID. It passes the options to its requests. */
export type DecoderLoader<T> = (writer: Schema, id: number, options?: RetryOptions) => MaybePromise<Decoder<T>>;

const prefixBytes = 5;
const schemaNotFound = 40403;

export function frame(id: number, payload: Uint8Array): Buffer {
  const bytes = Buffer.allocUnsafe(prefixBytes + payload.length);
  bytes.writeInt32BE(id, bytes.writeUInt8(0));
  bytes.set(payload, prefixBytes);
  return bytes;
}

/**
 * Creates a deserializer that caches one decoder per schema ID. This is the only place that finds a record invalid.
 * Any failure to load a decoder rejects with another error, which consumers retry.
 */
export function deserializer<T>(client: RegistryClient, decoderOf: DecoderLoader<T>): Serde<T>['deserialize'] {
  /** For each ID that is loading, a promise that rejects once a request has to wait for a retry. */
  const setbacks = new Map<number, Promise<never>>();
  const decoders = cached(async (id: number) => {
    const { promise, reject: onRetry } = Promise.withResolvers<never>();
    promise.catch(() => undefined);
    setbacks.set(id, promise);
    try {
      return await decoderOf(await writerOf(client, id, { onRetry }), id, { onRetry });
    } finally {
      setbacks.delete(id);
    }
  });
  /** A caller that retries does not wait for the load's own retries, which continue without it. */
  function decoderFor(id: number, { isRetried }: SerdeContext): MaybePromise<Decoder<T>> {
    const decoder = decoders(id);
    const setback = decoder instanceof Promise && isRetried === true ? setbacks.get(id) : undefined;
    return setback === undefined ? decoder : Promise.race([decoder, setback]);
  }
  return (nullableBytes, context) => {
    const bytes = present(nullableBytes, context);
    const id = bytes.length >= prefixBytes && bytes[0] === 0 ? bytes.readInt32BE(1) : -1;
    if (id < 0) {
      throw new InvalidRecordError(
        `The ${context.part} is not in the Confluent wire format: expected a zero byte and a schema ID, got ` +
          `0x${bytes.toString('hex', 0, prefixBytes)}. A schema GUID in a record header is not supported`,
      );
    }
    return andThen(decoderFor(id, context), (decode) => {
      try {
        return decode(bytes.subarray(prefixBytes));
      } catch (cause) {
        if (!isInvalidRecord(cause, 'thrown')) throw cause;
        const text = `Cannot decode the ${context.part} with schema ${id}: ${errorMessage(cause)}`;
        throw new InvalidRecordError(text, { cause });
      }
    });
  };
}

function writerOf(client: RegistryClient, id: number, options: RetryOptions): Promise<Schema> {
  return client.getSchema(id, options).catch((cause: unknown) => {
    if (!(cause instanceof SchemaRegistryError && cause.status === 404 && cause.errorCode === schemaNotFound))
      throw cause;
    throw new InvalidRecordError(`The registry has no schema with the record's ID ${id}`, { cause });
  });
}
