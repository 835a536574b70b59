/** Finds the outcomes of transactions for partitions that will not receive their markers. */
import type { Settings } from '@tidelog/config';
import type { TransactionIdentity } from '@tidelog/coordinator';
import { must, transactionTopic, type Logger, type TopicPartition } from '@tidelog/base';
import type { MetadataImage } from '@tidelog/metadata';
import type { PeerConnections } from '@tidelog/net';
import { ErrorCode, errorName, ResolveTransactions } from '@tidelog/protocol';
import type { EntryTransaction } from '@tidelog/remote';

export interface LostTransactionsDeps {
  readonly peers: PeerConnections;
  readonly settings: Settings;
  readonly replicas: { readonly image: MetadataImage };
}

interface Query<T> {
  /** The coordinators abort their ongoing transactions that include one of these partitions. */
  readonly lostPartitions?: readonly TopicPartition[];
  readonly producerIds?: readonly number[];
  /** A coordinator reads its whole log for these, unless its current state has their outcomes. */
  readonly transactions?: readonly T[];
  /** Omits the search for the transactions of deleted producer IDs, which reads the logs of all coordinators. */
  readonly skipsDeleted?: boolean;
}

export interface Resolution<T> {
  /** The requested producer IDs that a coordinator still has. No marker will ever arrive for the others. */
  readonly activeProducerIds: Set<number>;
  /** Has the transactions of active producers whose markers are all written, or whose epoch proves them ongoing. */
  readonly progress: Map<T, 'completed' | 'ongoing'>;
  /** True for a commit and false for an abort. A transaction is absent if no coordinator has its decision. */
  readonly decisions: Map<T, boolean>;
}

/** After this time a replica continues without the checkpoint, because an intact log must not depend on the bucket. */
export const checkpointWaitMs = 5000;

/** A search can read 1 GiB, so it may take this multiple of request.timeout.ms. */
const searchTimeoutFactor = 4;
/** The part of socket.request.max.elements that is reserved for each item of a request. */
const elementsPerItem = 8;

/** Sends the query to every coordinator. Rejects if one is unavailable. */
export async function resolveTransactions<T extends TransactionIdentity>(
  { peers, settings, replicas }: LostTransactionsDeps,
  query: Query<T>,
): Promise<Resolution<T>> {
  const { skipsDeleted = false } = query;
  const maxItems = Math.floor(settings.current['socket.request.max.elements'] / elementsPerItem);
  // After a restore, a partition of the coordinators is empty until it gets its first leader.
  const shards = [...(replicas.image.topics.get(transactionTopic)?.partitions ?? [])].filter(
    ([, { leader, partitionEpoch }]) => leader >= 0 || partitionEpoch > 0,
  );
  const result: Resolution<T> = {
    activeProducerIds: new Set(),
    progress: new Map(),
    decisions: new Map(),
  };
  for (const [leader, led] of Map.groupBy(shards, ([, partition]) => partition.leader)) {
    const coordinatorPartitions = led.map(([index]) => index);
    const empty = { coordinatorPartitions, lostPartitions: [], producerIds: [], transactions: [] as T[], skipsDeleted };
    // The aborts come first, so that no transaction can commit after its coordinator has been searched.
    const requests = [
      ...slicesOf(query.lostPartitions, maxItems).map((lostPartitions) => ({ ...empty, lostPartitions })),
      ...slicesOf(query.producerIds, maxItems).map((producerIds) => ({ ...empty, producerIds })),
      ...slicesOf(query.transactions, maxItems).flatMap((transactions) =>
        coordinatorPartitions.map((index) => ({ ...empty, coordinatorPartitions: [index], transactions })),
      ),
    ];
    for (const request of requests) {
      const factor = request.transactions.length > 0 ? searchTimeoutFactor : 1;
      const timeoutMs = factor * settings.current['request.timeout.ms'];
      const response =
        leader < 0
          ? undefined
          : await peers.to(leader, 'lost-records').send(ResolveTransactions, request, { timeoutMs });
      if (response?.errorCode !== ErrorCode.NONE) {
        throw new Error(
          `cannot end the open transactions: the partitions ${request.coordinatorPartitions.join(', ')} of ` +
            `${transactionTopic} report ${errorName(response?.errorCode ?? ErrorCode.COORDINATOR_NOT_AVAILABLE)}`,
        );
      }
      for (const producerId of response.activeProducerIds) result.activeProducerIds.add(producerId);
      for (const progress of ['completed', 'ongoing'] as const)
        for (const index of response[progress]) result.progress.set(must(request.transactions[index]), progress);
      for (const { index, isCommit } of response.decisions)
        result.decisions.set(must(request.transactions[index]), isCommit);
    }
  }
  return result;
}

/** Logs the abort of a transaction that has neither a marker nor a decision. */
export function logUndecidedAbort(
  logger: Logger,
  transaction: TopicPartition & Pick<EntryTransaction, 'producerId' | 'firstOffset'>,
): void {
  const { topic, partition, producerId, firstOffset } = transaction;
  logger.warn(
    { topic, partition, producerId, firstOffset },
    'aborting a transaction whose outcome no coordinator knows. If it has committed, read its records with ' +
      'isolation.level=read_uncommitted and produce them again',
  );
}

function slicesOf<T>(items: readonly T[] = [], size: number): T[][] {
  return Array.from({ length: Math.ceil(items.length / size) }, (_, at) => items.slice(at * size, (at + 1) * size));
}
