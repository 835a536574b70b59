/**
 * Formats a controller's metadata directory by writing the bootstrap snapshot (offset 0, epoch 0), which is never
 * transferred between nodes. It holds the initial metadata records and, for a dynamic quorum, kraft.version 1 and the
 * initial voters (KIP-853: `--standalone`, `--initial-controllers`).
 */
import type { World } from '@tidelog/base';
import { bootstrapSnapshot } from '../core/log-view.ts';
import type { Endpoint, ReplicaKey } from '../core/voters/replica-key.ts';
import { supportedKraftVersions, VoterSet } from '../core/voters/voter-set.ts';
import { SnapshotStore } from './snapshot-store.ts';

export interface FormatOptions {
  readonly world: World;
  /** The directory of `__cluster_metadata-0`. It is created if it does not exist. */
  readonly metadataDir: string;
  /** The initial voters of a dynamic quorum. Empty for a static quorum or a node that joins an existing quorum. */
  readonly voters: readonly (ReplicaKey & { readonly endpoints: readonly Endpoint[] })[];
  /** True for a dynamic quorum (kraft.version 1). */
  readonly isDynamic: boolean;
  /** The encoded initial metadata records, such as feature levels. */
  readonly records: readonly Buffer[];
}

export async function formatMetadataDirectory(options: FormatOptions): Promise<void> {
  const { world, metadataDir, voters, isDynamic, records } = options;
  world.disk.makeDirectory(metadataDir);
  const voterSet = new VoterSet(voters.map((voter) => ({ ...voter, kraftVersions: supportedKraftVersions })));
  await new SnapshotStore(world, metadataDir).create({
    id: bootstrapSnapshot,
    lastContainedLogTimestamp: 0,
    kraftVersion: isDynamic ? 1 : 0,
    voters: voterSet,
    records,
  });
}
