/**
 * Recovers a log after an unclean shutdown. It reads every segment that extends past the recovery point, and rebuilds
 * the indexes, the producer state and the leader epochs. An invalid batch above the recovery point is a torn write, and
 * the log is truncated there. An invalid batch or a log end below the recovery point means that durable data is
 * corrupt: the log goes offline and its files are not modified.
 */
import { must } from '@tidelog/core';
import type { BatchHeader } from '@tidelog/protocol';
import type { EpochStart } from '../core/leader-epochs.ts';
import { scanSegment, type ScannedBatch, type ScanResult } from '../segment/segment-scan.ts';
import type { Segment, WrittenBatch } from '../segment/segment.ts';
import { verifiedPositionBefore } from '../segment/verified-position.ts';
import { corruptLogError } from '../shared/log-offline-error.ts';
import type { LogState } from './log-state.ts';
import { readProducers, replayProducer, saveSnapshot } from './producer-files.ts';
import { removeSegments, removeSnapshots } from './segment-files.ts';

export class LogRecovery {
  readonly #state: LogState;
  readonly #recoveryPoint: number;
  /** The entries from leader-epoch-checkpoint, which may be older or newer than the batches. */
  #checkpointedEpochs: readonly EpochStart[] = [];
  /** The offset after the last batch recovered so far. */
  #end = 0;

  constructor(state: LogState, recoveryPoint: number) {
    this.#state = state;
    this.#recoveryPoint = recoveryPoint;
  }

  /** Returns the log end offset. Throws LogOfflineError if the log is corrupt below the recovery point. */
  async run({ epochsKnown }: { readonly epochsKnown: boolean }): Promise<number> {
    const state = this.#state;
    const first = state.segments.floorIndex(this.#recoveryPoint);
    const start = must(state.segments.all[first]).baseOffset;
    if (first > 0 && start === this.#recoveryPoint) await sealAgain(must(state.segments.all[first - 1]));
    if (!epochsKnown) await this.#findEpochs(first);
    this.#checkpointedEpochs = state.epochs.entries;
    state.epochs.truncateFromEnd(start);
    state.producers = await readProducers(state, start);
    removeSnapshots(state, (offset) => offset > start);
    this.#end = start;
    await this.#readFrom(first);
    await this.#syncAborted(state.segments.active);
    state.recovered = true;
    state.hasUnsavedState = this.#end > state.offsets.start;
    state.epochFile.write();
    return this.#end;
  }

  async #readFrom(first: number): Promise<void> {
    const state = this.#state;
    for (let index = first; index < state.segments.all.length; index++) {
      const segment = must(state.segments.all[index]);
      const { baseOffset } = segment;
      if (index > first && baseOffset > this.#end && this.#end >= this.#recoveryPoint) {
        // Segments are contiguous, so a gap means that the power failure lost the end of the previous segment.
        const problem = `offsets ${this.#end} to ${baseOffset} are missing`;
        return this.#truncateTornWrite(index - 1, { end: must(state.segments.all[index - 1]).writtenBytes, problem });
      }
      this.#end = Math.max(this.#end, baseOffset);
      if (index > first) await saveSnapshot(state, baseOffset, state.producers.entries());
      const next = state.segments.all[index + 1];
      const result = await this.#rebuild(segment, next?.baseOffset);
      const isLast = next === undefined;
      if (this.#end < this.#recoveryPoint && (isLast || result.problem !== undefined)) {
        const problem = result.problem ?? `the log ends at offset ${this.#end}`;
        throw corruptLogError(segment.path, result.end, `${problem}, but the recovery point is ${this.#recoveryPoint}`);
      }
      if (result.problem !== undefined) return this.#truncateTornWrite(index, result);
      if (segment.writtenBytes < segment.sizeInBytes) truncateFile(segment, segment.writtenBytes);
      if (!isLast) segment.seal();
      segment.spillIndexes({ sync: false });
      await this.#syncAborted(segment);
    }
  }

  /** Syncs the transaction index. If the next segment starts at the recovery point, later recoveries skip this one. */
  async #syncAborted({ transactions }: Segment): Promise<void> {
    const { context, path } = this.#state;
    const sync = (file: string): Promise<void> => context.handles.useOnce(file, (handle) => handle.sync());
    if (await transactions.sync(sync)) await context.world.disk.syncDirectory(path);
  }

  /** Rebuilds the leader epochs from the segments before index `first`, after a crash lost the checkpoint. */
  async #findEpochs(first: number): Promise<void> {
    for (const segment of this.#state.segments.all.slice(0, first)) {
      await scanSegment(segment, { onBatch: ({ header }) => this.#noteEpoch(header) });
    }
  }

  #noteEpoch({ partitionLeaderEpoch: epoch, baseOffset }: BatchHeader): void {
    const { epochs } = this.#state;
    if (epoch <= epochs.latest) return;
    // Prefer the checkpointed start offset, because compaction may have removed the epoch's first batches.
    const noted = this.#checkpointedEpochs.find((entry) => entry.epoch === epoch)?.startOffset ?? -1;
    epochs.assign(epoch, noted >= this.#end && noted < baseOffset ? noted : baseOffset);
  }

  /** Scans a whole segment and rebuilds its indexes, the leader epochs and the producer state. */
  #rebuild(segment: Segment, endOffset?: number): Promise<ScanResult> {
    const state = this.#state;
    const onBatch = ({ header, bytes }: ScannedBatch): void => {
      this.#noteEpoch(header);
      segment.onWritten(asWritten(header), state.config.indexIntervalBytes);
      const ended = replayProducer(state.producers, header, bytes);
      if (ended?.aborted === true) segment.transactions.add(ended);
      this.#end = header.nextOffset;
    };
    return scanSegment(segment, {
      size: segment.writtenBytes,
      checkCrc: true,
      lowestEpoch: state.epochs.latest,
      endOffset,
      onStart: () => segment.resetDerivedState(),
      onBatch,
    });
  }

  #truncateTornWrite(index: number, { end: position, problem }: ScanResult): void {
    const state = this.#state;
    const segment = must(state.segments.all[index]);
    const lost = state.segments.removeAfter(segment);
    const fields = { log: state.name, path: segment.path, position, offset: this.#end, reason: problem };
    state.context.logger.warn({ ...fields, segments: lost.length }, 'truncating the log at an incomplete write');
    removeSegments(state, lost, 0);
    truncateFile(segment, position);
    segment.spillIndexes({ sync: false });
  }
}

/** Seals a segment that ends at the recovery point. If it was synced while active, its time index is incomplete. */
async function sealAgain(segment: Segment): Promise<void> {
  let { newest } = segment;
  const onBatch = ({ header }: ScannedBatch): void => {
    const { maxTimestamp: timestamp, lastOffset: offset } = asWritten(header);
    if (timestamp > newest.timestamp) newest = { timestamp, offset };
  };
  await scanSegment(segment, { from: await verifiedPositionBefore(segment, newest.offset), onBatch });
  segment.seal(newest);
}

function truncateFile(segment: Segment, position: number): void {
  segment.file('write').truncate(position);
  segment.sizeInBytes = segment.writtenBytes;
}

/** Ignores the timestamp of a batch that compaction has emptied, because it belongs to a removed record. */
function asWritten({ sizeInBytes, lastOffset, recordCount, maxTimestamp }: BatchHeader): WrittenBatch {
  return { sizeInBytes, lastOffset, maxTimestamp: recordCount === 0 ? -1 : maxTimestamp };
}
