/** The parts of the record batch format that the log reads or writes without a `BatchHeader`. */
import { batchHeaderLength } from '@tidelog/protocol';

export const currentMagic = 2;
/** The size of the base offset and length fields, which the batch length excludes. */
export const lengthOverhead = 12;
/** The batch length of a batch without records. */
export const minBatchLength: number = batchHeaderLength - lengthOverhead;

/** The byte position of each field in the header. */
export const headerField = {
  batchLength: 8,
  magic: 16,
  crc: 17,
  attributes: 21,
  lastOffsetDelta: 23,
  baseTimestamp: 27,
  maxTimestamp: 35,
  recordCount: 57,
} as const;
