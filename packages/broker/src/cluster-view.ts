/**
 * Queries on the metadata image for one listener: which brokers a client can reach, at which addresses, and which
 * replicas it sees as offline.
 */
import { ClusterImage, type BrokerImage, type MetadataImage, type PartitionImage } from '@tidelog/metadata';
import { ErrorCode } from '@tidelog/protocol';

export interface NodeAddress {
  readonly nodeId: number;
  readonly host: string;
  readonly port: number;
  readonly rack: string | null;
}

/** Returns the broker's address on a listener, or undefined if it has no such endpoint. */
export function addressOf(broker: BrokerImage | undefined, listenerName: string): NodeAddress | undefined {
  const endpoint = broker?.endpoints.get(listenerName);
  if (broker === undefined || endpoint === undefined) return undefined;
  return { nodeId: broker.id, host: endpoint.host, port: endpoint.port, rack: broker.rack };
}

/** Returns a copy of the image in which the broker is fenced, so that clients do not see it. */
export function withFenced(image: MetadataImage, brokerId: number): MetadataImage {
  const { brokers, controllers } = image.cluster;
  const broker = brokers.get(brokerId);
  if (broker === undefined) return image;
  return { ...image, cluster: new ClusterImage(brokers.set(brokerId, { ...broker, fenced: true }), controllers) };
}

/** Returns the unfenced brokers that have an endpoint on the listener. */
export function reachableBrokers(image: MetadataImage, listenerName: string): NodeAddress[] {
  const addresses: NodeAddress[] = [];
  for (const broker of image.cluster.aliveBrokers()) {
    const address = addressOf(broker, listenerName);
    if (address !== undefined) addresses.push(address);
  }
  return addresses;
}

/**
 * Returns false if every broker is starting or stopping, as during the restart of a single node. The cluster then has
 * no coordinators and cannot place replicas, and clients must retry instead of taking that as a fact.
 */
export function hasActiveBroker({ cluster }: MetadataImage): boolean {
  return cluster.aliveBrokers().some(({ id }) => cluster.isActive(id));
}

/** Returns true if the broker is registered, is unfenced and has an endpoint on the listener. */
function isReachable(image: MetadataImage, brokerId: number, listenerName: string): boolean {
  const broker = image.cluster.broker(brokerId);
  return broker !== undefined && !broker.fenced && broker.endpoints.has(listenerName);
}

export function offlineReplicas(image: MetadataImage, partition: PartitionImage, listenerName: string): number[] {
  return partition.replicas.filter((id) => !isReachable(image, id, listenerName));
}

/** Returns the partition's leader for a client on the listener, or -1 and the reason if it is unavailable. */
export function leaderFor(
  image: MetadataImage,
  partition: Pick<PartitionImage, 'leader'>,
  listenerName: string,
): { readonly leaderId: number; readonly missing: 'none' | 'leader' | 'listener' } {
  const broker = image.cluster.broker(partition.leader);
  if (broker === undefined || broker.fenced) return { leaderId: -1, missing: 'leader' };
  if (!broker.endpoints.has(listenerName)) return { leaderId: -1, missing: 'listener' };
  return { leaderId: partition.leader, missing: 'none' };
}

/**
 * Returns the error code for a missing leader. Older clients get LEADER_NOT_AVAILABLE instead of LISTENER_NOT_FOUND.
 */
export function leaderError(missing: 'none' | 'leader' | 'listener', knowsListenerNotFound: boolean): ErrorCode {
  if (missing === 'none') return ErrorCode.NONE;
  return missing === 'listener' && knowsListenerNotFound
    ? ErrorCode.LISTENER_NOT_FOUND
    : ErrorCode.LEADER_NOT_AVAILABLE;
}
