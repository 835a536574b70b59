/** Warnings about a cluster that is still serving. `/readyz` and the console report them. */
import { addressFindings, type ClusterImage } from '@tidelog/metadata';
import type { Finding } from '../views/cluster.ts';

/**
 * Returns the problems with advertised addresses. They are derived from the metadata, so every node reports the same
 * problems.
 */
export function clusterFindings(cluster: ClusterImage, interBrokerListenerName: string): readonly Finding[] {
  const byListener = new Map<string, { nodeId: number; host: string; port: number }[]>();
  for (const { id: nodeId, endpoints } of cluster.aliveBrokers()) {
    for (const { name, host, port } of endpoints.values()) {
      // Skip a listener that is used only between brokers, because clients never connect to it.
      if (name === interBrokerListenerName && endpoints.size > 1) continue;
      const addresses = byListener.get(name) ?? [];
      byListener.set(name, [...addresses, { nodeId, host, port }]);
    }
  }
  return [...byListener.values()].flatMap(addressFindings);
}

/** Returns the finding for a broker whose free disk space is below `log.min.free.space`. */
export function nearlyFull(nodeId: number): Finding {
  return {
    problem: `The disk of broker ${nodeId} is nearly full (log.min.free.space), so it rejects produce requests.`,
    remedy: 'Delete records or topics, or lower their retention. The broker resumes automatically.',
  };
}
