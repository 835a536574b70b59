/**
 * Performs the I/O of `MirroredPartition` for one round between two leaders. An error in a response fails only its own
 * partition. A step throws if its whole request fails.
 */
import { hasCode, isRetriableError, KafkaError, partitionName } from '@tidelog/client';
import { mapConcurrently, must, sleep, type Millis, type World } from '@tidelog/base';
import type { Batch } from './core/batch-builder.ts';
import type { BatchEncoder, Encoded } from './core/batch-encoder.ts';
import type { ProducerState } from './core/locator.ts';
import type { MirroredPartition } from './core/mirrored-partition.ts';
import type { Journal } from './journal.ts';
import { Leader, newProducerId, type LedPartition } from './leader.ts';
import type { MirrorOptions } from './options.ts';

/** A partition with the leaders that it had at the start of the round. */
export interface RoutedPartition {
  readonly partition: MirroredPartition;
  readonly source: LedPartition;
  readonly target: LedPartition;
}

/** The state that all rounds share. */
export interface RoundContext {
  readonly options: MirrorOptions;
  readonly journal: Journal;
  readonly encoder: BatchEncoder;
  /** Called when a Fetch response has had batches for a partition. */
  onServed(partition: MirroredPartition): void;
  onFailed(partition: MirroredPartition): void;
}

const maxWaitMs: Millis = 500;
const replicationPolls = 10;
const replicationPollMs: Millis = 200;
const concurrentPartitions = 8;

export class CopyRound {
  readonly #context: RoundContext;
  readonly #world: World;
  readonly #source: Leader;
  readonly #target: Leader;
  readonly #startedAt: Millis;
  readonly #unsent = new Map<RoutedPartition, Batch[]>();
  readonly #failed = new Set<RoutedPartition>();

  constructor(context: RoundContext, route: string) {
    const { source, target } = context.options;
    this.#context = context;
    this.#world = source.cluster.world;
    // A long poll needs its own connection.
    this.#source = new Leader(source.cluster, 'source', `mirror-${route}`);
    this.#target = new Leader(target.cluster, 'target');
    this.#startedAt = this.#now;
  }

  get hasUnsentBatches(): boolean {
    return this.#unsent.size > 0;
  }

  /** Checks that a new source leader still has the planned records. */
  async validate(partitions: readonly RoutedPartition[]): Promise<void> {
    const unchecked = partitions.filter(({ partition, source }) => !partition.isValidated(source.currentLeaderEpoch));
    const epochs = unchecked.map(({ partition, source }) => ({
      ...source,
      leaderEpoch: Math.max(0, partition.checkpoint.lastEpoch),
    }));
    const endOf = await this.#source.endsOfEpochs(epochs);
    await this.#forEach(unchecked, ({ partition, source }) => {
      partition.onValidated(source.currentLeaderEpoch, endOf(source).endOffset);
    });
  }

  /** Returns the partitions whose position the target has confirmed, now or within the last interval. */
  async locate(partitions: readonly RoutedPartition[]): Promise<RoutedPartition[]> {
    const since = this.#startedAt - this.#context.options.intervalMs;
    const isLocated = ({ partition, target }: RoutedPartition) => partition.isLocated(target.currentLeaderEpoch, since);
    await this.#locateWhenReplicated(partitions.filter((routed) => !this.#failed.has(routed) && !isLocated(routed)));
    return partitions.filter(isLocated);
  }

  /** Fetches and plans the next batches, and returns the fetched bytes. */
  async fetch(partitions: RoutedPartition[], maxBytes: number): Promise<number> {
    const requestedAt = this.#world.clock.wall();
    const positions = partitions.map(({ source, partition }) => ({ ...source, fetchOffset: partition.position }));
    const resultOf = await this.#source.fetch(positions, { maxBytes, maxWaitMs, isolation: 'read_committed' });
    let bytes = 0;
    await this.#forEach(partitions, async (routed) => {
      try {
        const fetched = resultOf(routed.source);
        routed.partition.onSourceEnd(fetched.highWatermark, requestedAt);
        const encoded = this.#context.encoder.encode(fetched, routed.partition);
        this.#plan(routed, encoded, fetched.lastStableOffset);
        bytes += fetched.records?.byteLength ?? 0;
      } catch (error) {
        if (!hasCode(error, 'OFFSET_OUT_OF_RANGE')) throw error;
        await this.#skipDeletedOffsets(routed);
      }
    });
    return bytes;
  }

  /** Sends the next batch of each target partition. */
  async produce(): Promise<void> {
    const sent = onePerTarget(this.#unsent.keys()).map((routed) => ({ routed, batch: this.#takeBatch(routed) }));
    const wallTime = this.#world.clock.wall();
    const items = sent.map(({ routed, batch }) => ({
      ...routed.target,
      batch: routed.partition.seal(batch, wallTime),
    }));
    let resultOf;
    try {
      resultOf = await this.#target.produce(items);
    } catch (error) {
      for (const { routed, batch } of sent) this.#onProduceFailed(routed, batch, error);
      throw error;
    }
    for (const { routed, batch } of sent) {
      try {
        routed.partition.onAcknowledged(batch, resultOf(routed.target), this.#now);
      } catch (error) {
        this.#onProduceFailed(routed, batch, error);
      }
    }
  }

  /** Fails the partitions that have no error of their own yet. */
  failAll(partitions: readonly RoutedPartition[], error: unknown): void {
    for (const routed of partitions) {
      if (!this.#failed.has(routed)) this.#fail(routed, error);
    }
  }

  get #now(): Millis {
    return this.#world.clock.monotonic();
  }

  /** Waits until the target has committed all that it has appended, so that the result survives a leader change. */
  async #locateWhenReplicated(partitions: RoutedPartition[]): Promise<void> {
    const { merge = false } = this.#context.options;
    const uncertain = partitions
      .filter(isUncertain)
      .map(({ target }) => ({ ...target, leaderEpoch: target.currentLeaderEpoch }));
    const producersOf = await this.#target.describeProducers(merge ? uncertain : []);
    const logEndOf = await this.#target.endsOfEpochs(uncertain);

    let remaining = partitions;
    for (let poll = 0; poll < replicationPolls && remaining.length > 0; poll++) {
      if (poll > 0) await sleep(this.#world, replicationPollMs);
      const targets = onePerTarget(remaining).map(({ target }) => target);
      const highWatermarkOf = await this.#target.listOffsets(targets, 'latest');
      const unreplicated: RoutedPartition[] = [];
      await this.#forEach(remaining, async (routed) => {
        const end = highWatermarkOf(routed.target).offset;
        if (isUncertain(routed) && end < logEndOf(routed.target).endOffset) {
          unreplicated.push(routed);
          return;
        }
        const producers = merge && isUncertain(routed) ? producersOf(routed.target).activeProducers : [];
        await this.#locateBelow(routed, end, producers);
      });
      remaining = unreplicated;
    }
    for (const routed of remaining) {
      this.#fail(routed, new KafkaError('NOT_ENOUGH_REPLICAS', 'the target has not replicated its last records'));
    }
  }

  async #locateBelow({ partition, target }: RoutedPartition, end: number, producers: readonly ProducerState[]) {
    const readFrom = partition.onTargetEnd(end, producers);
    if (readFrom !== undefined) {
      const batches = await this.#target.readHeaders(target, readFrom, end);
      const result = partition.onTargetBatches(end, batches);
      // The search continues in the next round.
      if (result === 'searching') return;
      const { planned, copied } = partition.checkpoint;
      if (result === 'abandoned') this.#warn(partition, `${planned - copied} unconfirmed records may arrive twice`);
    }
    if (partition.needsProducerId) partition.onProducerId(await newProducerId(this.#context.options.target.cluster));
    partition.onLocated(target.currentLeaderEpoch, this.#now);
  }

  #plan(routed: RoutedPartition, encoded: Encoded, sourceEnd: number): void {
    routed.partition.plan(encoded, sourceEnd);
    if (encoded.batches.length > 0) this.#unsent.set(routed, encoded.batches);
    if (encoded.last !== undefined) this.#context.onServed(routed.partition);
  }

  async #skipDeletedOffsets(routed: RoutedPartition): Promise<void> {
    const { partition, source } = routed;
    const start = await this.#source.offsetOf(source, 'earliest');
    const end = await this.#source.offsetOf(source, 'latest');
    const lost = partition.onOutOfRange(start, end);
    if (start > partition.position) this.#plan(routed, this.#context.encoder.encodeDeleted(start, partition), end);
    if (lost === 0) return;
    const offsets = `offsets ${start - lost} to ${start - 1}`;
    this.#warn(partition, `the source deleted ${offsets} before they were copied. Raise its retention`);
  }

  #takeBatch(routed: RoutedPartition): Batch {
    const batches = must(this.#unsent.get(routed));
    if (batches.length === 1) this.#unsent.delete(routed);
    return must(batches.shift());
  }

  /** Runs a step for each partition, and fails those for which it throws. */
  async #forEach(partitions: RoutedPartition[], step: (routed: RoutedPartition) => void | Promise<void>) {
    const failures = new Map<RoutedPartition, unknown>();
    await mapConcurrently(partitions, concurrentPartitions, async (routed) => {
      try {
        await step(routed);
      } catch (error) {
        failures.set(routed, error);
      }
    });
    // The records of a process that has taken over must not be reported as foreign.
    const needsOperator = !failures.values().every(isRetriableError);
    if (needsOperator) await this.#context.journal.touch();
    for (const [routed, error] of failures) this.#fail(routed, error);
  }

  #onProduceFailed(routed: RoutedPartition, batch: Batch, error: unknown): void {
    routed.partition.onProduceFailed(batch, error, this.#now);
    this.#exclude(routed);
  }

  #fail(routed: RoutedPartition, error: unknown): void {
    routed.partition.onFailure(error, this.#now);
    this.#exclude(routed);
  }

  /** Excludes a failed partition from the rest of the round. */
  #exclude(routed: RoutedPartition): void {
    this.#failed.add(routed);
    this.#unsent.delete(routed);
    this.#context.onFailed(routed.partition);
  }

  #warn({ source }: MirroredPartition, text: string): void {
    this.#context.options.logger.warn({}, `${partitionName(source)}: ${text}`);
  }
}

function isUncertain({ partition, target }: RoutedPartition): boolean {
  return partition.isUncertain(target.currentLeaderEpoch);
}

/** A merge can copy several partitions into one, but a request can name each partition only once. */
function onePerTarget(partitions: Iterable<RoutedPartition>): RoutedPartition[] {
  const byTarget = new Map<string, RoutedPartition>();
  for (const routed of partitions) byTarget.set(partitionName(routed.target), routed);
  return [...byTarget.values()];
}
