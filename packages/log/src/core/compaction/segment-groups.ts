/**
 * Groups adjacent segments so that the cleaner can merge each group into one segment. A group stays within the segment
 * and index size limits, and within the range of the 32-bit relative offsets in the indexes.
 *
 * Retention deletes only whole segments, and a segment expires with its newest record. If each cleaning merged newer
 * records into the oldest segment, nothing would ever expire. A group therefore covers a small part of the retention.
 */
import { offsetEntryBytes, timeEntryBytes } from '../index-entries.ts';
import type { LogConfig } from '../log-config.ts';

export interface GroupedSegment {
  readonly baseOffset: number;
  readonly sizeInBytes: number;
  readonly indexEntries: number;
  readonly timeIndexEntries: number;
  /** The time from which retention.ms counts. */
  readonly newestTime: number;
}

type GroupConfig = Pick<
  LogConfig,
  'segmentBytes' | 'segmentIndexBytes' | 'cleanupPolicy' | 'retentionMs' | 'retentionBytes'
>;

const int32Max = 0x7fff_ffff;
/**
 * The maximum number of segments in a group. Replacing a group renames all of its files synchronously, so a larger
 * group would block the event loop.
 */
const segmentsPerGroup = 64;
/** A group covers at most a tenth of retention.ms and of retention.bytes. */
const groupsPerRetention = 10;

/** Returns groups of consecutive segments. `endOffset` is the base offset of the segment after the last one. */
export function groupSegments<S extends GroupedSegment>(
  segments: readonly S[],
  endOffset: number,
  config: GroupConfig,
): S[][] {
  const sizeMax = maxGroupBytes(config);
  const indexMax = Math.floor(config.segmentIndexBytes / offsetEntryBytes);
  const timeIndexMax = Math.floor(config.segmentIndexBytes / timeEntryBytes) - 1;
  const groups: S[][] = [];
  let group: S[] = [];
  let size = 0;
  let index = 0;
  let timeIndex = 0;
  for (const [at, segment] of segments.entries()) {
    const lastOffset = (segments[at + 1]?.baseOffset ?? endOffset) - 1;
    size += segment.sizeInBytes;
    index += segment.indexEntries;
    timeIndex += segment.timeIndexEntries;
    const [first] = group;
    const fits = size <= sizeMax && index <= indexMax && timeIndex <= timeIndexMax && group.length < segmentsPerGroup;
    const isClose =
      first !== undefined &&
      lastOffset - first.baseOffset <= int32Max &&
      expiryPeriodOf(first, config) === expiryPeriodOf(segment, config);
    if (fits && isClose) {
      group.push(segment);
      continue;
    }
    group = [segment];
    groups.push(group);
    size = segment.sizeInBytes;
    index = segment.indexEntries;
    timeIndex = segment.timeIndexEntries;
  }
  return groups;
}

function maxGroupBytes({ segmentBytes, cleanupPolicy, retentionBytes }: GroupConfig): number {
  const expires = cleanupPolicy.includes('delete') && retentionBytes >= 0;
  return expires ? Math.min(segmentBytes, retentionBytes / groupsPerRetention) : segmentBytes;
}

/**
 * Divides time into fixed periods. A limit on the distance between two neighbors would not be enough, because the
 * merged segment could then move forward by that distance in every cleaning.
 */
function expiryPeriodOf({ newestTime }: GroupedSegment, { cleanupPolicy, retentionMs }: GroupConfig): number {
  const expires = cleanupPolicy.includes('delete') && retentionMs >= 0;
  return expires ? Math.floor(newestTime / Math.max(1, retentionMs / groupsPerRetention)) : 0;
}
