/** Writes the 61-byte header of a batch whose records are already in place, and computes the CRC. */
import { crc32c } from '@tidelog/base';
import { batchLengthOverhead, crcStart, type BatchHeader } from './batch-header.ts';

export type BatchHeaderInput = Pick<
  BatchHeader,
  | 'baseOffset'
  | 'partitionLeaderEpoch'
  | 'attributes'
  | 'lastOffsetDelta'
  | 'baseTimestamp'
  | 'maxTimestamp'
  | 'producerId'
  | 'producerEpoch'
  | 'baseSequence'
  | 'recordCount'
>;

/** Writes the header into `batch`, which must span exactly the whole batch. */
export function writeBatchHeader(batch: Buffer, header: BatchHeaderInput): void {
  writeInt64(batch, 0, header.baseOffset);
  batch.writeInt32BE(batch.length - batchLengthOverhead, 8);
  batch.writeInt32BE(header.partitionLeaderEpoch, 12);
  batch[16] = 2;
  batch.writeInt16BE(header.attributes, 21);
  batch.writeInt32BE(header.lastOffsetDelta, 23);
  writeInt64(batch, 27, header.baseTimestamp);
  writeInt64(batch, 35, header.maxTimestamp);
  writeInt64(batch, 43, header.producerId);
  batch.writeInt16BE(header.producerEpoch, 51);
  batch.writeInt32BE(header.baseSequence, 53);
  batch.writeInt32BE(header.recordCount, 57);
  batch.writeUInt32BE(crc32c(batch.subarray(crcStart)), 17);
}

function writeInt64(bytes: Buffer, at: number, value: number): void {
  bytes.writeInt32BE(Math.floor(value / 0x1_0000_0000), at);
  bytes.writeUInt32BE(value >>> 0, at + 4);
}
