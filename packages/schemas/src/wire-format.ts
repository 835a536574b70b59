/** The Confluent wire format: a zero byte, the schema ID as a big-endian int32, and the payload. */
import {
  andThen,
  errorMessage,
  InvalidRecordError,
  isInvalidRecord,
  present,
  type MaybePromise,
  type Serde,
} from '@tidelog/client/serde';
import { cached } from './cache.ts';
import type { RegistryClient } from './registry-client.ts';
import type { Schema } from './resources.ts';
import { SchemaRegistryError } from './transport.ts';

/** Decodes a payload without any request. It throws only if the payload is invalid. */
export type Decoder<T> = (payload: Buffer) => MaybePromise<T>;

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
export function deserializer<T>(
  client: RegistryClient,
  decoderOf: (writer: Schema, id: number) => MaybePromise<Decoder<T>>,
): Serde<T>['deserialize'] {
  const decoders = cached(async (id: number) => {
    const writer = await client.getSchema(id).catch((cause: unknown) => {
      if (!(cause instanceof SchemaRegistryError && cause.status === 404 && cause.errorCode === schemaNotFound))
        throw cause;
      throw new InvalidRecordError(`The registry has no schema with the record's ID ${id}`, { cause });
    });
    return await decoderOf(writer, id);
  });
  return (nullableBytes, context) => {
    const bytes = present(nullableBytes, context);
    const id = bytes.length >= prefixBytes && bytes[0] === 0 ? bytes.readInt32BE(1) : -1;
    if (id < 0) {
      throw new InvalidRecordError(
        `The ${context.part} is not in the Confluent wire format: expected a zero byte and a schema ID, got ` +
          `0x${bytes.toString('hex', 0, prefixBytes)}. A schema GUID in a record header is not supported`,
      );
    }
    return andThen(decoders(id), (decode) => {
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
