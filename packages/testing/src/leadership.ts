/** Moves partition leaders and coordinators with the admin requests that an operator would use. */
import { coordinatorPartition, type TopicPartition } from '@tidelog/base';
import type { PartitionImage } from '@tidelog/metadata';
import type { ClusterRuntime } from './cluster-runtime.ts';
import { leaderOf } from './log-reader.ts';
import { waitForRequest, waitUntil } from './waits/wait.ts';

/** Returns the new leader's ID. */
export async function moveLeader(
  runtime: ClusterRuntime,
  { topic, partition }: TopicPartition,
  to?: number,
): Promise<number> {
  const name = `${topic}-${partition}`;
  const current = runtime.image?.topics.get(topic)?.partitions.get(partition);
  if (current === undefined) throw new Error(`cannot move the leader of ${name}: the partition does not exist`);
  const serving = runtime.nodes.filter(({ problem }) => problem === undefined).map(({ nodeId }) => nodeId);
  const target = to ?? [...current.isr, ...serving].find((id) => id !== current.leader && serving.includes(id));
  if (target === undefined || !serving.includes(target)) {
    const reason =
      to === undefined
        ? 'no other broker is running; use createCluster({ brokers: 3 })'
        : `broker ${to} is not running`;
    throw new Error(`cannot move the leader of ${name}: ${reason}`);
  }
  const { admin } = runtime.kafka;
  const replicas = [target, ...current.replicas.filter((id) => id !== target)].slice(0, current.replicas.length);
  const reassigned = admin.alterPartitionReassignments({ [topic]: { [partition]: replicas } });
  await waitForRequest(runtime, `the controller to reassign ${name}`, reassigned);
  const everywhere = (holds: (state: PartitionImage) => boolean): boolean =>
    runtime.responsiveBrokers().every((broker) => {
      const state = broker.replicas.image.topics.get(topic)?.partitions.get(partition);
      return state !== undefined && holds(state);
    });
  await waitUntil(runtime, {
    what: `broker ${target} to be in the ISR of ${name}`,
    check: () => everywhere(({ replicas: [first], isr }) => first === target && isr.includes(target)) || undefined,
  });
  const elected = admin.electLeaders('preferred', { partitions: { [topic]: [partition] } });
  await waitForRequest(runtime, `the controller to elect a leader for ${name}`, elected);
  await waitUntil(runtime, {
    what: `broker ${target} to lead ${name}`,
    check: () => (everywhere(({ leader }) => leader === target) ? leaderOf(runtime, topic, partition) : undefined),
  });
  return target;
}

/** Moves the leader of the internal topic's partition for `key`, and returns the new coordinator's ID. */
export async function moveCoordinator(
  runtime: ClusterRuntime,
  topic: string,
  key: string,
  to?: number,
): Promise<number> {
  const count = runtime.image?.topics.get(topic)?.partitions.size;
  if (count === undefined)
    throw new Error(`cannot move the coordinator of "${key}": no client has used a coordinator yet`);
  return await moveLeader(runtime, { topic, partition: coordinatorPartition(key, count) }, to);
}
