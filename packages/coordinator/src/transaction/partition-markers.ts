/**
 * Ends transactions in the partitions that this broker leads. A marker counts when it is committed, and for committed
 * offsets when their group coordinator has applied it.
 */
import { Chunks, type Millis, type World } from '@tidelog/core';
import { buildEndTxnMarker, ErrorCode, type RequestOf, type WriteTxnMarkers } from '@tidelog/protocol';
import type { LocalReplicas } from '../runtime/local-replicas.ts';
import { offsetsTopic } from '../coordinator-topics.ts';
import type { GroupCoordinator } from '../group/group-coordinator.ts';

export interface PartitionMarkersDeps {
  readonly world: Pick<World, 'clock'>;
  readonly replicas: Pick<LocalReplicas, 'appendAndCommit'>;
  readonly groups: Pick<GroupCoordinator, 'serves' | 'transactionEnded'>;
  /** request.timeout.ms */
  readonly timeoutMs: Millis;
}

/** How a transaction has ended, in the words of the request that tells other brokers. */
export type TransactionMarker = Omit<RequestOf<typeof WriteTxnMarkers>['markers'][number], 'topics'>;

export interface PartitionPlace {
  readonly topic: string;
  readonly partition: number;
}

export class PartitionMarkers {
  readonly #deps: PartitionMarkersDeps;

  constructor(deps: PartitionMarkersDeps) {
    this.#deps = deps;
  }

  /** One answer for each place, in their order. */
  write(marker: TransactionMarker, places: readonly PartitionPlace[]): Promise<ErrorCode>[] {
    const { producerId, producerEpoch, coordinatorEpoch, transactionResult: committed } = marker;
    const timestamp = this.#deps.world.clock.wall();
    const batch = buildEndTxnMarker({ producerId, producerEpoch, coordinatorEpoch, committed, timestamp });
    // Each log writes its own offset, and perhaps its own time, into the bytes that it is given.
    return places.map((place) => this.#append(marker, place, Buffer.from(batch)));
  }

  async #append(marker: TransactionMarker, { topic, partition }: PartitionPlace, batch: Buffer): Promise<ErrorCode> {
    const { replicas, groups, timeoutMs } = this.#deps;
    const isOffsets = topic === offsetsTopic;
    // A shard that is loading has not seen all offsets yet that the marker is about.
    if (isOffsets && !groups.serves(partition)) return ErrorCode.NOT_LEADER_OR_FOLLOWER;
    const { producerId, transactionResult: isCommit, transactionVersion } = marker;
    const append = { topic, partition, records: Chunks.of(batch), timeoutMs, transactionVersion };
    const { outcome, committed } = replicas.appendAndCommit(append);
    // In the order of the log: when a repeated marker is committed, the next transaction may have offsets here.
    if (outcome.kind !== 'rejected' && isOffsets) groups.transactionEnded(partition, { producerId, isCommit });
    return await committed;
  }
}
