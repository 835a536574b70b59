/** The data that the steps of a Produce request share. Each batch header is parsed once, here. */
import type { Settings } from '@tidelog/config';
import type { TransactionVerifier } from '@tidelog/coordinator';
import type { Chunks, PeakUsage, Uuid, World } from '@tidelog/base';
import type { LogStore, Semaphore } from '@tidelog/log';
import type { RequestContext } from '@tidelog/net';
import { readBatchHeader, type BatchHeader, type ErrorCode, type Produce, type RequestOf } from '@tidelog/protocol';
import type { Authorizer, ClientQuotas } from '@tidelog/security';
import type { Replicas } from '../replication/replicas.ts';
import type { TopicMetrics } from '../topic-metrics.ts';
import type { KeyedQueues } from './keyed-queues.ts';
import { PendingProduce, type PartitionResponse } from './pending-produce.ts';
import type { Recompressor } from './recompressor.ts';
import type { TopicAppender } from './topic-appender.ts';

export interface ProduceDeps {
  readonly world: Pick<World, 'clock' | 'timers'>;
  readonly store: Pick<LogStore, 'producerRules'>;
  readonly replicas: Replicas;
  readonly service?: TopicAppender | undefined;
  readonly settings: Settings;
  readonly authorizer: Authorizer;
  readonly quotas: ClientQuotas;
  readonly metrics: TopicMetrics;
  /** The usage of the limit on a batch's decompressed size. */
  readonly decompressedUsage: PeakUsage;
  /** Limits the large compressed batches that are validated at once, because each holds its decompressed records. */
  readonly largeBatches: Semaphore;
  /** The batches that wait for the scheduler's time budget, by principal. */
  readonly budgetQueues: KeyedQueues;
  readonly recompressor: Recompressor;
  readonly verifier: TransactionVerifier;
}

export type ProduceRequest = RequestOf<typeof Produce>;

export interface ProduceState {
  readonly request: ProduceRequest;
  readonly context: RequestContext;
  readonly produced: readonly ProducedTopic[];
  /** The size of all batches, as the producer sent them. */
  readonly bytes: number;
  /** The partitions that wait for acks. */
  readonly pending: PendingProduce;
}

export interface ProducedTopic {
  readonly name: string;
  readonly topicId: Uuid;
  readonly batches: readonly ProducedBatch[];
}

export interface ProducedBatch {
  readonly index: number;
  readonly records: Chunks | null;
  /** The unvalidated batch header, or undefined if the data is too short to contain one. */
  readonly header: BatchHeader | undefined;
}

export interface CheckedTopic {
  /** Empty if the request has an unknown topic ID. */
  readonly name: string;
  readonly topicId: Uuid;
  /** The error with which all batches of the topic are rejected, or NONE. */
  readonly error: ErrorCode;
}

/** One batch on its way to the log, and the response that the steps fill in. */
export interface PartitionAppend extends ProducedBatch {
  readonly topic: CheckedTopic;
  readonly response: PartitionResponse;
}

export function produceStateOf(deps: ProduceDeps, request: ProduceRequest, context: RequestContext): ProduceState {
  let bytes = 0;
  const produced = request.topicData.map(({ name, topicId, partitionData }) => ({
    name,
    topicId,
    batches: partitionData.map(({ index, records }) => {
      bytes += records?.byteLength ?? 0;
      return { index, records, header: records === null ? undefined : readBatchHeader(records, 0) };
    }),
  }));
  return { request, context, produced, bytes, pending: new PendingProduce(deps.replicas.deadlines) };
}
