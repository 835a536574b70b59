/** Makes the partitions that have lost the end of their log agree with the transaction coordinators. */
import type { Settings } from '@tidelog/config';
import { transactionKey, transactionTopic, type TransactionStart } from '@tidelog/coordinator';
import type { TopicPartition } from '@tidelog/core';
import type { MetadataImage } from '@tidelog/metadata';
import type { PeerConnections } from '@tidelog/net';
import { ErrorCode, errorName, ResolveTransactions } from '@tidelog/protocol';

export interface LostTransactionsDeps {
  readonly peers: PeerConnections;
  readonly settings: Settings;
  readonly replicas: { readonly image: MetadataImage };
}

/**
 * Has every coordinator abort its ongoing transactions that include one of the partitions. Returns the `transactionKey`
 * of each of the `open` transactions that has committed. Rejects if a coordinator is unavailable.
 */
export async function resolveTransactions(
  { peers, settings, replicas }: LostTransactionsDeps,
  lost: readonly TopicPartition[],
  open: readonly TransactionStart[],
): Promise<Set<string>> {
  const timeoutMs = settings.current['request.timeout.ms'];
  const maxItems = Math.floor(settings.current['socket.request.max.elements'] / 8);
  // The aborts come first, so that no transaction can commit after its coordinator has been searched.
  const requests = [
    ...slicesOf(lost, maxItems).map((lostPartitions) => ({ lostPartitions, transactions: [] })),
    ...slicesOf(open, maxItems).map((transactions) => ({ lostPartitions: [], transactions })),
  ];
  const shards = replicas.image.topics.get(transactionTopic)?.partitions ?? [];
  const committed = new Set<string>();
  for (const [leader, led] of Map.groupBy(shards, ([, partition]) => partition.leader)) {
    const coordinatorPartitions = led.map(([index]) => index);
    for (const request of requests) {
      const response =
        leader < 0
          ? { errorCode: ErrorCode.COORDINATOR_NOT_AVAILABLE, committed: [] }
          : await peers
              .to(leader, 'lost-records')
              .send(ResolveTransactions, { ...request, coordinatorPartitions }, { timeoutMs });
      if (response.errorCode !== ErrorCode.NONE) {
        throw new Error(
          `cannot end the open transactions: the partitions ${coordinatorPartitions.join(', ')} of ` +
            `${transactionTopic} report ${errorName(response.errorCode)}`,
        );
      }
      for (const transaction of response.committed) committed.add(transactionKey(transaction));
    }
  }
  return committed;
}

function slicesOf<T>(items: readonly T[], size: number): T[][] {
  return Array.from({ length: Math.ceil(items.length / size) }, (_, at) => items.slice(at * size, (at + 1) * size));
}
