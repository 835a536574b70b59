/** Summarizes a node's metadata log without locking or changing it, so the node may be running. */
import { Chunks, must, type World } from '@tidelog/base';
import { dumpSegment } from '@tidelog/log';
import type { ControlRecord } from '../core/log-batch.ts';
import type { Voter } from '../core/voters/voter-set.ts';
import { decodeBatches } from './batch-codec.ts';
import { SnapshotStore } from './snapshot-store.ts';

export interface MetadataLogSummary {
  /** The offset after the last record, or 0 if the log is empty. */
  readonly endOffset: number;
  /** The epoch of the last record, or 0 if the log is empty. */
  readonly lastEpoch: number;
  /** 0 for a static quorum and 1 for a dynamic one. */
  readonly kraftVersion: number;
  /** The latest voter set of a dynamic quorum. Empty for a static quorum. */
  readonly voters: readonly Voter[];
  /** The IDs of the voters as of the last election in the log. Empty if the latest snapshot is newer. */
  readonly lastElectionVoterIds: readonly number[];
}

/** Reads the latest snapshot and the log after it, up to the first corrupt batch. */
export function inspectMetadataLog(world: World, metadataDir: string): MetadataLogSummary {
  const { disk } = world;
  const snapshots = new SnapshotStore(world, metadataDir);
  const latest = snapshots.list().at(-1);
  const content = latest && snapshots.content(latest);
  let summary: MetadataLogSummary = {
    endOffset: latest?.offset ?? 0,
    lastEpoch: latest?.epoch ?? 0,
    kraftVersion: content?.kraftVersion ?? 0,
    voters: content?.voters?.voters ?? [],
    lastElectionVoterIds: [],
  };
  const segments = disk.list(metadataDir).filter((name) => name.endsWith('.log'));
  for (const path of segments.toSorted().map((name) => `${metadataDir}/${name}`)) {
    for (const { header, position, isValid } of dumpSegment(disk, path).batches) {
      if (header.baseOffset < summary.endOffset) continue;
      if (!isValid) return summary;
      summary = { ...summary, endOffset: header.lastOffset + 1, lastEpoch: header.partitionLeaderEpoch };
      if (!header.isControl) continue;
      const file = disk.open(path, 'read');
      try {
        const [batch] = decodeBatches(Chunks.of(file.read(position, header.sizeInBytes)));
        summary = must(batch).controls.reduce(withControl, summary);
      } finally {
        file.close();
      }
    }
  }
  return summary;
}

function withControl(summary: MetadataLogSummary, control: ControlRecord): MetadataLogSummary {
  if (control.kind === 'voters') return { ...summary, voters: control.voters.voters };
  if (control.kind === 'kraftVersion') return { ...summary, kraftVersion: control.version };
  if (control.kind === 'leaderChange') return { ...summary, lastElectionVoterIds: control.voters.map(({ id }) => id) };
  return summary;
}
