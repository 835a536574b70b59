/** Checks the tiered storage invariants during a simulation run, and liveness and log contents at its end. */
import type { Replica } from '@tidelog/broker';
import { must } from '@tidelog/base';
import { recordsOf, type BatchSlice } from '@tidelog/protocol';
import { generationsPrefix, metadataPrefix, parseKey, type Checkpoint } from '@tidelog/remote';
import { isCompactedTopic } from '../cluster/settings.ts';
import type { SimCluster } from '../cluster/sim-cluster.ts';
import { batchesIn } from '../oracle/final-check.ts';
import type { PartitionHistory } from '../oracle/partition-history.ts';
import { partitionKey } from '../oracle/partition-key.ts';
import { Violation } from '../violation.ts';
import { nameOf } from '../workload/record-name.ts';
import { BucketWatch, referencedKeys, type CommittedLog } from './oracle/bucket-watch.ts';
import { watchCheckpoints } from './oracle/checkpoint-watch.ts';
import { batchesOfSegment } from './oracle/remote-log.ts';
import { TieredRetention } from './oracle/tiered-retention.ts';
import type { SimObjectStore } from './sim-object-store.ts';

const collectedWithinMs = 120_000;

export class TieringChecks {
  readonly checkpoints: readonly Checkpoint[];
  readonly #cluster: SimCluster;
  readonly #store: SimObjectStore;
  readonly #watch: BucketWatch;
  readonly #retention: TieredRetention;

  /** Every uploaded record of a partition that has a history is checked as if a consumer had received it. */
  constructor(cluster: SimCluster, historyOf: (partition: string) => PartitionHistory | undefined) {
    this.#cluster = cluster;
    this.#store = must(cluster.objectStore);
    this.#watch = new BucketWatch(cluster);
    this.checkpoints = watchCheckpoints(cluster);
    this.#retention = new TieredRetention(cluster, this.#watch);
    this.#watch.onSegment = async ({ topic, partition }, segment) => {
      const history = historyOf(`${topic}-${partition}`);
      if (history === undefined) return;
      for (const { bytes } of await batchesOfSegment(this.#store.bucket, segment)) {
        for (const { offset, value } of recordsOf(bytes)) history.onSeen(offset, nameOf(value));
      }
    };
  }

  poll(): void {
    this.#watch.poll();
    this.#retention.poll();
  }

  /**
   * Returns a function that reports whether the records that are committed now have been uploaded, and whether every
   * replica has applied the local retention to them. It also waits for the late writes.
   */
  progress(): () => boolean {
    const { nodes, settings } = this.#cluster;
    const replicas = (): Replica[] => nodes.flatMap(({ node }) => [...(node?.broker?.broker.replicas.all() ?? [])]);
    const ends = new Map(replicas().map((replica) => [partitionKey(replica), replica.highWatermark]));
    const isDone = (replica: Replica): boolean => {
      const { log, topic } = replica;
      if (log === undefined) return true;
      if ((log.tier.remote?.endOffset ?? 0) < (ends.get(partitionKey(replica)) ?? 0)) return false;
      const [oldest] = log.tier.sealedSegments(log.localLogStartOffset);
      const isExpired = oldest !== undefined && log.sizeInBytes - oldest.sizeInBytes >= settings.localRetentionBytes;
      return isCompactedTopic(topic) || !isExpired;
    };
    return throttled(this.#cluster, () => this.#store.lateWrites === 0 && replicas().every(isDone));
  }

  /**
   * Returns the objects that must eventually be deleted, unless a pointer references them by then. These are all except
   * the claims and the newest metadata image, because every record in a tail is eventually in a segment.
   */
  garbage(): () => string[] {
    const { objects } = this.#store.bucket;
    const keys = [...objects.keys()].toSorted();
    const newestImage =
      keys.findLast((key) => key.startsWith(metadataPrefix) && !key.endsWith('.copy')) ?? metadataPrefix;
    const candidates = keys.filter((key) => !key.startsWith(newestImage) && !key.startsWith(generationsPrefix));
    return () => {
      const referenced = new Set(this.#watch.logs.flatMap(referencedKeys));
      return candidates.filter((key) => objects.has(key) && !referenced.has(key) && !this.#awaitsUpload(key));
    };
  }

  /** Runs the cluster until `garbage` is empty. */
  async checkCollected(garbage: () => string[]): Promise<void> {
    const cluster = this.#cluster;
    for (let waitedMs = 0; garbage().length > 0 && cluster.violation === undefined; waitedMs += 1000) {
      if (waitedMs > collectedWithinMs) throw new Violation('garbage not collected', garbage().slice(0, 5).join(', '));
      await cluster.runUntil(() => false, 1000);
    }
  }

  /** Compares the batches that are both in the bucket and on a replica's disk. */
  async check(): Promise<void> {
    for (const log of this.#watch.logs) if (!isCompactedTopic(log.topic)) await this.#compare(log);
  }

  /**
   * The objects of an abandoned upload become garbage only with their partition's next manifest. A compacted partition
   * may get none, because a segment that was written under a future date delays its compaction.
   */
  #awaitsUpload(key: string): boolean {
    const object = parseKey(key);
    if (object?.kind !== 'segment' && object?.kind !== 'page' && object?.kind !== 'manifest') return false;
    const log = this.#watch.logOf(object);
    if (log === undefined || object.stamp.offset < log.pointer.manifestOffset) return false;
    if (!isCompactedTopic(log.topic) || !this.#cluster.clocks.hasJumped) return false;
    this.#cluster.exempt('abandoned upload after a wrong clock');
    return true;
  }

  async #compare({ topic, topicId, partition }: CommittedLog): Promise<void> {
    const remote = new Map<number, BatchSlice>();
    for (const segment of must(this.#watch.logOf({ topicId, partition })).segments) {
      for (const batch of await batchesOfSegment(this.#store.bucket, segment))
        remote.set(batch.header.baseOffset, batch);
    }
    for (const { id, node } of this.#cluster.nodes) {
      const replica = node?.broker?.broker.replicas.getById(topicId, partition);
      if (replica === undefined) continue;
      for await (const { header, bytes } of batchesIn(this.#cluster, replica, id)) {
        if (remote.get(header.baseOffset)?.bytes.toBuffer().equals(bytes.toBuffer()) !== false) continue;
        throw new Violation('tiers differ', `${topic}-${partition} on node ${id}: the batch at ${header.baseOffset}`);
      }
    }
  }
}

/** The scheduler evaluates a condition after every event. This one is evaluated a few times per virtual second. */
export function throttled({ scheduler }: SimCluster, condition: () => boolean): () => boolean {
  let nextTime = 0;
  let holds = false;
  return () => {
    if (scheduler.now < nextTime || holds) return holds;
    nextTime = scheduler.now + 250;
    return (holds = condition());
  };
}
