/** Splits the records of a Fetch response into batches, and checks each one. */
import type { Chunks } from '@tidelog/base';
import { batchesOf, verifyCrc, VisibleBatches, type BatchSlice } from '@tidelog/protocol';
import { remedies } from './problems.ts';

/** One partition of a Fetch response. */
export interface Fetched {
  readonly records: Chunks | null;
  readonly abortedTransactions: ConstructorParameters<typeof VisibleBatches>[0];
}

export interface FetchedBatch extends Pick<BatchSlice, 'header' | 'bytes'> {
  /** True if a `read_committed` consumer receives the batch's records. */
  readonly isVisible: boolean;
}

const magicPosition = 16;
const currentMagic = 2;

/** Yields the complete batches. Throws for a corrupt one, because its copy would get a valid checksum. */
export function* fetchedBatches({ records, abortedTransactions }: Fetched): Generator<FetchedBatch> {
  if (records === null || records.byteLength <= magicPosition) return;
  const magic = records.contiguous(magicPosition, 1)[0];
  if (magic !== currentMagic) throw new Error(`a batch predates Kafka 0.11. ${remedies.skip}`);

  const visible = new VisibleBatches(abortedTransactions);
  for (const { header, bytes } of batchesOf(records)) {
    if (!verifyCrc(bytes, 0, header)) {
      throw new Error(`the batch at offset ${header.baseOffset} is corrupt. ${remedies.skip}`);
    }
    yield { header, bytes, isVisible: visible.has(header, bytes) };
  }
}
