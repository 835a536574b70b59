/** A scripted fault for runs in which a topic is repeatedly deleted and recreated (workload/churn.ts). */
import type { Fault } from './fault.ts';
import { stagedFault } from './staged-fault.ts';

/** Makes CPU-starved brokers delete and open many logs, so that later metadata changes queue up behind that work. */
export const largeChange: Fault = stagedFault('large metadata change', function* steps({ cluster, admin }) {
  for (const { node, wall } of cluster.nodes) if (node?.raft.state().role !== 'leader') wall.clockReadMs = 3;
  admin.recreate('wide', { partitions: 300, replicationFactor: 1, minInsyncReplicas: 1 });
  yield 5000;
});
