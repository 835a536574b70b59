/** Messages as programs give them to kafkajs, and what it says of where they went. */
import type { PlainRecord, RecordMetadata as ClientRecordMetadata } from '@tidelog/client';
import { KafkaJSNonRetriableError } from '../errors.ts';
import type { CompressionTypes } from '../numbers.ts';

export interface IHeaders {
  [key: string]: Buffer | string | (Buffer | string)[] | undefined;
}

export interface Message {
  key?: Buffer | string | null;
  value: Buffer | string | null;
  partition?: number;
  headers?: IHeaders;
  timestamp?: string;
}

interface SendSettings {
  acks?: number;
  timeout?: number;
  compression?: CompressionTypes | undefined;
}

export interface ProducerRecord extends SendSettings {
  topic: string;
  messages: Message[];
}

export interface TopicMessages {
  topic: string;
  messages: Message[];
}

export interface ProducerBatch extends SendSettings {
  topicMessages?: TopicMessages[];
}

export interface RecordMetadata {
  topicName: string;
  partition: number;
  errorCode: number;
  offset?: string;
  timestamp?: string;
  baseOffset?: string;
  logAppendTime?: string;
  logStartOffset?: string;
}

/** With the time that the program or this package gives it: another one in the end is the broker's. */
export type WrittenRecord = PlainRecord & { readonly timestamp: number };

/** Throws what is wrong with a batch before anything of it is sent. */
export function checkTopicMessages(topicMessages: readonly TopicMessages[]): void {
  for (const { topic, messages } of topicMessages) {
    if (typeof topic !== 'string' || topic === '') throw new KafkaJSNonRetriableError('a topic is needed to send to');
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

/** Programs in JavaScript send numbers too, and get them back as text. */
function bytesOf(value: Buffer | string | null): Buffer | string | null {
  return value === null || typeof value === 'string' || Buffer.isBuffer(value) ? value : String(value);
}

function headerPairs(headers: IHeaders): [string, Buffer | string | null][] {
  return Object.entries(headers).flatMap(([name, value]) => {
    const values = Array.isArray(value) ? value : [value];
    return values.map((one): [string, Buffer | string | null] => [name, bytesOf(one ?? null)]);
  });
}

/** One entry for each partition that was written to. */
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
