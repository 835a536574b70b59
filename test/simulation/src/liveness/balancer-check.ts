/** After the faults, the balancer's moves must stop, and each of its causes must be gone or reported. */
import { isReassigning, type MetadataImage } from '@tidelog/metadata';
import type { DescribeBalancer, ResponseOf } from '@tidelog/protocol';
import type { SimCluster } from '../cluster/sim-cluster.ts';
import { must } from '../run-steps.ts';
import type { Admin } from '../workload/admin.ts';

type Status = ResponseOf<typeof DescribeBalancer>;

/** Includes the minute for which optional moves wait after the last restart. */
const withinMs = 240_000;
/** A canceled or completed move can be followed by another one after the next round. */
const quietMs = 3000;

export async function checkBalancer(cluster: SimCluster, admin: Admin): Promise<void> {
  const volumes = cluster.nodes.flatMap((node) => node.dataVolumes);
  const hasFilledVolume = volumes.some(({ reportedUsage }) => reportedUsage !== undefined);
  if (!hasFilledVolume && !imagesOf(cluster).some(hasWork)) return;
  let status: Status | undefined;
  const stop = admin.watchBalancer((latest) => void (status = latest));
  const awaitRest = async (what: string, isAccepted: (wait: Status['waits'][number]) => boolean): Promise<void> => {
    let busyAt = cluster.scheduler.now;
    const isAtRest = (): boolean => {
      const isDone = status !== undefined && status.waits.every(isAccepted) && hasNoUnreportedWork(cluster, status);
      if (!isDone) busyAt = cluster.scheduler.now;
      return cluster.scheduler.now - busyAt >= quietMs;
    };
    await must(cluster, what, isAtRest, withinMs).catch((error: unknown) => {
      cluster.note("the balancer's last status", { status });
      throw error;
    });
  };
  // All brokers are running, so these obstacles are the only ones that can remain.
  const permanent = ['too-few-brokers', 'racks', 'disk-space'];
  await awaitRest('the balancer has removed or reported each cause', ({ obstacle }) => permanent.includes(obstacle));
  if (hasFilledVolume) {
    for (const volume of volumes) volume.fillTo(undefined);
    await awaitRest('the balancer has used the freed disk space', ({ obstacle }) => obstacle === 'too-few-brokers');
  }
  stop();
}

/** The request that ends a pause can be lost, or arrive before the one that begins it. */
export function resumeBalancer(cluster: SimCluster, admin: Admin): void {
  if (imagesOf(cluster).some(isPaused)) admin.configureBroker(undefined, 'balancer.mode', null);
}

function isPaused({ configs }: MetadataImage): boolean {
  return configs.clusterDefault().has('balancer.mode');
}

function imagesOf({ upNodes }: SimCluster): MetadataImage[] {
  return upNodes.flatMap(({ node }) => node?.broker?.broker.replicas.image ?? []);
}

function hasWork(image: MetadataImage): boolean {
  const { drainingBrokers, lostBrokers, joiningBrokers, isRebalanceRequested, replicationFactors } = image.balancer;
  const hasIntention =
    isRebalanceRequested ||
    drainingBrokers.length + lostBrokers.length + joiningBrokers.length + replicationFactors.length > 0;
  return hasIntention || hasMove(image) || isPaused(image);
}

function hasMove({ topics }: MetadataImage): boolean {
  return [...topics].some(({ partitions }) =>
    partitions.values().some((one) => isReassigning(one) && one.cause !== undefined),
  );
}

function hasNoUnreportedWork(cluster: SimCluster, status: Status): boolean {
  const isReported = (cause: string): boolean => status.waits.some((wait) => wait.cause === cause);
  const hasFillingDisk = cluster.nodes.some((node) =>
    node.dataVolumes.some(({ reportedUsage = 0 }) => reportedUsage > 0.85),
  );
  return (
    status.mode === 'auto' &&
    status.isPlanned &&
    status.totals.length === 0 &&
    ((!status.isRebalanceRequested && status.joiningBrokers.length === 0) || isReported('rebalance')) &&
    (status.drainingBrokers.length === 0 || isReported('drain')) &&
    (status.replicationFactors.length === 0 || isReported('replication-factor')) &&
    (!hasFillingDisk || isReported('disk-usage')) &&
    !imagesOf(cluster).some(hasMove)
  );
}
