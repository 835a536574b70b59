/**
 * Reads metadata for decisions that must not rest on stale state. A broker that is partitioned from the controller
 * still responds to Metadata requests, but omits newer topics and shows outdated ISRs.
 */
import { setMaxListeners } from 'node:events';
import { brokerError, routeTo, type Broker, type Cluster, type Topic } from '@tidelog/client';
import { DescribeQuorum, ErrorCode, Metadata } from '@tidelog/protocol';

export interface CurrentMetadata {
  /** The unfenced brokers. */
  readonly brokers: readonly Broker[];
  readonly topics: readonly Topic[];
}

/** @throws {KafkaError} if no broker reaches an active controller. */
export async function readCurrentMetadata(cluster: Cluster): Promise<CurrentMetadata> {
  const broker = routeTo.broker(await findConnectedBroker(cluster));
  const request = { topics: null, allowAutoTopicCreation: false };
  // Do not wait for offline partitions.
  const response = await cluster.request(broker, Metadata, request, { retryOn: () => false });
  const { image } = cluster.metadata;
  image.update(response, { complete: true });
  return { brokers: [...image.brokers.values()], topics: [...image.topics.values()] };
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
