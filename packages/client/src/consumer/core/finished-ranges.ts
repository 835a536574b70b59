/**
 * Encodes the records that have finished beyond a committed offset, for the commit's metadata:
 *
 *   finished:1:<topic ID>:<committed offset>:<leader epoch>:<unfinished offsets>
 *
 * Each unfinished offset is stored as its distance from the previous one, in an exponential Golomb code of order 1,
 * with six bits per base64url digit. The code of a sum is never longer than the codes of its parts. A list that fits
 * therefore still fits after any of its records have finished, in any order.
 */
import { zeroUuid, type Uuid } from '@tidelog/base';
import { finishedRangesPrefix } from '@tidelog/protocol';

/**
 * Ascending offsets that may still need processing. The records between the committed offset and the last entry are
 * finished unless they are listed, and no later record is. Any prefix of the list is valid too, and only repeats more.
 */
export type UnfinishedOffsets = readonly number[];

/** The commit that finished ranges belong to. They mean nothing beside any other. */
interface RangesCommit {
  readonly topicId: Uuid | undefined;
  readonly offset: number;
  /** The epoch of a fetched record that is at or after the last finished one. */
  readonly leaderEpoch: number;
}

const version = 1;
const digits = 'ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789-_';
const bitsPerDigit = 6;
/** The default of offset.metadata.max.bytes. */
const maxMetadataBytes = 4096;
const maxHeaderBytes = 64;
const maxBits = bitsPerDigit * (maxMetadataBytes - maxHeaderBytes);

/** No longer list fits. */
export const maxUnfinishedOffsets: number = maxBits / distanceBits(1);
/**
 * The bits for the distances between the delivered, unfinished records. Three distances of any size come on top: those
 * of the first record, of the record that is delivered next, and of the list's end.
 */
export const maxReadAheadBits: number = maxBits - 3 * distanceBits(Number.MAX_SAFE_INTEGER - 1);

/** Returns the length of the code for a distance of at least 1. */
export function distanceBits(distance: number): number {
  return 2 * widthOf(distance + 1) - 2;
}

/** Returns an empty string without ranges, or if a reader could not verify them. Omits what does not fit. */
export function encodeFinishedRanges(commit: RangesCommit, unfinished: UnfinishedOffsets): string {
  const header = headerOf(commit);
  if (header === undefined || unfinished.length === 0) return '';
  let bits = '';
  let previous = commit.offset - 1;
  for (const offset of unfinished) {
    const length = distanceBits(offset - previous);
    if (bits.length + length > maxBits) break;
    bits += (offset - previous + 1).toString(2).padStart(length, '0');
    previous = offset;
  }
  let text = header;
  for (let at = 0; at < bits.length; at += bitsPerDigit)
    text += digits.charAt(Number.parseInt(bits.slice(at, at + bitsPerDigit).padEnd(bitsPerDigit, '0'), 2));
  return text;
}

/** Returns an empty list unless the metadata is well-formed and was written for exactly this commit. */
export function decodeFinishedRanges(commit: RangesCommit, metadata: string): UnfinishedOffsets {
  const header = headerOf(commit);
  if (header === undefined || !metadata.startsWith(header)) return [];
  const text = metadata.slice(header.length);
  if (metadata.length > maxMetadataBytes || !/^[\w-]+$/.test(text)) return [];
  const bits = Array.from(text, (digit) => digits.indexOf(digit).toString(2).padStart(bitsPerDigit, '0')).join('');
  const unfinished: number[] = [];
  let offset = commit.offset - 1;
  let at = 0;
  for (let start = bits.indexOf('1'); start >= 0; start = bits.indexOf('1', at)) {
    at = start + (start - at) + 2;
    offset += Number.parseInt(bits.slice(start, at), 2) - 1;
    if (at > bits.length || !Number.isSafeInteger(offset)) return [];
    unfinished.push(offset);
  }
  return unfinished;
}

/** Returns undefined if the broker has no topic IDs (before Kafka 2.8), or if the leader epoch is unknown. */
function headerOf({ topicId = zeroUuid, offset, leaderEpoch }: RangesCommit): string | undefined {
  if (topicId === zeroUuid || leaderEpoch < 0) return undefined;
  return `${finishedRangesPrefix}${version}:${topicId}:${offset}:${leaderEpoch}:`;
}

/** Returns the number of binary digits. */
function widthOf(value: number): number {
  return value < 2 ** 32 ? 32 - Math.clz32(value) : value.toString(2).length;
}
