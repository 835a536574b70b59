/**
 * An operator moves what transactions stand on: the partitions that they write to, and the logs of their coordinators.
 * A new replica has open transactions, aborted ones and producers only from what it fetches, and is made to lead.
 */
import { usualReplication } from '../cluster/settings.ts';
import { statePartitions, stateTopic } from '../transactions/state-topic.ts';
import { copiesTopic, ledgerPartitions, ledgerTopic } from '../transactions/transaction-settings.ts';
import { move } from './cluster-faults.ts';
import { duration, type Fault, type FaultContext } from './fault.ts';

const partitionMove: Fault = {
  name: 'move under transactions',
  inject(context) {
    const { random, cluster } = context;
    if (cluster.settings.transactions === 'none') return false;
    const topic = random.next() < 0.5 ? ledgerTopic : copiesTopic;
    const { replicationFactor } = cluster.settings;
    move(context, { topic, partitions: ledgerPartitions, replicationFactor });
    electSoon(context);
    return true;
  },
};

const coordinatorMove: Fault = {
  name: 'move of a transaction coordinator',
  inject(context) {
    if (context.cluster.settings.transactions === 'none') return false;
    const { replicationFactor } = usualReplication;
    move(context, { topic: stateTopic, partitions: statePartitions, replicationFactor });
    electSoon(context);
    return true;
  },
};

/** A leader that stays a replica would go on leading, and what the new one has would be shown to no reader. */
function electSoon({ admin, random, later }: FaultContext): void {
  later(duration(random, 10_000), () => admin.electPreferred());
}

export const transactionFaults: readonly Fault[] = [partitionMove, coordinatorMove];
