/**
 * Reassigns transactional topics and __transaction_state. A new replica must rebuild its open transactions, aborted
 * transactions and producer state from the fetched batches alone, and is then elected leader.
 */
import { defaultReplication } from '../cluster/settings.ts';
import { statePartitions, stateTopic } from '../transactions/state-topic.ts';
import { copiesTopic, ledgerPartitions, ledgerTopic } from '../transactions/transaction-settings.ts';
import { move } from './cluster-faults.ts';
import { duration, type Fault, type FaultContext } from './fault.ts';

const partitionMove: Fault = {
  name: 'transactional topic reassignment',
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
  name: 'transaction coordinator reassignment',
  inject(context) {
    if (context.cluster.settings.transactions === 'none') return false;
    const { replicationFactor } = defaultReplication;
    move(context, { topic: stateTopic, partitions: statePartitions, replicationFactor });
    electSoon(context);
    return true;
  },
};

/**
 * Triggers a preferred leader election. Otherwise the old leader could keep its leadership, and no consumer would read
 * from the new replica.
 */
function electSoon({ admin, random, later }: FaultContext): void {
  later(duration(random, 10_000), () => admin.electPreferred());
}

export const transactionFaults: readonly Fault[] = [partitionMove, coordinatorMove];
