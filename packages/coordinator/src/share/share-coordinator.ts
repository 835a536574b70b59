/**
 * This broker's share coordinator (KIP-932). It runs a shard for each `__share_group_state` partition that the broker
 * leads, and prunes those partitions, which are not compacted.
 */
import type { Settings } from '@tidelog/config';
import {
  shareStateTopic,
  type Counter,
  type Histogram,
  type Logger,
  type Metrics,
  type Millis,
  type Timer,
  type World,
} from '@tidelog/base';
import type { MetadataDelta } from '@tidelog/metadata';
import { checkNameLength, ErrorCode } from '@tidelog/protocol';
import { CoordinatorRuntime, type ShardCall } from '../runtime/coordinator-runtime.ts';
import type { LocalReplica, LocalReplicas } from '../runtime/local-replicas.ts';
import { configuredCodec } from '../runtime/shard.ts';
import { coordinatorKeyOf } from './core/share-partition-key.ts';
import { emptyResult, type ShareStateCall, type ShareStateResult } from './core/share-state-calls.ts';
import { ShareStateCore, type ShareStateInput } from './core/share-state-core.ts';
import type { ShareStateRecord } from './core/share-state-records.ts';

export interface ShareCoordinatorDeps {
  readonly world: World;
  readonly logger: Logger;
  readonly metrics: Metrics;
  readonly replicas: LocalReplicas;
  readonly settings: Settings;
  /** Returns the offset up to which the backup has a partition of `__share_group_state`, or Infinity without backup. */
  readonly backedUpOffset: (partition: number) => number;
}

/** The next pruning of one partition, or the one in progress. */
interface Pruning {
  readonly timer: Timer;
  calls: number;
}

/** The deletion that ends a pruning. The new snapshots lie between the two offsets. */
interface Deletion {
  readonly leaderEpoch: number;
  readonly startOffset: number;
  readonly endOffset: number;
}

const backupCheckMs: Millis = 100;
/** A partition is pruned early after this many calls, which limits the time that the next coordinator needs to load. */
const callsPerPruning = 50_000;

export class ShareCoordinator {
  readonly #deps: ShareCoordinatorDeps;
  readonly #runtime: CoordinatorRuntime<ShareStateInput, ShareStateRecord, ShareStateCore>;
  readonly #prunings = new Map<number, Pruning>();
  /** The timers of the deletions that are waiting for the backup, by partition. */
  readonly #deletions = new Map<number, Timer>();
  readonly #writes: Counter;
  readonly #writeLatency: Histogram;

  constructor(deps: ShareCoordinatorDeps) {
    const { world, logger, metrics, replicas, settings } = deps;
    this.#deps = deps;
    const updatesPerSnapshot = settings.current['share.coordinator.snapshot.update.records.per.snapshot'];
    this.#runtime = new CoordinatorRuntime({
      world,
      logger,
      replicas,
      topic: shareStateTopic,
      timings: {
        commitTimeoutMs: settings.current['share.coordinator.write.timeout.ms'],
        loadBufferBytes: settings.current['share.coordinator.load.buffer.size'],
        codec: configuredCodec(settings.current['share.coordinator.state.topic.compression.codec']),
      },
      makeCore: () => new ShareStateCore({ image: () => replicas.image, updatesPerSnapshot }),
    });
    this.#writes = metrics.counter({
      name: 'kafka_server_share_coordinator_metrics_write_total',
      help: 'Number of committed writes of share-partition state.',
    });
    this.#writeLatency = metrics.histogram({
      name: 'kafka_server_share_coordinator_metrics_write_latency_ms',
      help: 'Time in ms to commit a write of share-partition state.',
    });
    metrics.gaugeOf(
      {
        name: 'tidelog_share_coordinator_partitions',
        help: 'Number of share-partitions whose state this broker stores.',
      },
      () => Array.from(this.#runtime.cores()).reduce((sum, { size }) => sum + size, 0),
    );
  }

  /** Resolves once the result is committed, or with NOT_COORDINATOR if another broker has the state. Never rejects. */
  async call(call: ShareStateCall): Promise<ShareStateResult> {
    const { operation, key } = call;
    const isValid = key.groupId !== '' && checkNameLength('group ID', key.groupId) === undefined;
    if (!isValid) return emptyResult(ErrorCode.INVALID_GROUP_ID);
    const partition = this.#runtime.partitionOf(coordinatorKeyOf(key));
    if (partition === undefined) return emptyResult(ErrorCode.COORDINATOR_NOT_AVAILABLE);
    const { clock } = this.#deps.world;
    const start = clock.monotonic();
    const result = await this.#runtime.callPartition(partition, {
      input: (to) => ({ type: 'call', call, to }),
      failed: emptyResult,
    });
    if (result.error !== ErrorCode.NONE || operation === 'summary') return result;
    this.#schedulePruning(partition);
    if (operation === 'write') {
      this.#writes.add();
      this.#writeLatency.observe(clock.monotonic() - start);
    }
    return result;
  }

  /** Returns true if this broker leads the given partition of `__share_group_state` and has finished loading it. */
  serves(partition: number): boolean {
    return this.#runtime.serves(partition);
  }

  /** Call it after the replicas have applied the change. */
  onMetadata({ changes }: MetadataDelta): void {
    if (changes.topics.deleted.size > 0) this.#runtime.broadcast({ type: 'topicsDeleted' });
  }

  close(): void {
    this.#runtime.close();
    for (const { timer } of this.#prunings.values()) timer.cancel();
    for (const timer of this.#deletions.values()) timer.cancel();
  }

  /** Only a partition that has grown is pruned, so an idle cluster writes nothing. */
  #schedulePruning(partition: number): void {
    if (!this.serves(partition)) return;
    const { world, settings } = this.#deps;
    const intervalMs = settings.current['share.coordinator.state.topic.prune.interval.ms'];
    let pruning = this.#prunings.get(partition);
    if (pruning === undefined) {
      pruning = { calls: 0, timer: world.timers.after(intervalMs, () => void this.#prune(partition)) };
      this.#prunings.set(partition, pruning);
    }
    pruning.calls++;
    if (pruning.calls === callsPerPruning) void this.#prune(partition);
  }

  /** Writes a new snapshot of every share-partition and, once all are committed, deletes the records before them. */
  async #prune(partition: number): Promise<void> {
    this.#prunings.get(partition)?.timer.cancel();
    this.#prunings.delete(partition);
    if (this.#deletions.has(partition)) return this.#schedulePruning(partition);
    const replica = this.#deps.replicas.get(shareStateTopic, partition);
    if (replica === undefined) return;
    const { logEndOffset: startOffset, leaderEpoch } = replica;
    const send = (input: ShardCall<ShareStateInput, unknown>['input']): Promise<readonly string[] | undefined> =>
      this.#runtime.callPartition(partition, { input, failed: () => undefined });
    let left = await send((to) => ({ type: 'listKeys', to }));
    while (left !== undefined && left.length > 0) {
      const keys = left;
      left = await send((to) => ({ type: 'snapshot', keys, to }));
    }
    if (left !== undefined) this.#delete(replica, { leaderEpoch, startOffset, endOffset: replica.highWatermark });
  }

  /** Waits until the backup has the snapshots, because it could otherwise get the new log start offset without them. */
  #delete(replica: LocalReplica, deletion: Deletion): void {
    const { partition } = replica;
    const { world, backedUpOffset } = this.#deps;
    this.#deletions.get(partition)?.cancel();
    this.#deletions.delete(partition);
    if (!this.serves(partition) || replica.leaderEpoch !== deletion.leaderEpoch) return;
    if (backedUpOffset(partition) < deletion.endOffset) {
      const timer = world.timers.after(backupCheckMs, () => this.#delete(replica, deletion));
      return void this.#deletions.set(partition, timer);
    }
    replica.log?.incrementLogStartOffset(deletion.startOffset, 'share state pruning');
    replica.onLogStartMoved();
  }
}
