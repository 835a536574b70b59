/**
 * Decodes the records of the coordinators' internal topics. A key starts with an int16 record type, which selects the
 * schemas of the key and the value. A value starts with an int16 version.
 */
import { transactionStatuses } from '@tidelog/coordinator';
import { Chunks, offsetsTopic, shareStateTopic, transactionTopic } from '@tidelog/base';
import * as protocol from '@tidelog/protocol';
import { maxDecodedBytes, messageOf, type DecodedRecord, type Decoding } from './decoding.ts';

type AnyMessage = Pick<protocol.Message, 'name' | 'versions' | 'decode' | 'recordType'>;
type RecordTypes = ReadonlyMap<number | undefined, { readonly key: AnyMessage; readonly value: AnyMessage }>;

/** Limits the decoding time, because clients choose the content of group metadata. */
const limits = { maxElements: 20_000 };

const messages = new Map(
  Object.values(protocol).flatMap((one) => (one instanceof protocol.Message ? [[one.name, one as AnyMessage]] : [])),
);

/** Returns the key and value schemas whose names match, by record type. */
function recordTypes(names: RegExp): RecordTypes {
  return new Map(
    [...messages.values()].flatMap((key) => {
      const value = key.name.endsWith('Key') ? messages.get(key.name.replace(/Key$/, 'Value')) : undefined;
      return value !== undefined && names.test(key.name) ? [[key.recordType, { key, value }]] : [];
    }),
  );
}

const topics = new Map<string, RecordTypes>([
  [offsetsTopic, recordTypes(/OffsetCommit|Group/)],
  [transactionTopic, recordTypes(/^TransactionLog/)],
  [shareStateTopic, recordTypes(/^Share(Snapshot|Update)/)],
]);

export function isDecodedInternally(topic: string): boolean {
  return topics.has(topic);
}

export function decodeInternal(topic: string, { key, value }: Pick<protocol.Record, 'key' | 'value'>): DecodedRecord {
  if (key === null || key.length < 2) return {};
  const schemas = topics.get(topic)?.get(key.readInt16BE(0));
  if (schemas === undefined) return { key: { error: `Unknown record type ${key.readInt16BE(0)}` } };
  const type = schemas.key.name.replace(/Key$/, '');
  return {
    key: decoding(key, () => ({ type, ...(schemas.key.decode(Chunks.of(key), 0, 2, limits) as object) })),
    value: value === null ? undefined : decoding(value, () => readable(schemas.value, versioned(schemas.value, value))),
  };
}

function decoding(bytes: Buffer, decode: () => object): Decoding {
  if (bytes.length > maxDecodedBytes) return { error: `Cannot decode more than ${maxDecodedBytes} bytes` };
  try {
    return { format: 'Kafka', json: JSON.stringify(withoutBytes(decode())) };
  } catch (error) {
    return { error: `Cannot decode the record: ${messageOf(error)}` };
  }
}

/** Decodes bytes that start with a version. A newer version only adds fields at the end. */
function versioned(message: AnyMessage, bytes: Buffer): object {
  return message.decode(Chunks.of(bytes), Math.min(bytes.readInt16BE(0), message.versions.max), 2, limits) as object;
}

/** Replaces the transaction status with its name, and decodes the subscriptions and assignments of classic groups. */
function readable(message: AnyMessage, value: object): object {
  if (message === protocol.TransactionLogValue) {
    const { transactionStatus: status } = value as protocol.ValueOf<typeof protocol.TransactionLogValue>;
    return { ...value, transactionStatus: transactionStatuses[status] ?? status };
  }
  if (message !== protocol.GroupMetadataValue) return value;
  const { protocolType, members } = value as protocol.ValueOf<typeof protocol.GroupMetadataValue>;
  if (protocolType !== 'consumer') return value;
  // Decode a limited number of bytes in total, because each embedded message has its own limit on elements.
  let bytesLeft = 64 * 1024;
  const embedded = (schema: AnyMessage, bytes: Buffer): object => {
    bytesLeft -= bytes.length;
    if (bytesLeft < 0 || bytes.length < 2) return bytes;
    try {
      return versioned(schema, bytes);
    } catch {
      // The broker does not validate these bytes, so show them as they are.
      return bytes;
    }
  };
  return {
    ...value,
    members: members.map((member) => ({
      ...member,
      subscription: embedded(protocol.ConsumerProtocolSubscription, member.subscription),
      assignment: embedded(protocol.ConsumerProtocolAssignment, member.assignment),
    })),
  };
}

function withoutBytes(value: unknown): unknown {
  if (typeof value === 'bigint') return String(value);
  if (typeof value !== 'object' || value === null) return value;
  if (Buffer.isBuffer(value)) return value.toString('base64');
  if (Array.isArray(value)) return value.map(withoutBytes);
  return Object.fromEntries(Object.entries(value).map(([name, one]) => [name, withoutBytes(one)]));
}
