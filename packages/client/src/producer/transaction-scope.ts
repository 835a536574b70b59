/**
 * Where the open transaction of a producer writes, for clusters that want to be told beforehand: Apache Kafka before
 * 4.0, and newer ones below transaction.version 2. Only what the coordinator was told of gets a marker at the end.
 */
import { AddOffsetsToTxn, AddPartitionsToTxn, ErrorCode, isRetriable } from '@tidelog/protocol';
import type { TopicPartition } from '../../../core/src/topic-partition.ts';
import type { Cluster } from '../cluster/cluster.ts';
import { routeTo } from '../cluster/target.ts';
import { throwIfError, brokerError } from '../kafka-error.ts';
import type { Identity } from './core/batch.ts';

/** From the next version on only brokers send it, for several transactions at once. */
const maxVersion = 3;

export class TransactionScope {
  readonly #cluster: Cluster;
  readonly #transactionalId: string;
  readonly #partitions = new Set<string>();
  #last: Promise<void> = Promise.resolve();

  constructor(cluster: Cluster, transactionalId: string) {
    this.#cluster = cluster;
    this.#transactionalId = transactionalId;
  }

  /** Resolves when these partitions are in it, and in the order of the calls: nothing may overtake what waits here. */
  addPartitions(identity: Identity, wanted: readonly TopicPartition[]): Promise<void> {
    const add = (): Promise<void> => this.#add(identity, wanted);
    this.#last = this.#last.then(add, add);
    return this.#last;
  }

  async addGroup({ producerId, epoch: producerEpoch }: Identity, groupId: string): Promise<void> {
    const transactionalId = this.#transactionalId;
    const request = { transactionalId, producerId, producerEpoch, groupId };
    const answer = await this.#cluster.request(
      routeTo.transactionCoordinator(transactionalId),
      AddOffsetsToTxn,
      request,
    );
    throwIfError(`Cannot commit offsets of group ${groupId} as ${transactionalId}`, answer.errorCode);
  }

  /** The transaction has ended. */
  clear(): void {
    this.#partitions.clear();
  }

  async #add({ producerId, epoch }: Identity, wanted: readonly TopicPartition[]): Promise<void> {
    const fresh = wanted.filter((one) => !this.#partitions.has(nameOf(one)));
    if (fresh.length === 0) return;
    const byTopic = Map.groupBy(fresh, ({ topic }) => topic);
    const request = {
      transactions: [],
      v3AndBelowTransactionalId: this.#transactionalId,
      v3AndBelowProducerId: producerId,
      v3AndBelowProducerEpoch: epoch,
      v3AndBelowTopics: Array.from(byTopic, ([name, of]) => {
        return { name, partitions: of.map(({ partition }) => partition) };
      }),
    };
    const options = { maxVersion, retryOn: isRetriable };
    const answer = await this.#cluster.request(
      routeTo.transactionCoordinator(this.#transactionalId),
      AddPartitionsToTxn,
      request,
      options,
    );
    const results = answer.resultsByTopicV3AndBelow.flatMap(({ resultsByPartition }) => resultsByPartition);
    const codes = results.map(({ partitionErrorCode }) => partitionErrorCode).filter((code) => code !== ErrorCode.NONE);
    // Those of the others say only that they were left out for its sake.
    const code = codes.find((one) => one !== ErrorCode.OPERATION_NOT_ATTEMPTED) ?? codes[0];
    if (code !== undefined) throw brokerError(`Cannot write in a transaction of ${this.#transactionalId}`, code);
    for (const one of fresh) this.#partitions.add(nameOf(one));
  }
}

const nameOf = ({ topic, partition }: TopicPartition): string => `${topic}-${partition}`;
