/**
 * Reads snapshot files (KIP-630): record batches that begin with a SnapshotHeader and end with a SnapshotFooter. The
 * whole file is rejected if it is truncated, has an invalid CRC, lacks the header or footer, or has data after the
 * footer.
 */
import { Chunks } from '@tidelog/base';
import { batchHeaderLength, readBatchHeader, recordsOf, verifyCrc, type BatchSlice } from '@tidelog/protocol';
import type { OffsetAndEpoch } from '../core/epoch-cache.ts';
import type { VoterSet } from '../core/voters/voter-set.ts';
import type { SnapshotReader } from '../raft-listener.ts';
import { readControls } from './control-codec.ts';

/** Thrown for a corrupt or incomplete snapshot. The message gives the file and the cause. */
export class SnapshotError extends Error {
  override readonly name = 'SnapshotError';
}

export interface SnapshotContent {
  readonly lastContainedLogTimestamp: number;
  readonly voters: VoterSet | undefined;
  readonly kraftVersion: number;
  readonly sizeInBytes: number;
}

/** Verifies the content of a file and returns its control data. Throws a SnapshotError if it is corrupt. */
export function verifySnapshot(file: Buffer, path: string): SnapshotContent {
  let state: 'start' | 'open' | 'ended' = 'start';
  let voters: VoterSet | undefined;
  let kraftVersion = 0;
  let lastContainedLogTimestamp = -1;
  let sizeInBytes = 0;
  for (const { header, bytes, position } of snapshotBatches(file, path)) {
    if (state === 'ended') throw new SnapshotError(`${path} has data after the snapshot footer, at byte ${position}`);
    sizeInBytes = position + header.sizeInBytes;
    if (!header.isControl) {
      if (state === 'start') throw new SnapshotError(`${path} does not begin with a snapshot header`);
      continue;
    }
    for (const control of readControls(bytes, header)) {
      if (state === 'start' && control.kind !== 'snapshotHeader') {
        throw new SnapshotError(`${path} does not begin with a snapshot header`);
      }
      if (control.kind === 'snapshotHeader') {
        state = 'open';
        lastContainedLogTimestamp = header.maxTimestamp;
      } else if (control.kind === 'snapshotFooter') state = 'ended';
      else if (control.kind === 'voters') voters = control.voters;
      else if (control.kind === 'kraftVersion') kraftVersion = control.version;
    }
  }
  if (state !== 'ended') throw new SnapshotError(`${path} is incomplete: the snapshot footer is missing`);
  return { lastContainedLogTimestamp, voters, kraftVersion, sizeInBytes };
}

/** Creates the reader that is passed to listeners. The file must already be verified. */
export function snapshotReader(
  file: Buffer,
  path: string,
  { offset, epoch }: OffsetAndEpoch,
  { lastContainedLogTimestamp }: SnapshotContent,
): SnapshotReader {
  return {
    offset,
    epoch,
    lastContainedLogTimestamp,
    *records() {
      for (const { header, bytes } of snapshotBatches(file, path)) {
        if (header.isControl) continue;
        for (const { value } of recordsOf(bytes, header)) if (value !== null) yield value;
      }
    },
  };
}

function* snapshotBatches(file: Buffer, path: string): Generator<BatchSlice> {
  for (let position = 0; position < file.length;) {
    const rest = file.subarray(position);
    const truncated = (): Error => new SnapshotError(`${path} is truncated in the batch at byte ${position}`);
    if (rest.length < batchHeaderLength) throw truncated();
    const header = readBatchHeader(Chunks.of(rest));
    if (header === undefined || header.sizeInBytes < batchHeaderLength || header.magic !== 2) {
      throw new SnapshotError(`${path} has an invalid record batch header at byte ${position}`);
    }
    if (header.sizeInBytes > rest.length) throw truncated();
    const bytes = Chunks.of(rest.subarray(0, header.sizeInBytes));
    if (!verifyCrc(bytes, 0, header))
      throw new SnapshotError(`${path} has an invalid CRC in the batch at byte ${position}`);
    yield { header, bytes, position };
    position += header.sizeInBytes;
  }
}
