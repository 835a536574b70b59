/**
 * Decides whether the cluster can rely on a running broker while another broker is stopped. Rolling restarts and
 * Kubernetes disruption budgets assume this of every broker whose `/readyz` succeeds, so the rule has no time limit.
 *
 * A broker reports only its own replicas and links, so one failure does not make every broker unready. It does not wait
 * for a partition without a leader. Brokers that are started sequentially therefore never wait for later ones.
 */
import { Demotion, demotionReasons, type MetadataImage, type PartitionImage } from '@tidelog/metadata';

const maxListedReplicas = 3;

/** Returns why it is unsafe to stop another broker, or undefined if this broker is no obstacle. */
export function whyNotReady(
  { topics, cluster }: MetadataImage,
  nodeId: number,
  minIsrOf: (topic: string) => number,
): string | undefined {
  const demotion = cluster.broker(nodeId)?.demotion;
  // With these faults, the broker can stay in sync, but only by fetching from a broker that must not stop.
  if (demotion === Demotion.UNREACHABLE || demotion === Demotion.BROKEN_LINK) {
    return `do not stop another broker yet: this broker is demoted because ${demotionReasons[demotion]}`;
  }
  const listed: string[] = [];
  let unlisted = 0;
  for (const { name, partitions } of topics) {
    let minIsr: number | undefined;
    for (const [id, partition] of partitions) {
      if (!isLagging(partition, nodeId)) continue;
      minIsr ??= minIsrOf(name);
      if (partition.isr.length > minIsr) continue;
      if (listed.length === maxListedReplicas) unlisted++;
      else listed.push(`${name}-${id} (${partition.isr.length} in sync, min.insync.replicas is ${minIsr})`);
    }
  }
  if (listed.length === 0) return undefined;
  const others = unlisted > 0 ? ` and ${unlisted} more` : '';
  return `do not stop another broker yet: this broker is out of sync for ${listed.join(', ')}${others}`;
}

function isLagging({ replicas, isr, leader, addingReplicas }: PartitionImage, nodeId: number): boolean {
  return leader >= 0 && replicas.includes(nodeId) && !isr.includes(nodeId) && !addingReplicas.includes(nodeId);
}
