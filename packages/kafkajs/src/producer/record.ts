/** Converts between kafkajs messages and results and the client's records. */
import type { PlainRecord, RecordMetadata as ClientRecordMetadata } from '@tidelog/client';
import type { CompressionTypes } from '../enums.ts';
import { KafkaJSNonRetriableError } from '../errors.ts';

/** Message headers by name. An array holds the values of a repeated header. */
export interface IHeaders {
  [key: string]: Buffer | string | (Buffer | string)[] | undefined;
}

/** A message to produce. Strings are encoded as UTF-8. */
export interface Message {
  /** The message key. By default, messages with the same key go to the same partition. */
  key?: Buffer | string | null;
  /** The message value. `null` is a tombstone. */
  value: Buffer | string | null;
  /** The target partition. By default the partitioner chooses it. */
  partition?: number;
  /** The message headers. */
  headers?: IHeaders;
  /**
   * Milliseconds since the Unix epoch, as a decimal string.
   * @defaultValue The current time.
   */
  timestamp?: string;
}

interface SendSettings {
  /**
   * The required acknowledgments: -1 for all in-sync replicas, 1 for the leader, 0 for none.
   * @defaultValue -1
   */
  acks?: number;
  /** Accepted for compatibility with kafkajs and ignored. */
  timeout?: number;
  /**
   * The compression codec.
   * @defaultValue `CompressionTypes.None`
   */
  compression?: CompressionTypes | undefined;
}

/** The argument of `send()`. */
export interface ProducerRecord extends SendSettings {
  /** The topic name. */
  topic: string;
  /** The messages to send, in order. */
  messages: Message[];
}

/** The messages for one topic in a {@link ProducerBatch}. */
export interface TopicMessages {
  /** The topic name. */
  topic: string;
  /** The messages to send, in order. */
  messages: Message[];
}

/** The argument of `sendBatch()`. */
export interface ProducerBatch extends SendSettings {
  /** The messages to send, grouped by topic. */
  topicMessages?: TopicMessages[];
}

/** The result of a send for one partition. */
export interface RecordMetadata {
  /** The topic name. */
  topicName: string;
  /** The partition number. */
  partition: number;
  /** Always 0. A failed send rejects instead. */
  errorCode: number;
  /** Declared for compatibility with kafkajs and never set. */
  offset?: string;
  /** Declared for compatibility with kafkajs and never set. */
  timestamp?: string;
  /** The offset of the first message that this send wrote to the partition. */
  baseOffset?: string;
  /** The broker's timestamp for a LogAppendTime topic, otherwise `'-1'`. */
  logAppendTime?: string;
  /** The partition's log start offset. */
  logStartOffset?: string;
}

/**
 * A record that always has an explicit timestamp, so that LogAppendTime topics can be detected. If the acknowledgment
 * reports a different timestamp, that timestamp is the broker's append time.
 */
export type WrittenRecord = PlainRecord & { readonly timestamp: number };

/** Validates a batch before any of it is sent. */
export function checkTopicMessages(topicMessages: readonly TopicMessages[]): void {
  for (const { topic, messages } of topicMessages) {
    if (typeof topic !== 'string' || topic === '')
      throw new KafkaJSNonRetriableError('Invalid topic: expected a non-empty string');
    if (!Array.isArray(messages)) {
      throw new KafkaJSNonRetriableError(`Invalid messages array [${String(messages)}] for topic "${topic}"`);
    }
    const empty = messages.find(({ value }) => value === undefined);
    if (empty === undefined) continue;
    throw new KafkaJSNonRetriableError(`Invalid message without value for topic "${topic}": ${JSON.stringify(empty)}`);
  }
}

export function recordOf({ key, value, headers, timestamp }: Message, partition: number | undefined): WrittenRecord {
  return {
    key: bytesOf(key ?? null),
    value: bytesOf(value),
    headers: headers === undefined || headers === null ? undefined : headerPairs(headers),
    timestamp: timestamp === undefined || timestamp === null ? Date.now() : Number(timestamp),
    partition,
  };
}

/** Converts other types to strings, because JavaScript callers also send numbers. */
function bytesOf(value: Buffer | string | null): Buffer | string | null {
  return value === null || typeof value === 'string' || Buffer.isBuffer(value) ? value : String(value);
}

function headerPairs(headers: IHeaders): [string, Buffer | string | null][] {
  return Object.entries(headers).flatMap(([name, value]) => {
    const values = Array.isArray(value) ? value : [value];
    return values.map((one): [string, Buffer | string | null] => [name, bytesOf(one ?? null)]);
  });
}

/**
 * Returns one kafkajs `RecordMetadata` per partition that was written to. Each describes the record with the lowest
 * offset in that partition.
 */
export function metadataOf(
  records: readonly WrittenRecord[],
  deliveries: readonly ClientRecordMetadata[],
): RecordMetadata[] {
  const first = new Map<
    string,
    { readonly delivery: ClientRecordMetadata; readonly record: WrittenRecord | undefined }
  >();
  for (const [index, delivery] of deliveries.entries()) {
    const key = `${delivery.partition} ${delivery.topic}`;
    const known = first.get(key);
    if (known !== undefined && known.delivery.offset <= delivery.offset) continue;
    first.set(key, { delivery, record: records[index] });
  }
  return Array.from(first.values(), ({ delivery, record }) => ({
    topicName: delivery.topic,
    partition: delivery.partition,
    errorCode: 0,
    baseOffset: String(delivery.offset),
    logAppendTime: delivery.timestamp === record?.timestamp ? '-1' : String(delivery.timestamp),
    logStartOffset: String(delivery.logStartOffset),
  }));
}
