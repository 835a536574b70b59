/**
 * Reads metadata for decisions that must not rest on stale state. A broker that is partitioned from the controller
 * still responds to Metadata requests, but omits newer topics and shows outdated ISRs.
 */
import { setMaxListeners } from 'node:events';
import { setTimeout as sleep } from 'node:timers/promises';
import {
  brokerError,
  KafkaError,
  routeTo,
  type Broker,
  type Cluster,
  type Kafka,
  type RequestTarget,
  type Topic,
} from '@tidelog/client';
import { counted, metadataTopic } from '@tidelog/base';
import { DescribeQuorum, ErrorCode, Metadata } from '@tidelog/protocol';
import { readReport, reportReuseMs } from '../health/examine.ts';

export interface CurrentMetadata {
  /** The broker that responded. Send the other reads of the same decision to it. */
  readonly source: RequestTarget;
  /** The unfenced brokers. */
  readonly brokers: readonly Broker[];
  readonly topics: readonly Topic[];
}

/** @throws {KafkaError} if no broker reaches an active controller. */
export async function readCurrentMetadata(cluster: Cluster): Promise<CurrentMetadata> {
  return await readMetadata(cluster, routeTo.broker(await findConnectedBroker(cluster)));
}

async function readMetadata(cluster: Cluster, source: RequestTarget): Promise<CurrentMetadata> {
  const request = { topics: null, allowAutoTopicCreation: false };
  // Do not wait for offline partitions.
  const response = await cluster.request(source, Metadata, request, { retryOn: () => false });
  const { image } = cluster.metadata;
  image.update(response, { complete: true });
  return { source, brokers: [...image.brokers.values()], topics: [...image.topics.values()] };
}

/**
 * Returns the ID of the first broker that forwards a request to the active controller.
 *
 * @throws {KafkaError} if no broker does.
 */
export async function findConnectedBroker(cluster: Cluster): Promise<number> {
  await cluster.connect();
  const request = { topics: [{ topicName: metadataTopic, partitions: [{ partitionIndex: 0 }] }] };
  const action = 'Cannot reach the active controller';
  const others = new AbortController();
  const check = async (id: number): Promise<number> => {
    const response = await cluster.request(routeTo.broker(id), DescribeQuorum, request, { signal: others.signal });
    const errorCode = response.topics[0]?.partitions[0]?.errorCode ?? response.errorCode;
    if (errorCode !== ErrorCode.NONE) throw brokerError(action, errorCode);
    return id;
  };
  const ids = [...cluster.metadata.image.brokers.keys()];
  setMaxListeners(0, others.signal);
  try {
    return await Promise.any(ids.map(check));
  } catch (error) {
    throw (error as AggregateError).errors[0] ?? brokerError(action, ErrorCode.BROKER_NOT_AVAILABLE);
  } finally {
    others.abort();
  }
}

/**
 * Metadata responses silently omit the topics that the caller may not describe, but a health report counts all
 * partitions. The check passes if the broker does not support that report, like Apache Kafka.
 *
 * @throws {KafkaError} `TOPIC_AUTHORIZATION_FAILED` if there is such a topic, or `CLUSTER_AUTHORIZATION_FAILED`.
 */
export async function checkAllTopicsVisible({ cluster }: Kafka): Promise<void> {
  const source = routeTo.broker(await findConnectedBroker(cluster));
  const countAll = async (): Promise<number> => {
    const { report, noReport } = await readReport(cluster, source);
    if (noReport === 'denied')
      throw brokerError('Cannot read the health report', ErrorCode.CLUSTER_AUTHORIZATION_FAILED);
    return report?.metadata.partitions.all ?? 0;
  };
  const before = await countAll();
  const { topics } = await readMetadata(cluster, source);
  const visible = topics.reduce((sum, { partitions }) => sum + partitions.length, 0);
  if (before <= visible) return;
  // A topic may have been deleted since the first count.
  await sleep(reportReuseMs);
  const hidden = Math.min(before, await countAll()) - visible;
  if (hidden <= 0) return;
  const problem = `The cluster has ${counted(hidden, 'partition')} that you may not describe`;
  throw new KafkaError('TOPIC_AUTHORIZATION_FAILED', `${problem}. You need the Describe permission on all topics`);
}
