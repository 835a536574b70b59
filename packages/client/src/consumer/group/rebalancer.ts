/** Applies assignment changes: creates and removes partition buffers, and calls the rebalance listeners. */
import type { Cluster } from '../../cluster/cluster.ts';
import { KafkaError } from '../../kafka-error.ts';
import type { AssignedPartitions } from '../assigned-partitions.ts';
import { assignmentOf, pairsOf, type Assignment } from '../core/assignment.ts';
import type { HandlerCalls } from '../handlers/handler-calls.ts';
import type { ConsumerOptions } from '../options.ts';
import { PartitionBuffer } from '../partition-buffer.ts';
import type { Positions } from '../positions.ts';
import type { Subscription } from '../subscription.ts';

export interface RebalancerOptions {
  readonly cluster: Cluster;
  readonly options: ConsumerOptions;
  readonly buffers: AssignedPartitions;
  readonly handlers: HandlerCalls;
  readonly positions: Positions;
  readonly subscription: Subscription;
  /** Resolves when `close` stops waiting for running handlers. */
  readonly closeTimedOut: Promise<void>;
  readonly isTransacting: () => boolean;
  /** Auto-commits the processed offsets. Never rejects. */
  readonly commit: (buffers: readonly PartitionBuffer[]) => Promise<void>;
  readonly onFailure: (error: unknown) => void;
}

export class Rebalancer {
  readonly #options: RebalancerOptions;
  /**
   * The buffer of a partition that was lost while a transaction was processing its records. Later revocations wait for
   * that transaction to end, because the coordinator may still accept the transaction's offset commit.
   */
  #transacting: PartitionBuffer | undefined;

  constructor(options: RebalancerOptions) {
    this.#options = options;
  }

  /** Adds partitions. Their records are delivered once `onAssigned` has finished. */
  assign(partitions: Assignment): void {
    const { cluster, options, buffers: all, positions, subscription, onFailure } = this.#options;
    const now = cluster.world.clock.monotonic();
    const buffers = Array.from(pairsOf(partitions), ([name, partition]) => {
      return new PartitionBuffer(subscription.typed(name), partition, now);
    });
    all.add(buffers);
    for (const buffer of buffers) positions.find(buffer);
    if (options.onAssigned === undefined) return;
    for (const buffer of buffers) buffer.setHeld(true);
    const onListenerFailed = (error: unknown): void => {
      // The listener may have failed only because it could not seek in a partition that was lost meanwhile.
      if (buffers.every((buffer) => all.has(buffer))) onFailure(error);
      else cluster.logger.warn({ err: error }, 'ignoring an onAssigned error because its partitions were lost');
    };
    void this.#notify('onAssigned', partitions)
      .catch(onListenerFailed)
      .finally(() => {
        for (const buffer of buffers) buffer.setHeld(false);
        all.onFetchable();
        all.filled.wake();
      });
  }

  /**
   * Waits for the partitions' handlers, calls `onRevoked`, commits and removes the partitions. If a handler is stuck,
   * commits without waiting and reports the partitions as lost.
   */
  async revoke(partitions: Assignment): Promise<void> {
    const { options, buffers: all, handlers, positions, closeTimedOut, commit } = this.#options;
    const buffers = all.of(partitions);
    for (const buffer of buffers) buffer.revoke();
    handlers.interrupt(new KafkaError('REBALANCE_IN_PROGRESS', 'The partition is being revoked'), buffers);
    all.filled.wake();
    const busy = [...buffers, this.#transacting].flatMap((buffer) => buffer?.idle() ?? []);
    await Promise.race([Promise.all(busy), closeTimedOut, handlers.stuck]);
    if (options.group === undefined) return;
    // Skip the callback and the commit if all these partitions were lost during the wait. A partition that was lost and
    // then assigned again also counts as lost here, because it has a new buffer.
    if (!buffers.some((buffer) => all.has(buffer))) return;
    const { isStuck } = handlers;
    if (!isStuck && options.onRevoked !== undefined)
      await Promise.race([this.#notify('onRevoked', partitions), closeTimedOut, handlers.stuck]);
    await commit(buffers);
    const owned = buffers.filter((buffer) => all.has(buffer));
    positions.save(owned);
    if (isStuck && owned.length > 0) this.lose(assignmentOf(owned.map((one) => [one.topic.name, one.partition])));
    else all.remove(buffers);
  }

  /** Removes partitions that may already have a new owner, without committing. */
  lose(partitions: Assignment): void {
    const { buffers: all, handlers, positions, isTransacting, onFailure } = this.#options;
    const buffers = all.of(partitions);
    positions.save(buffers);
    all.remove(buffers);
    const active = isTransacting() ? buffers.find((buffer) => buffer.idle() !== undefined) : undefined;
    this.#transacting = active ?? this.#transacting;
    for (const buffer of buffers) buffer.clearPosition();
    handlers.interrupt(new KafkaError('REBALANCE_IN_PROGRESS', 'The partition was lost'), buffers);
    all.filled.wake();
    this.#notify('onLost', partitions).catch(onFailure);
  }

  /** Calls a listener, under the same time limit as a handler. */
  async #notify(name: 'onAssigned' | 'onRevoked' | 'onLost', partitions: Assignment): Promise<void> {
    const { options, handlers } = this.#options;
    const listener = options[name];
    if (listener === undefined) return;
    const work = { description: `the ${name} listener`, includes: () => false, markMessages: () => undefined };
    await handlers.begin(work).invoke((input) => listener(input), partitions);
  }
}
