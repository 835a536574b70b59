/**
 * Registers a transaction's partitions and groups with the coordinator before the producer writes to them. This is
 * required by clusters below transaction.version 2, including Apache Kafka before 4.0, because they write commit and
 * abort markers only to registered partitions.
 */
import { partitionName, type TopicPartition } from '@tidelog/base';
import { AddOffsetsToTxn, AddPartitionsToTxn, ErrorCode, isRetriable } from '@tidelog/protocol';
import type { Cluster, RequestOptions } from '../cluster/cluster.ts';
import { routeTo } from '../cluster/target.ts';
import { throwIfError, brokerError } from '../kafka-error.ts';
import type { ProducerIdAndEpoch } from './core/batch.ts';

/** The highest AddPartitionsToTxn version for clients. Later versions are for brokers only. */
const maxVersion = 3;

export class TransactionScope {
  readonly #cluster: Cluster;
  readonly #transactionalId: string;
  readonly #requestOptions: RequestOptions;
  readonly #partitions = new Set<string>();
  #last: Promise<void> = Promise.resolve();

  constructor(cluster: Cluster, transactionalId: string, requestOptions: RequestOptions) {
    this.#cluster = cluster;
    this.#transactionalId = transactionalId;
    this.#requestOptions = requestOptions;
  }

  /** Adds partitions to the transaction. Calls resolve in order, so that Produce requests are not reordered. */
  addPartitions(identity: ProducerIdAndEpoch, wanted: readonly TopicPartition[]): Promise<void> {
    const add = (): Promise<void> => this.#add(identity, wanted);
    this.#last = this.#last.then(add, add);
    return this.#last;
  }

  async addGroup({ producerId, epoch: producerEpoch }: ProducerIdAndEpoch, groupId: string): Promise<void> {
    const transactionalId = this.#transactionalId;
    const request = { transactionalId, producerId, producerEpoch, groupId };
    const response = await this.#cluster.request(
      routeTo.transactionCoordinator(transactionalId),
      AddOffsetsToTxn,
      request,
      this.#requestOptions,
    );
    throwIfError(`Cannot add group ${groupId} to the transaction of ${transactionalId}`, response.errorCode);
  }

  /** Resets the registered partitions after the transaction has ended. */
  clear(): void {
    this.#partitions.clear();
  }

  async #add({ producerId, epoch }: ProducerIdAndEpoch, wanted: readonly TopicPartition[]): Promise<void> {
    const fresh = wanted.filter((one) => !this.#partitions.has(partitionName(one)));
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
    const options = { ...this.#requestOptions, maxVersion, retryOn: isRetriable };
    const response = await this.#cluster.request(
      routeTo.transactionCoordinator(this.#transactionalId),
      AddPartitionsToTxn,
      request,
      options,
    );
    const results = response.resultsByTopicV3AndBelow.flatMap(({ resultsByPartition }) => resultsByPartition);
    const codes = results.map(({ partitionErrorCode }) => partitionErrorCode).filter((code) => code !== ErrorCode.NONE);
    // OPERATION_NOT_ATTEMPTED only means that another partition failed, so prefer that partition's error.
    const code = codes.find((one) => one !== ErrorCode.OPERATION_NOT_ATTEMPTED) ?? codes[0];
    if (code !== undefined)
      throw brokerError(`Cannot add partitions to the transaction of ${this.#transactionalId}`, code);
    for (const one of fresh) this.#partitions.add(partitionName(one));
  }
}
