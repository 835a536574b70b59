/**
 * Tracks the backup checkpoint that the nodes report, and what had been committed at each moment. A restore must return
 * everything that was committed at its backup checkpoint.
 *
 * A checkpoint's time is a reading of one controller's wall clock, which may be wrong and may jump. This class converts
 * it to virtual time.
 */
import { getOrCreate, type Millis } from '@tidelog/base';
import { parseKey } from '@tidelog/remote';
import type { SimCluster } from '../../cluster/sim-cluster.ts';
import { partitionKey } from '../../oracle/partition-key.ts';
import { epochMs } from '../../world/sim-timers.ts';

export interface Progress {
  readonly highWatermark: number;
  readonly lastStableOffset: number;
}

/** The state of the cluster at a moment in virtual time. */
export interface Sample {
  readonly time: Millis;
  /** By partition key. */
  readonly partitions: ReadonlyMap<string, Progress>;
  /** The error of each node's wall clock. */
  readonly clockOffsets: ReadonlyMap<number, Millis>;
}

export class BackupProgress {
  readonly #cluster: SimCluster;
  readonly #samples: Sample[] = [];
  /** The node that first wrote each checkpoint, by the checkpoint's time. A later controller can finish the write. */
  readonly #writers = new Map<Millis, number>();
  #reported: Sample | undefined;

  constructor(cluster: SimCluster) {
    this.#cluster = cluster;
    cluster.objectStore?.beforeWrite.add(({ node, key, content }) => {
      const parsed = parseKey(key);
      if (parsed?.kind === 'checkpoint' && content !== undefined) getOrCreate(this.#writers, parsed.time, () => node);
    });
    // Without a sample before the first checkpoint, its time would match a later moment after the clock jumped back.
    this.poll();
  }

  /** The last sample before the newest backup checkpoint that any node has reported. */
  get reported(): Sample | undefined {
    return this.#reported;
  }

  poll(): void {
    const { allNodes, scheduler } = this.#cluster;
    const partitions = new Map(this.#samples.at(-1)?.partitions);
    const clockOffsets = new Map(
      allNodes.map(({ id, wall }) => [id, wall.offsetMs + scheduler.now * (wall.drift - 1)]),
    );
    this.#samples.push({ time: scheduler.now, partitions, clockOffsets });
    for (const replicas of allNodes.flatMap(({ node }) => node?.broker?.broker.replicas ?? [])) {
      for (const replica of replicas.all()) {
        const { role, highWatermark, lastStableOffset } = replica;
        const isNewer = highWatermark >= (partitions.get(partitionKey(replica))?.highWatermark ?? 0);
        if (role === 'leader' && isNewer) partitions.set(partitionKey(replica), { highWatermark, lastStableOffset });
      }
    }
    for (const { node } of allNodes) {
      const sample = this.sampleBefore(node?.backup?.consistentAt ?? 0);
      if (sample !== undefined && sample.time > (this.#reported?.time ?? 0)) this.#reported = sample;
    }
  }

  /** Returns the last sample before the clock of a checkpoint's writer first showed the checkpoint's time. */
  sampleBefore(checkpointTime: Millis): Sample | undefined {
    const writer = this.#writers.get(checkpointTime) ?? -1;
    return this.#samples.find((sample, index) => {
      const next = this.#samples[index + 1] ?? sample;
      const times = [sample, next].map(
        ({ clockOffsets }) => checkpointTime - epochMs - (clockOffsets.get(writer) ?? NaN),
      );
      return times.some((time) => sample.time <= time && time < next.time);
    });
  }
}
