/** Converts records to kafkajs messages, which have string offsets and timestamps and an object of headers. */
import type { Message } from '@tidelog/client';
import type { IHeaders } from '../producer/record.ts';

interface MessageSetEntry {
  key: Buffer | null;
  value: Buffer | null;
  timestamp: string;
  attributes: number;
  offset: string;
  size: number;
  headers?: never;
}

interface RecordBatchEntry {
  key: Buffer | null;
  value: Buffer | null;
  timestamp: string;
  attributes: number;
  offset: string;
  headers: IHeaders;
  size?: never;
  /** The record format version. kafkajs also sets it, although its types omit it. */
  magicByte?: 2;
}

/**
 * A consumed message. `offset` and `timestamp` are decimal strings. The variant without headers describes the message
 * format before Kafka 0.11 and is never returned.
 */
export type KafkaMessage = MessageSetEntry | RecordBatchEntry;

/** Creates a plain object without getters, because applications modify and copy messages. */
export function kafkaMessage({ key, value, timestamp, offset, headers }: Message): KafkaMessage {
  return {
    magicByte: 2,
    key,
    value,
    timestamp: textOf(timestamp),
    attributes: 0,
    offset: String(offset),
    headers: headers.length === 0 ? {} : headersOf(headers),
  };
}

let lastTimestamp = -1;
let lastText = '-1';

/**
 * Converts a timestamp to a string and caches the last one. Consecutive records often share a timestamp, and this
 * conversion is the most expensive part of creating a message.
 */
function textOf(timestamp: number): string {
  if (timestamp !== lastTimestamp) {
    lastTimestamp = timestamp;
    lastText = String(timestamp);
  }
  return lastText;
}

/**
 * The maximum number of headers that are converted. The limit is needed because a compressed record can contain more
 * headers than would fit in memory once decoded.
 */
const maxHeaders = 100_000;

/** Converts the first 100,000 headers to an object. A repeated name maps to an array of values. */
function headersOf(pairs: Message['headers']): IHeaders {
  const headers = new Map<string, Buffer | Buffer[]>();
  for (const { key, value } of pairs.length > maxHeaders ? pairs.slice(0, maxHeaders) : pairs) {
    const name = key.toString();
    const one = value as Buffer;
    const before = headers.get(name);
    if (before === undefined) headers.set(name, one);
    else if (Array.isArray(before)) before.push(one);
    else headers.set(name, [before, one]);
  }
  return Object.fromEntries(headers);
}
