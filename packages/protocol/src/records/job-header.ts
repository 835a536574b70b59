/**
 * The optional header of a job record (docs/design/queues.md). The record's key is the job ID, its value the payload,
 * and its timestamp the creation time.
 *
 *   priority | attempts | at      | delayMs | addId   | name
 *   int8       int32      float64   float64   float64   UTF-8
 */
import type { RecordCursor } from './record-cursor.ts';
import type { RecordHeader } from './records-of.ts';
import { readVarint } from './varint.ts';

export const jobHeaderName = '__job';
export const maxJobIdBytes = 255;
/** Priority 1 runs first. */
export const jobPriorities = { highest: 1, normal: 3, lowest: 5 } as const;

export interface JobHeader {
  readonly name: string;
  readonly priority: number;
  /** 0 leaves the limit to the worker. */
  readonly attempts: number;
  /** The job is due at this time or `delayMs` after its timestamp, whichever is later. */
  readonly at: number;
  readonly delayMs: number;
  /** A random number by which a client recognizes its own job after a lost response, or 0. */
  readonly addId: number;
}

export type JobTiming = Pick<JobHeader, 'priority' | 'at' | 'delayMs'>;

const nameAt = 29;
const headerKey = Buffer.from(jobHeaderName);
const defaults: JobHeader = { name: '', priority: jobPriorities.normal, attempts: 0, at: 0, delayMs: 0, addId: 0 };

export function encodeJobHeader({ name, priority, attempts, at, delayMs, addId }: JobHeader): Buffer {
  const bytes = Buffer.allocUnsafe(nameAt + Buffer.byteLength(name));
  bytes.writeInt8(priority, 0);
  bytes.writeInt32BE(attempts, 1);
  bytes.writeDoubleBE(at, 5);
  bytes.writeDoubleBE(delayMs, 13);
  bytes.writeDoubleBE(addId, 21);
  bytes.write(name, nameAt);
  return bytes;
}

/** Returns the defaults if the header is missing or too short. The numbers are not validated. */
export function jobHeaderOf(headers: readonly RecordHeader[]): JobHeader {
  const bytes = headers.find(({ key }) => headerKey.equals(key))?.value ?? null;
  if (bytes === null || bytes.length < nameAt) return defaults;
  const { priority, at, delayMs } = timingAt(bytes, 0);
  return {
    priority,
    attempts: bytes.readInt32BE(1),
    at,
    delayMs,
    addId: bytes.readDoubleBE(21),
    name: bytes.toString('utf8', nameAt),
  };
}

/** Like `jobHeaderOf` for a validated record, but creates no Buffer or string, because a leader replays millions. */
export function jobTimingOf({ bytes, headersAt, headerCount, end }: RecordCursor): JobTiming {
  const position = { at: headersAt };
  for (let left = headerCount; left > 0; left--) {
    const keyLength = readVarint(bytes, position, end);
    let isMatch = keyLength === headerKey.length;
    for (let index = 0; isMatch && index < keyLength; index++)
      isMatch = bytes[position.at + index] === headerKey[index];
    position.at += keyLength;
    const length = readVarint(bytes, position, end);
    if (isMatch) return length < nameAt ? defaults : timingAt(bytes, position.at);
    position.at += Math.max(0, length);
  }
  return defaults;
}

function timingAt(bytes: Buffer, start: number): JobTiming {
  return {
    priority: bytes.readInt8(start),
    at: bytes.readDoubleBE(start + 5),
    delayMs: bytes.readDoubleBE(start + 13),
  };
}
