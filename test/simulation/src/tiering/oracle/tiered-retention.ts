/**
 * Extends `DeletedRecords` to tiered logs. There, retention.bytes applies to both tiers together and takes effect
 * without the removal of a file. This class therefore applies the limit whenever a leader's log changes.
 */
import type { Replica } from '@tidelog/broker';
import { retentionOf } from '../../cluster/settings.ts';
import type { SimCluster } from '../../cluster/sim-cluster.ts';
import type { SimNode } from '../../cluster/sim-node.ts';
import { bufferedBytesOf, headersOf, retentionBoundary, type SegmentFile } from '../../oracle/deleted-records.ts';
import { segmentReaderOf } from '../../world/journal-files.ts';
import type { BucketWatch } from './bucket-watch.ts';

export class TieredRetention {
  readonly #cluster: SimCluster;
  readonly #bucket: BucketWatch;
  /** For each watched replica, the remote log at its last evaluation. */
  readonly #evaluated = new WeakMap<Replica, unknown>();

  constructor(cluster: SimCluster, bucket: BucketWatch) {
    this.#cluster = cluster;
    this.#bucket = bucket;
    bucket.onLog = () => this.poll();
  }

  poll(): void {
    for (const node of this.#cluster.nodes) {
      for (const replica of node.node?.broker?.broker.replicas.all() ?? []) {
        if (retentionOf(replica.topic, this.#cluster.settings).bytes < 0) continue;
        const remote = this.#bucket.logOf(replica);
        if (!this.#evaluated.has(replica)) replica.watch({ onReplicaChanged: () => this.#evaluate(node, replica) });
        else if (this.#evaluated.get(replica) === remote) continue;
        this.#evaluated.set(replica, remote);
        this.#evaluate(node, replica);
      }
    }
  }

  #evaluate(node: SimNode, replica: Replica): void {
    const { topic, partition, role, log, highWatermark } = replica;
    if (role !== 'leader' || log === undefined) return;
    // Since the last poll, the leader may have uploaded a segment and deleted its file. This evaluation then misses
    // that segment, and `onLog` repeats it before the next event.
    if (node.node?.broker !== undefined) this.#bucket.onImage(node.node.broker.broker.replicas.image);
    const { pointer, segments = [] } = this.#bucket.logOf(replica) ?? {};
    const { startOffset = 0, endOffset = 0 } = pointer ?? {};
    const remote = segments.filter(({ nextOffset }) => nextOffset > startOffset);
    const local = [
      { sizeInBytes: 0, endOffset: log.localLogStartOffset, ageMs: 0 },
      ...localSegments(node, replica, log.path, 0),
    ];
    const all = [
      // Stands for the deleted segments, in case a leader that could not be inspected yet has moved the log start.
      { sizeInBytes: 0, endOffset: startOffset, ageMs: 0 },
      ...remote.map(({ dataBytes, nextOffset }) => ({ sizeInBytes: dataBytes, endOffset: nextOffset, ageMs: 0 })),
      ...localSegments(node, replica, log.path, endOffset),
    ];
    // The limit may also be reached at the end of a local segment, which can be inside an object.
    const retention = retentionOf(topic, this.#cluster.settings);
    const boundary = Math.max(retentionBoundary(all, retention), retentionBoundary(local, retention));
    this.#cluster.deletedRecords.allowBelow(`${topic}-${partition}`, Math.min(boundary, highWatermark));
  }
}

/** Returns the parts of the segment files that are at or after an offset. */
function localSegments({ dataVolumes }: SimNode, replica: Replica, directory: string, from: number): SegmentFile[] {
  const volume = dataVolumes.find(({ mountPoint }) => directory.startsWith(`${mountPoint}/`));
  if (volume?.disk.stat(directory) === undefined) return [];
  const { disk } = volume;
  const names = disk.list(directory).filter((name) => name.endsWith('.log'));
  return names.sort().flatMap((name, index) => {
    const path = `${directory}/${name}`;
    const endOffset = index + 1 < names.length ? Number.parseInt(names[index + 1] ?? '', 10) : Infinity;
    if (endOffset <= from) return [];
    const storedBytes = disk.stat(path)?.size ?? 0;
    const size = storedBytes + bufferedBytesOf(replica, path, storedBytes);
    if (Number.parseInt(name, 10) >= from) return [{ sizeInBytes: size, endOffset, ageMs: 0 }];
    const earlier = headersOf(segmentReaderOf(volume)(path)).filter(({ baseOffset }) => baseOffset < from);
    return [{ sizeInBytes: earlier.reduce((left, { sizeInBytes }) => left - sizeInBytes, size), endOffset, ageMs: 0 }];
  });
}
