/** Operator actions during faults: partition reassignments, preferred leader elections and topic recreation. */
import { duration, pick, type Fault, type FaultContext } from './fault.ts';

interface MovedTopic {
  readonly topic: string;
  readonly partitions: number;
  readonly replicationFactor: number;
}

const reassignment: Fault = {
  name: 'reassignment',
  inject(context) {
    const topic = pick(context.random, context.admin.topics);
    if (topic === undefined) return false;
    const { partitions, replicationFactor } = context.cluster.settings;
    move(context, { topic, partitions, replicationFactor });
    return true;
  },
};

const preferredElection: Fault = {
  name: 'preferred election',
  inject({ admin, note }) {
    note('the operator triggers a preferred leader election');
    admin.electPreferred();
    return true;
  },
};

const recreation: Fault = {
  name: 'topic recreation',
  inject({ admin, note }) {
    note('the topic "churn" is deleted and recreated');
    admin.recreate('churn');
    return true;
  },
};

/** Reassigns a random partition to random brokers. Sometimes removes one replica temporarily. */
export function move(
  { admin, random, cluster, note, later }: FaultContext,
  { topic, partitions, replicationFactor }: MovedTopic,
): void {
  const ids = shuffled(
    cluster.nodes.map(({ id }) => id),
    () => random.next(),
  );
  const partition = random.below(partitions);
  const isFewer = random.next() < 0.3 && replicationFactor > 2;
  const few = ids.slice(0, isFewer ? replicationFactor - 1 : replicationFactor);
  note(`${topic}-${partition} is reassigned to nodes ${few.join(', ')}`);
  admin.reassign({ topic, partition, replicas: few });
  if (!isFewer) return;
  const all = ids.slice(0, replicationFactor);
  later(duration(random, 10_000), () => admin.reassign({ topic, partition, replicas: all }));
}

function shuffled<T>(items: readonly T[], next: () => number): T[] {
  return items
    .map((item) => ({ item, key: next() }))
    .toSorted((a, b) => a.key - b.key)
    .map(({ item }) => item);
}

export const clusterFaults: readonly Fault[] = [reassignment, preferredElection, recreation];
