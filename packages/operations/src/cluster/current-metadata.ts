/**
 * Reads metadata for decisions that must not rest on stale state. A broker that is partitioned from the controller
 * still responds to Metadata requests, but omits newer topics and shows outdated ISRs.
 */
import { setMaxListeners } from 'node:events';
import {
  brokerError,
  routeTo,
  type Broker,
  type Cluster,
  type Kafka,
  type RequestTarget,
  type Topic,
} from '@tidelog/client';
import { counted, zeroUuid } from '@tidelog/core';
import { DescribeQuorum, ErrorCode, Metadata } from '@tidelog/protocol';
import { readLogDirs } from './log-dirs.ts';

export interface CurrentMetadata {
  /** The broker that responded. Send the other reads of the same decision to it. */
  readonly source: RequestTarget;
  /** The unfenced brokers. */
  readonly brokers: readonly Broker[];
  readonly topics: readonly Topic[];
}

/** @throws {KafkaError} if no broker reaches an active controller. */
export async function readCurrentMetadata(cluster: Cluster): Promise<CurrentMetadata> {
  const source = routeTo.broker(await findConnectedBroker(cluster));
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
  const request = { topics: [{ topicName: '__cluster_metadata', partitions: [{ partitionIndex: 0 }] }] };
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
 * Metadata responses silently omit the topics that the caller may not describe, but DescribeLogDirs lists their logs.
 *
 * @throws {Error} If a broker stores such a topic.
 */
export async function checkAllTopicsVisible({ admin, cluster }: Kafka): Promise<void> {
  const logs = [...(await readLogDirs(admin)).values()].flatMap(({ sizes }) => [...sizes.keys()]);
  const stored = new Set(logs.map((name) => name.slice(0, name.lastIndexOf('-'))));
  for (const name of await admin.listTopics({ internal: true })) stored.delete(name);
  if (stored.size === 0) return;
  // A topic that was just deleted is unlisted too.
  const request = {
    topics: Array.from(stored, (name) => ({ name, topicId: zeroUuid })),
    allowAutoTopicCreation: false,
  };
  const { topics } = await cluster.request(routeTo.anyBroker, Metadata, request, { retryOn: () => false });
  const hidden = topics.filter(({ errorCode }) => errorCode === ErrorCode.TOPIC_AUTHORIZATION_FAILED).length;
  if (hidden === 0) return;
  const problem = `the brokers store ${counted(hidden, 'topic')} that you may not describe`;
  throw new Error(`${problem} (TOPIC_AUTHORIZATION_FAILED): this command needs the Describe permission on all topics`);
}
