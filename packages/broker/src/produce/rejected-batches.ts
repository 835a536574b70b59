/** Reports retriable rejections to `ProducerLimit`, which keeps a new producer's later batches from overtaking them. */
import { isLegalTopicName, type World } from '@tidelog/core';
import { aliasOf, type LogStore } from '@tidelog/log';
import type { RequestContext } from '@tidelog/net';
import { ErrorCode, isRetriable, type BatchHeader } from '@tidelog/protocol';
import type { Replicas } from '../replication/replicas.ts';
import type { PartitionResponse } from './pending-produce.ts';
import type { ProducedTopic } from './produced-topics.ts';

interface Deps {
  readonly world: Pick<World, 'clock'>;
  readonly store: Pick<LogStore, 'producerRules'>;
  readonly replicas: Replicas;
}

interface RejectedBatch {
  /** Undefined if the topic ID is unknown. Otherwise, a retriable error implies that the client is authorized. */
  readonly name: string | undefined;
  readonly topic: ProducedTopic;
  readonly header: BatchHeader | undefined;
  readonly response: PartitionResponse;
}

export function rememberRejection(deps: Deps, batch: RejectedBatch, { connectionId }: RequestContext): void {
  const { name, topic, header, response } = batch;
  const { index: partition, errorCode } = response;
  // The header of a corrupt batch is unreliable.
  if (header?.hasProducerId !== true || !isRetriable(errorCode) || errorCode === ErrorCode.CORRUPT_MESSAGE) return;
  // Partition -1 of the topic "a" would have the log name of partition 1 of the topic "a-".
  if (partition < 0 || (name !== undefined && !isLegalTopicName(name))) return;
  if (deps.replicas.get(name ?? '', partition)?.log?.hasProducer(header.producerId) === true) return;
  const log =
    name === undefined ? aliasOf(connectionId, { topicId: topic.topicId, partition }) : `${name}-${partition}`;
  deps.store.producerRules.limit?.onRejected(log, header, deps.world.clock.monotonic());
}
