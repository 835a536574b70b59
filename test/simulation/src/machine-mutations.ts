/** Bugs that show when a machine's clock or files are wrong, or topics are reconfigured, put in on purpose. */
import { Replicas } from '@tidelog/broker';
import { AgingTime, CheckedBytes, PartitionLog } from '@tidelog/log';
import { largeChange } from './faults/churn-faults.ts';
import { faultsNamed, redefine, together, wrap, type Mutation } from './mutating.ts';

const settings: Mutation['settings'] = (picked) => ({ ...picked, brokers: 3, machineFaults: true });

const dateBelieved: Mutation = {
  name: 'records grow old by a wall clock that has jumped by days',
  breaks: ['leader completeness', 'acknowledged record lost', 'committed record lost', 'served before commit'],
  faults: faultsNamed('wrong date'),
  settings,
  apply: () => wrap(AgingTime.prototype, 'leadOf', () => () => 0),
};

const cleanStopTrusted: Mutation = {
  name: 'what was there before a clean stop is served unchecked',
  shownBy: 2,
  // Or nobody ever finds it.
  breaks: ['corrupt record served', 'liveness'],
  faults: faultsNamed('damage at rest'),
  // Read from the replica in one's rack, the damaged one need not lead.
  settings: (picked) => ({ ...settings(picked), racks: 3 }),
  apply: () =>
    together(
      wrap(CheckedBytes.prototype, 'has', () => () => true),
      redefine(CheckedBytes.prototype, 'next', () => undefined),
    ),
};

const syncAwaited: Mutation = {
  name: 'who waits for a sync hears of nothing when flush.before.ack is switched off',
  breaks: ['liveness'],
  faults: faultsNamed('flush switch', 'slow disk'),
  settings: (picked) => ({ ...settings(picked), flushBeforeAck: false }),
  apply: () =>
    wrap(PartitionLog.prototype, 'reconfigure', (original) => {
      return function reconfigure(this: PartitionLog, config): void {
        const { observer } = this;
        this.observer = undefined;
        original.call(this, config);
        this.observer = observer;
      };
    }),
};

const foundByName: Mutation = {
  name: 'a name means the replica of a deleted topic as long as that is there',
  breaks: ['acknowledged elsewhere'],
  faults: [largeChange],
  settings: (picked) => ({ ...picked, brokers: 3, partitions: 1, churn: true, flushBeforeAck: false }),
  apply: () =>
    wrap(Replicas.prototype, 'get', () => {
      return function get(this: Replicas, topic, partition) {
        return [...this.all()].findLast((replica) => replica.topic === topic && replica.partition === partition);
      };
    }),
};

export const machineMutations: readonly Mutation[] = [syncAwaited, dateBelieved, cleanStopTrusted, foundByName];
