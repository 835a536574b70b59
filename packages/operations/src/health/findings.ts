/** What people should look at though the cluster serves: told by `/readyz` and by the console. */
import { addressFindings, type ClusterImage } from '@tidelog/metadata';
import type { Finding } from '../views/cluster.ts';

/** As far as the metadata shows it, so every node finds the same. */
export function findingsIn(cluster: ClusterImage, interBrokerListenerName: string): readonly Finding[] {
  const byListener = new Map<string, { nodeId: number; host: string; port: number }[]>();
  for (const { id: nodeId, endpoints } of cluster.aliveBrokers()) {
    for (const { name, host, port } of endpoints.values()) {
      // Where brokers have a listener of their own, no client is sent there.
      if (name === interBrokerListenerName && endpoints.size > 1) continue;
      const addresses = byListener.get(name) ?? [];
      byListener.set(name, [...addresses, { nodeId, host, port }]);
    }
  }
  return [...byListener.values()].flatMap(addressFindings);
}

/** Of a broker that has less free than log.min.free.space says. */
export function nearlyFull(nodeId: number): Finding {
  return {
    problem: `The disk of broker ${nodeId} is nearly full (log.min.free.space): it takes no more records of producers.`,
    remedy: 'Delete records or topics, or lower their retention: then it goes on by itself.',
  };
}
