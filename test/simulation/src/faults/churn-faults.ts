/** A staged fault for runs with the topic that comes and goes (workload/churn.ts). */
import type { Fault } from './fault.ts';
import { stagedFault } from './staged-fault.ts';

/** Busy brokers have many logs to delete and to open: what the metadata says meanwhile is done behind that. */
export const largeChange: Fault = stagedFault('large change of the metadata', function* steps({ cluster, admin }) {
  for (const { node, wall } of cluster.nodes) if (node?.raft.state().role !== 'leader') wall.lookMs = 3;
  admin.recreate('wide', { partitions: 300, replicationFactor: 1, minInsyncReplicas: 1 });
  yield 5000;
});
