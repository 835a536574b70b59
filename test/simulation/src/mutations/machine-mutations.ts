/** Injected bugs (mutations) that show up only with wrong clocks, corrupt files or topic reconfiguration. */
import { Replicas } from '@tidelog/broker';
import { AgingClock, CheckedBytes, PartitionLog } from '@tidelog/log';
import { largeChange } from '../faults/churn-faults.ts';
import { faultsNamed, redefine, together, wrap, type Mutation } from './mutating.ts';

const settings: Mutation['settings'] = (picked) => ({ ...picked, brokers: 3, machineFaults: true });

const clockJumpTrusted: Mutation = {
  name: 'retention trusts a wall clock that has jumped by days',
  breaks: ['records deleted unexpectedly', 'committed record lost'],
  faults: faultsNamed('wrong date'),
  settings,
  apply: () =>
    wrap(
      AgingClock.prototype,
      'read',
      (read) =>
        function (this: AgingClock) {
          this.acceptWallClock();
          return read.call(this);
        },
    ),
};

const cleanStopTrusted: Mutation = {
  name: 'segments are served without CRC checks after a clean shutdown',
  despite: ['fetch error during corruption'],
  // If no read ever detects the corruption, the replica is never repaired and the liveness check fails.
  breaks: ['corrupt record served', 'liveness'],
  faults: faultsNamed('corruption at rest'),
  // With follower fetching, consumers can read the corrupt replica even if it is not the leader.
  settings: (picked) => ({ ...settings(picked), racks: 3 }),
  apply: () =>
    together(
      wrap(CheckedBytes.prototype, 'has', () => () => true),
      redefine(CheckedBytes.prototype, 'next', () => undefined),
    ),
};

const syncAwaited: Mutation = {
  name: 'appends that wait for a sync never complete after flush.before.ack is disabled',
  breaks: ['liveness'],
  faults: faultsNamed('flush.before.ack change', 'slow disk'),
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
  name: 'a topic name resolves to the replica of a deleted topic until that replica is removed',
  despite: ['acknowledgment by an unknown log'],
  breaks: ['acknowledged by the wrong log'],
  long: true,
  faults: [largeChange],
  settings: (picked) => ({ ...picked, brokers: 3, partitions: 1, churn: true, flushBeforeAck: false }),
  apply: () =>
    wrap(Replicas.prototype, 'get', () => {
      return function get(this: Replicas, topic, partition) {
        return [...this.all()].findLast((replica) => replica.topic === topic && replica.partition === partition);
      };
    }),
};

export const machineMutations: readonly Mutation[] = [syncAwaited, clockJumpTrusted, cleanStopTrusted, foundByName];
