/**
 * Groups adjacent segments so that the cleaner can merge each group into one segment. A group stays within the segment
 * and index size limits, and within the range of the 32-bit relative offsets in the indexes.
 */
export interface GroupedSegment {
  readonly baseOffset: number;
  readonly sizeInBytes: number;
  readonly indexEntries: number;
  readonly timeIndexEntries: number;
}

export interface GroupLimits {
  readonly segmentBytes: number;
  readonly segmentIndexBytes: number;
}

const int32Max = 0x7fff_ffff;
/**
 * The maximum number of segments in a group. Replacing a group renames all of its files synchronously, so a larger
 * group would block the event loop.
 */
const segmentsPerGroup = 64;

/** Returns groups of consecutive segments. `endOffset` is the base offset of the segment after the last one. */
export function groupSegments<S extends GroupedSegment>(
  segments: readonly S[],
  endOffset: number,
  { segmentBytes, segmentIndexBytes }: GroupLimits,
): S[][] {
  const indexMax = Math.floor(segmentIndexBytes / 8);
  const timeIndexMax = Math.floor(segmentIndexBytes / 12) - 1;
  const groups: S[][] = [];
  let group: S[] = [];
  let baseOffset = 0;
  let size = 0;
  let index = 0;
  let timeIndex = 0;
  for (const [at, segment] of segments.entries()) {
    const lastOffset = (segments[at + 1]?.baseOffset ?? endOffset) - 1;
    size += segment.sizeInBytes;
    index += segment.indexEntries;
    timeIndex += segment.timeIndexEntries;
    const fits = size <= segmentBytes && index <= indexMax && timeIndex <= timeIndexMax;
    if (group.length > 0 && fits && group.length < segmentsPerGroup && lastOffset - baseOffset <= int32Max) {
      group.push(segment);
      continue;
    }
    group = [segment];
    groups.push(group);
    baseOffset = segment.baseOffset;
    size = segment.sizeInBytes;
    index = segment.indexEntries;
    timeIndex = segment.timeIndexEntries;
  }
  return groups;
}
