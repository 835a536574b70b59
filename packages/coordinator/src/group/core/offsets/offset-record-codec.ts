/**
 * A decoder for offset commit records (types 0 and 1). It is hand-written for speed, because a new coordinator may have
 * to load a million such records before it can serve requests. A name that repeats in consecutive records is decoded
 * only once.
 *
 *    key    type i16 = 0|1 | group i16+bytes | topic i16+bytes | partition i32
 *    value  version i16 | offset i64 | leaderEpoch i32 (v3) | metadata | commitTimestamp i64 | expireTimestamp i64 (v1)
 *           metadata is i16+bytes, or uvarint(n+1)+bytes from v4. v4 ends in tagged fields; tag 0 is the topic ID
 */
import { Chunks, zeroUuid } from '@tidelog/base';
import { OffsetCommitValue } from '@tidelog/protocol';
import { prefixBytes } from '../../../runtime/core/record-format.ts';
import type { CommittedOffset, OffsetRecord } from '../group-records.ts';

export const offsetRecordTypes: ReadonlySet<number> = new Set([0, 1]);
/** The value version that the coordinator writes, and that the fast path reads. */
export const offsetVersion = 4;

/** Field sizes in bytes. `tagHeader` is the number of tags, the first tag and its size. */
const sizeOf = { length: 2, timestamp: 8, tagHeader: 3, uuid: 16 } as const;
/** The positions of the fields that precede the first string of the key and of the value. */
const keyAt = { groupLength: 2, group: 4 } as const;
const valueAt = { offset: 2, leaderEpoch: 10, metadataLength: 14, metadata: 15 } as const;
const minValueBytes = 24;
const maxOneByteVarint = 0x7f;
const topicIdTag = 0;

export class OffsetRecordReader {
  readonly #group = new RecentText();
  readonly #topic = new RecentText();
  readonly #metadata = new RecentText();
  readonly #topicId = new RecentUuid();

  /** Decodes a record of one of the `offsetRecordTypes`. Throws ProtocolError or RangeError if it is malformed. */
  read(key: Buffer, value: Buffer | null): OffsetRecord {
    const groupLength = nameLengthAt(key, keyAt.groupLength);
    const topicAt = keyAt.group + groupLength + sizeOf.length;
    const topicLength = nameLengthAt(key, topicAt - sizeOf.length);
    return {
      type: 'offset',
      groupId: this.#group.read(key, keyAt.group, groupLength),
      topic: this.#topic.read(key, topicAt, topicLength),
      partition: key.readInt32BE(topicAt + topicLength),
      value: value === null ? null : this.#value(value),
    };
  }

  #value(value: Buffer): CommittedOffset {
    if (value.readInt16BE(0) !== offsetVersion || value.length < minValueBytes) return slowValue(value);
    const lengthVarint = value[valueAt.metadataLength] as number;
    if (lengthVarint > maxOneByteVarint) return slowValue(value);
    const metadataLength = lengthVarint - 1;
    const timestampAt = valueAt.metadata + metadataLength;
    const tagsAt = timestampAt + sizeOf.timestamp;
    if (metadataLength < 0 || tagsAt >= value.length) return slowValue(value);
    // The fast path handles no tags, or only the 16-byte topic ID (tag 0) that Tidelog and Kafka write.
    const tags = value[tagsAt] as number;
    const idAt = tagsAt + sizeOf.tagHeader;
    const hasIdTag = tags === 1 && value[tagsAt + 1] === topicIdTag && value[tagsAt + 2] === sizeOf.uuid;
    const hasId = hasIdTag && value.length >= idAt + sizeOf.uuid;
    if (tags !== 0 && !hasId) return slowValue(value);
    return {
      offset: int64(value, valueAt.offset),
      leaderEpoch: value.readInt32BE(valueAt.leaderEpoch),
      metadata: metadataLength === 0 ? '' : this.#metadata.read(value, valueAt.metadata, metadataLength),
      commitTimestamp: int64(value, timestampAt),
      expireTimestamp: -1,
      topicId: hasId ? this.#topicId.read(value, idAt) : zeroUuid,
    };
  }
}

/** Reads an int64 and clamps it to the safe integer range, as the protocol codecs do. */
function int64(bytes: Buffer, at: number): number {
  const value = bytes.readInt32BE(at) * 0x1_0000_0000 + bytes.readUInt32BE(at + 4);
  return Math.max(Number.MIN_SAFE_INTEGER, Math.min(value, Number.MAX_SAFE_INTEGER));
}

function nameLengthAt(key: Buffer, at: number): number {
  const length = key.readInt16BE(at);
  if (length < 0) throw new RangeError(`invalid name length ${length} in the key of an offset commit record`);
  return length;
}

function slowValue(value: Buffer): CommittedOffset {
  const decoded = OffsetCommitValue.decode(Chunks.of(value), value.readInt16BE(0), prefixBytes);
  const { offset, leaderEpoch, metadata, commitTimestamp, expireTimestamp, topicId } = decoded;
  return { offset, leaderEpoch, metadata, commitTimestamp, expireTimestamp, topicId };
}

/** Returns true if `wanted` occurs at position `at`. For short inputs, a loop is faster than Buffer.compare. */
function isAt(bytes: Buffer, at: number, wanted: Buffer, length: number): boolean {
  if (wanted.length !== length) return false;
  for (let i = length - 1; i >= 0; i--) if (bytes[at + i] !== wanted[i]) return false;
  return true;
}

/** Decodes UTF-8 strings and caches the most recent one. */
class RecentText {
  #bytes: Buffer = Buffer.alloc(0);
  #text = '';

  read(bytes: Buffer, at: number, length: number): string {
    if (isAt(bytes, at, this.#bytes, length)) return this.#text;
    this.#text = bytes.toString('utf8', at, at + length);
    // Copy the bytes so that the cache does not keep the whole record batch in memory.
    this.#bytes = Buffer.from(bytes.subarray(at, at + length));
    return this.#text;
  }
}

class RecentUuid {
  #bytes: Buffer = Buffer.alloc(sizeOf.uuid);
  #uuid = zeroUuid;

  read(bytes: Buffer, at: number): string {
    if (isAt(bytes, at, this.#bytes, sizeOf.uuid)) return this.#uuid;
    this.#bytes = Buffer.from(bytes.subarray(at, at + sizeOf.uuid));
    this.#uuid = this.#bytes.toString('base64url');
    return this.#uuid;
  }
}
