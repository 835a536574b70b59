/** The checks of a run with tiering: continuous ones, and the liveness conditions and comparisons at its end. */
import { must } from '@tidelog/core';
import { recordsOf, type BatchSlice } from '@tidelog/protocol';
import { generationsPrefix, metadataPrefix } from '@tidelog/remote';
import { isCompactedTopic } from '../cluster/settings.ts';
import type { SimCluster } from '../cluster/sim-cluster.ts';
import { batchesIn } from '../oracle/final-check.ts';
import type { PartitionHistory } from '../oracle/partition-history.ts';
import { Violation } from '../violation.ts';
import { nameOf } from '../workload/sim-consumer.ts';
import { BucketWatch, referencedKeys, type CommittedLog } from './oracle/bucket-watch.ts';
import { batchesOfSegment } from './oracle/remote-log.ts';
import { TieredRetention } from './oracle/tiered-retention.ts';
import type { SimObjectStore } from './sim-object-store.ts';

const collectedWithinMs = 120_000;

export class TieringChecks {
  readonly #cluster: SimCluster;
  readonly #store: SimObjectStore;
  readonly #watch: BucketWatch;
  readonly #retention: TieredRetention;

  /** Every uploaded record of a partition that has a history is checked as if a consumer had received it. */
  constructor(cluster: SimCluster, historyOf: (partition: string) => PartitionHistory | undefined) {
    this.#cluster = cluster;
    this.#store = must(cluster.objectStore);
    this.#watch = new BucketWatch(cluster);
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
   * Returns a function that reports whether the segments that are sealed now have been uploaded, and whether every
   * replica has applied the local retention to them. It also waits for the late writes.
   */
  progress(): () => boolean {
    const { nodes, settings } = this.#cluster;
    const replicas = nodes.flatMap(({ node }) => [...(node?.broker?.broker.replicas.all() ?? [])]);
    const targets = replicas
      .filter(({ topic }) => !isCompactedTopic(topic))
      .map((replica) => ({ replica, end: replica.logEndOffset }));
    const maxLocalBytes = (segmentBytes: number): number => settings.localRetentionBytes + segmentBytes;
    return () =>
      this.#store.lateWrites === 0 &&
      targets.every(({ replica: { log, role }, end }) => {
        if (log === undefined || role === 'offline') return true;
        const isUploaded = Math.max(log.tier.remote?.endOffset ?? 0, log.logStartOffset) >= end;
        return isUploaded && log.sizeInBytes <= maxLocalBytes(log.config.segmentBytes);
      });
  }

  /**
   * Returns the objects that must eventually be deleted, unless a pointer references them by then. These are all except
   * the claims and the newest metadata image, because every record in a tail is eventually in a segment.
   */
  garbage(): () => string[] {
    const { objects } = this.#store.bucket;
    const keys = [...objects.keys()].toSorted();
    const newestImage = keys.findLast((key) => key.startsWith(metadataPrefix));
    const candidates = keys.filter((key) => key !== newestImage && !key.startsWith(generationsPrefix));
    return () => {
      const referenced = new Set(this.#watch.logs.flatMap(referencedKeys));
      return candidates.filter((key) => objects.has(key) && !referenced.has(key));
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
