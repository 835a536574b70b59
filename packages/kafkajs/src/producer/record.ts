/** Converts between kafkajs messages and results and the client's records. */
import { ErrorCode, type PlainRecord, type RecordMetadata as ClientRecordMetadata } from '@tidelog/client';
import type { CompressionTypes } from '../enums.ts';
import { KafkaJSNonRetriableError } from '../errors.ts';
import { bytesOf } from '../inputs.ts';
import { protocolError } from '../translate-error.ts';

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
export type RecordMetadata = {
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
};

/** The send methods that producers and transactions share. */
export type Sender = {
  /**
   * Sends messages to one topic. Resolves with one entry per partition written, or with none if `acks` is 0. The
   * messages for a partition form one record batch, so the broker writes all of them or none.
   *
   * @throws {KafkaJSError} If the producer is not connected.
   * @throws {KafkaJSNumberOfRetriesExceeded} If a retriable failure persists. The messages may have been written.
   * @throws {KafkaJSProtocolError} If the broker rejects a batch, for example with `MESSAGE_TOO_LARGE`.
   * @throws {KafkaJSNonRetriableError} For an invalid topic or message. Nothing is written.
   */
  send(record: ProducerRecord): Promise<RecordMetadata[]>;
  /** Sends messages to several topics. The result and errors are those of {@link send}. */
  sendBatch(batch: ProducerBatch): Promise<RecordMetadata[]>;
};

/**
 * @internal A record that always has an explicit timestamp, so that LogAppendTime topics can be detected. If the
 * acknowledgment reports a different timestamp, that timestamp is the broker's append time.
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

/**
 * A request size limit that is high enough never to apply, because kafkajs leaves it to the broker to reject oversized
 * records. It equals the broker's default socket.request.max.bytes.
 */
export const maxRequestBytes = 100 * 1024 * 1024;

/**
 * @internal Converts and validates one topic's messages. The records of each partition are consecutive and form an
 * atomic group. The client must accept every record, because it would otherwise send an incomplete group.
 */
export function recordsOf(messages: readonly Message[], partitionOf: (message: Message) => number): WrittenRecord[] {
  const records: WrittenRecord[] = [];
  for (const [partition, group] of Map.groupBy(messages, (message) => partitionOf(message))) {
    let bytes = 0;
    for (const [index, message] of group.entries()) {
      const record = recordOf(message, partition, index === 0 ? 'first' : 'next');
      bytes += (record.key?.length ?? 0) + (record.value?.length ?? 0);
      records.push(record);
    }
    if (bytes <= maxRequestBytes) continue;
    const text = `Cannot send ${bytes} bytes to partition ${partition}: the limit is ${maxRequestBytes} bytes`;
    throw protocolError(ErrorCode.MESSAGE_TOO_LARGE, text);
  }
  return records;
}

function recordOf(message: Message, partition: number, atomic: PlainRecord['atomic']): WrittenRecord {
  const { key, value, headers } = message;
  const timestamp = Number(message.timestamp || Date.now());
  if (!Number.isSafeInteger(timestamp) || timestamp < -1) {
    throw new KafkaJSNonRetriableError(`Invalid timestamp ${message.timestamp}: expected milliseconds as an integer`);
  }
  return {
    key: bytesOf('key', key),
    // kafkajs replaces a lone surrogate, which the client would reject.
    value: typeof value === 'string' ? value.toWellFormed() : bytesOf('value', value),
    headers: headers === undefined || headers === null ? undefined : headerPairs(headers),
    timestamp,
    partition,
    atomic,
  };
}

function headerPairs(headers: IHeaders): [string, Buffer | string | null][] {
  return Object.entries(headers).flatMap(([name, value]) => {
    const values = Array.isArray(value) ? value : [value];
    return values.map((one): [string, Buffer | string | null] => [name, bytesOf('header value', one)]);
  });
}

/**
 * @internal Returns one kafkajs `RecordMetadata` per partition that was written to. Each describes the record with the
 * lowest offset in that partition.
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
