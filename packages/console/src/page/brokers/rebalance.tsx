/** The dialog that previews and starts a broker rebalance. */
import { bytesText, countOf, countText } from '@tidelog/base/format';
import type { PlanPreview } from '@tidelog/operations/views';
import type { JSX } from 'preact';
import { ActionForm, type Change } from '../components/action-dialog.tsx';
import { Command } from '../components/command.tsx';
import { Loaded } from '../components/loaded.tsx';
import { ModalButton } from '../components/modal-button.tsx';
import { useResource, type Resource } from '../data/use-resource.ts';
import { Waits } from './balancer.tsx';

const change: Change = { path: '/rebalance', method: 'POST', command: 'tidelog balancer rebalance' };

export function StartRebalance(): JSX.Element {
  return (
    <ModalButton class="primary" label="Rebalance brokers" title="Rebalance brokers">
      {(close) => <RebalanceForm close={close} />}
    </ModalButton>
  );
}

function RebalanceForm({ close }: { close: () => void }): JSX.Element {
  const plan = useResource<PlanPreview>('/rebalance/plan', { isSnapshot: true });
  const confirmed = plan.data && { ...change, expected: { partitions: plan.data.partitions } };
  return (
    <ActionForm kind="primary" submitLabel="Start rebalance" change={() => confirmed} close={close}>
      <Plan plan={plan} />
    </ActionForm>
  );
}

function Plan({ plan }: { plan: Resource<PlanPreview> }): JSX.Element {
  return (
    <Loaded resource={plan}>
      {({ partitions, inProgress, newReplicas, bytes, brokers, waits }) => (
        <>
          <p>
            {partitions === 0
              ? 'No further partition needs to move.'
              : `Reassigns ${countOf(partitions, 'partition')} and ` +
                `copies ${countOf(newReplicas, 'replica')} (${bytesText(bytes)}).`}
            {inProgress > 0 && ` ${countOf(inProgress, 'reassignment')} in progress.`}
          </p>
          <table>
            <thead>
              <tr>
                <th>Broker</th>
                <th>Replicas</th>
                <th>Preferred leader of</th>
                <th>Size</th>
              </tr>
            </thead>
            <tbody>
              {brokers.map(({ nodeId, rack, leading, before, after }) => (
                <tr key={nodeId}>
                  <td>
                    {nodeId} <span class="quiet">{rack}</span>
                  </td>
                  <td>
                    {countText(before.replicas)} → {countText(after.replicas)}
                  </td>
                  <td>
                    {countText(before.leaders)} → {countText(after.leaders)}
                    {leading !== undefined && leading !== before.leaders && (
                      <div class="quiet">leads {countText(leading)} now</div>
                    )}
                  </td>
                  <td>
                    {bytesText(before.bytes)} → {bytesText(after.bytes)}
                  </td>
                </tr>
              ))}
            </tbody>
          </table>
          {brokers.some(({ leading = Infinity, before }) => leading < before.leaders) && (
            <div class="note">
              <p>
                Some partitions are not led by their preferred leader. A rebalance does not change that, but a preferred
                leader election does:
              </p>
              <Command text="tidelog topics leader-election --election-type preferred --all-topic-partitions" />
            </div>
          )}
          <Waits waits={waits} />
        </>
      )}
    </Loaded>
  );
}
