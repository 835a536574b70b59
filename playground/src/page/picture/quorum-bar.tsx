import { State } from '@tidelog/console/components';
import { Plus, Zap, ZapOff } from 'lucide-preact';
import type { JSX } from 'preact';
import { maxPartitions } from '../../cluster/core/settings.ts';
import { isDown, type View } from '../../cluster/core/view.ts';
import { Action } from '../controls.tsx';

/** The state of the controller quorum, and the actions that concern all brokers. */
export function QuorumBar({ view }: { view: View }): JSX.Element {
  const total = view.brokers.length;
  const running = view.brokers.filter((broker) => !isDown(broker));
  // An isolated controller still has its own vote.
  const connected = running.filter(({ isIsolated }) => !isIsolated).length || Math.min(1, running.length);
  const hasMajority = connected > total / 2;
  const degradedTone = hasMajority ? 'warn' : 'bad';
  const isAddingPartition = view.topic.partitionCount > view.partitions.length;
  return (
    <div class="row">
      <small>
        <State tone={connected === total ? 'good' : degradedTone}>
          Controller quorum: {connected} of {total} voters{hasMajority ? '' : ', no majority'}
        </State>
      </small>
      <div class="actions">
        <Action
          label="Add partition"
          icon={Plus}
          isDisabled={isAddingPartition || view.partitions.length >= maxPartitions}
          run={({ topic }) => topic.addPartition()}
        />
        {running.length === 0 ? (
          <Action label="Restart all" icon={Zap} look="primary" run={({ brokers }) => brokers.restart()} />
        ) : (
          <Action label="Cut all power" icon={ZapOff} look="danger" run={({ brokers }) => brokers.cutPower()} />
        )}
      </div>
    </div>
  );
}
