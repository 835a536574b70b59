/** Measures the requests, bytes and CPU time of a cluster of any size, for the benchmark `cluster-size`. */
import type { Millis } from '@tidelog/base';
import { LinkedCluster } from './linked-cluster.ts';

/** The totals of all nodes. The traffic excludes clients, and the CPU time includes the simulator. */
export interface Costs {
  readonly requests: number;
  readonly bytes: number;
  readonly cpuMs: Millis;
}

/** Starts brokers and three dedicated controllers in three racks, with health reports. */
export function clusterOnHosts(brokers: number): LinkedCluster {
  return new LinkedCluster(brokers, {}, { hosts: true, racks: 3, dedicatedControllers: true });
}

export async function costsOf(cluster: LinkedCluster, program: () => Promise<unknown>): Promise<Costs> {
  const before = totalsOf(cluster);
  await cluster.run(program);
  const { requests, bytes, cpuMs } = totalsOf(cluster);
  return { requests: requests - before.requests, bytes: bytes - before.bytes, cpuMs: cpuMs - before.cpuMs };
}

function totalsOf({ sim: { allNodes, network } }: LinkedCluster): Costs {
  const links = allNodes.flatMap((from) => allNodes.map((to) => network.link(from.hostName, to.hostName)));
  return {
    requests: links.reduce((sum, { requests }) => sum + requests, 0),
    bytes: links.reduce((sum, { sentBytes }) => sum + sentBytes, 0),
    cpuMs: process.threadCpuUsage().user / 1000,
  };
}
