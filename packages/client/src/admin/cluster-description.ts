/** Describes the cluster and its brokers. */
import { allBrokersRequest, DescribeCluster } from '@tidelog/protocol';
import type { Cluster } from '../cluster/cluster.ts';
import type { Broker } from '../cluster/core/cluster-image.ts';
import { routeTo } from '../cluster/target.ts';
import { throwIfError } from '../kafka-error.ts';
import type { AdminOptions } from './items.ts';

/** The cluster's ID and brokers. */
export interface ClusterDescription {
  /** The cluster ID, or `null` if the brokers are too old to report it. */
  readonly clusterId: string | null;
  /** The brokers, sorted by node ID. A fenced broker is registered but does not serve clients. */
  readonly brokers: readonly (Broker & { readonly isFenced: boolean })[];
}

/** Options for `Admin.describeCluster`. */
export interface DescribeClusterOptions extends AdminOptions {
  /**
   * Whether to include fenced brokers (KIP-1073). Kafka before 4.0 never reports them.
   * @defaultValue `false`
   */
  readonly includeFencedBrokers?: boolean | undefined;
}

export async function describeCluster(cluster: Cluster, options: DescribeClusterOptions): Promise<ClusterDescription> {
  const byId = (one: Broker, other: Broker): number => one.nodeId - other.nodeId;
  if (options.includeFencedBrokers !== true) {
    await cluster.connect(options);
    const { clusterId, brokers } = cluster.metadata.image;
    return { clusterId, brokers: Array.from(brokers.values(), (one) => ({ ...one, isFenced: false })).toSorted(byId) };
  }
  const response = await cluster.request(routeTo.anyBroker, DescribeCluster, allBrokersRequest, options);
  throwIfError('Cannot describe the cluster', response.errorCode, response.errorMessage);
  const brokers = response.brokers.map(({ brokerId: nodeId, ...broker }) => ({ nodeId, ...broker }));
  return { clusterId: response.clusterId, brokers: brokers.toSorted(byId) };
}
