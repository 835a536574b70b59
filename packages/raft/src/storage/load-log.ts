/**
 * Loads the Raft state at startup: the log's epochs, the snapshots, and the voter sets and kraft.version from their
 * control records. If a crash left the log behind its latest snapshot, the log restarts at the snapshot's end offset.
 */
import type { EpochEndOffset, PartitionLog } from '@tidelog/log';
import { batchesOf } from '@tidelog/protocol';
import type { EpochEntry, OffsetAndEpoch } from '../core/epoch-cache.ts';
import type { InitialLog } from '../core/log-view.ts';
import type { At, VoterSet } from '../core/voters/voter-set.ts';
import { readControls } from './control-codec.ts';
import { corruptMetadataError } from './corrupt-metadata.ts';
import type { SnapshotStore } from './snapshot-store.ts';

const scanBytes = 1 << 20;

export interface LoadOptions {
  readonly log: PartitionLog;
  readonly snapshots: SnapshotStore;
  /** The voters in `controller.quorum.voters`. Empty if the node uses bootstrap servers. */
  readonly configuredVoters: VoterSet;
  /** The content of the `committed-offset` file. */
  readonly committedOffset: number;
}

export interface LoadedLog {
  readonly initial: InitialLog;
  /** The size of the log after the latest snapshot. */
  readonly bytesSinceSnapshot: number;
}

export async function loadLog({ log, snapshots, configuredVoters, committedOffset }: LoadOptions): Promise<LoadedLog> {
  const ids = snapshots.load();
  const latest = ids.at(-1);
  if (latest !== undefined && isBehind(log, latest)) {
    await log.truncateFullyAndStartAt(latest.offset);
  }
  const oldest = ids.find((id) => id.offset >= log.logStartOffset);
  if (log.logStartOffset > 0 && oldest !== undefined && oldest.offset > log.logStartOffset) {
    // Retention deleted a snapshot, but a crash reverted the log start offset, so advance it again. That requires
    // raising the high watermark first, which is safe because the records in a snapshot are committed.
    log.updateHighWatermark(oldest.offset);
    log.incrementLogStartOffset(oldest.offset, 'the previous snapshot was deleted');
  }
  const base = ids.find((id) => id.offset === log.logStartOffset);
  if (log.logStartOffset > 0 && base === undefined) {
    throw corruptMetadataError(
      log.path,
      `the metadata log starts at offset ${log.logStartOffset}, but no snapshot covers the earlier records. ` +
        'Restore the missing .checkpoint file',
    );
  }
  const lost = log.losses.range('hole');
  const refetchFrom = log.losses.range('lastBatch')?.from;
  if (lost !== undefined && lost.to > (latest?.offset ?? 0)) {
    throw corruptMetadataError(
      log.path,
      `the metadata log has lost the segment with the offsets ${lost.from} to ${lost.to - 1}, and no snapshot covers ` +
        `them. Put the segment back and delete ${log.path}/lost-segment.*`,
    );
  }
  if (refetchFrom !== undefined) {
    throw corruptMetadataError(
      log.path,
      `the metadata log ${log.path} is corrupt: the batch at offset ${refetchFrom} has a higher base offset`,
    );
  }
  const voterSets: At<VoterSet>[] = [{ offset: -1, value: configuredVoters }];
  const kraftVersions: At<number>[] = [{ offset: -1, value: 0 }];
  if (latest !== undefined) {
    const { voters, kraftVersion } = snapshots.content(latest);
    const offset = latest.offset - 1;
    voterSets[0] = { offset, value: voters ?? configuredVoters };
    kraftVersions[0] = { offset, value: kraftVersion };
  }
  const bytesSinceSnapshot = await scanControls(log, Math.max(latest?.offset ?? 0, log.logStartOffset), {
    voterSets,
    kraftVersions,
  });
  const initial: InitialLog = {
    startOffset: log.logStartOffset,
    endOffset: log.logEndOffset,
    // Also use the log's checkpointed high watermark, in case the directory has no `committed-offset` file yet.
    committedOffset: Math.min(Math.max(committedOffset, log.highWatermark, latest?.offset ?? 0), log.logEndOffset),
    baseEpoch: base?.epoch ?? 0,
    epochs: epochsOf(log),
    snapshots: ids.filter((id) => id.offset >= log.logStartOffset),
    voterSets,
    kraftVersions,
  };
  return { initial, bytesSinceSnapshot };
}

function isBehind(log: PartitionLog, snapshot: OffsetAndEpoch): boolean {
  if (snapshot.offset === 0) return false;
  // The log ends at the snapshot's offset but in a later epoch, so its last records were never committed.
  if (log.logEndOffset === snapshot.offset && log.latestEpoch > snapshot.epoch) return true;
  return log.logEndOffset < snapshot.offset || (log.latestEpoch >= 0 && log.latestEpoch < snapshot.epoch);
}

/**
 * Returns the log's epochs, deriving each start offset from the previous epoch's end offset. It skips from one existing
 * epoch to the next, because failed elections can leave large gaps between epoch numbers.
 */
function epochsOf(log: PartitionLog): EpochEntry[] {
  const entries: EpochEntry[] = [];
  if (log.earliestEpoch < 0 || log.logEndOffset === log.logStartOffset) return entries;
  const ends: EpochEndOffset[] = [];
  for (let atMost = log.latestEpoch; atMost >= log.earliestEpoch;) {
    const end = log.endOffsetForEpoch(atMost);
    ends.push(end);
    atMost = end.epoch - 1;
  }
  let startOffset = log.logStartOffset;
  for (const { epoch, endOffset } of ends.toReversed()) {
    if (startOffset < log.logEndOffset) entries.push({ epoch, startOffset });
    startOffset = endOffset;
  }
  return entries;
}

async function scanControls(
  log: PartitionLog,
  from: number,
  found: { voterSets: At<VoterSet>[]; kraftVersions: At<number>[] },
): Promise<number> {
  let offset = from;
  let scannedBytes = 0;
  while (offset < log.logEndOffset) {
    const outcome = await log.read({ offset, maxBytes: scanBytes, minOneBatch: true, upTo: log.logEndOffset });
    if (outcome.kind !== 'data') throw new Error(`failed to read the metadata log at offset ${offset}`);
    const before = offset;
    for (const { header, bytes } of batchesOf(outcome.records)) {
      offset = header.lastOffset + 1;
      scannedBytes += header.sizeInBytes;
      if (!header.isControl || header.baseOffset < from) continue;
      for (const control of readControls(bytes, header)) {
        if (control.kind === 'voters') found.voterSets.push({ offset: control.offset, value: control.voters });
        if (control.kind === 'kraftVersion') {
          found.kraftVersions.push({ offset: control.offset, value: control.version });
        }
      }
    }
    if (offset === before) throw new Error(`the metadata log has no complete batch at offset ${offset}`);
  }
  return scannedBytes;
}
