/** The dialog that previews and starts a broker rebalance. */
import type { PlanPreview } from '@tidelog/operations/views';
import type { JSX } from 'preact';
import { bytesText, countOf, countText } from '../../core/format.ts';
import { ActionDialog, type Change } from '../components/action-dialog.tsx';
import { Loaded } from '../components/loaded.tsx';
import { useResource } from '../data/use-resource.ts';
import { Waits } from './balancer.tsx';

const change: Change = { path: '/rebalance', method: 'POST', command: 'tidelog balancer rebalance' };

export function StartRebalance(): JSX.Element {
  return (
    <ActionDialog kind="primary" label="Rebalance brokers" submitLabel="Start rebalance" change={() => change}>
      <Plan />
    </ActionDialog>
  );
}

function Plan(): JSX.Element {
  const plan = useResource<PlanPreview>('/rebalance/plan', { everyMs: false });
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
                <th>Leaders</th>
                <th>Size</th>
              </tr>
            </thead>
            <tbody>
              {brokers.map(({ nodeId, rack, before, after }) => (
                <tr key={nodeId}>
                  <td>
                    {nodeId} <span class="quiet">{rack}</span>
                  </td>
                  <td>
                    {countText(before.replicas)} → {countText(after.replicas)}
                  </td>
                  <td>
                    {countText(before.leaders)} → {countText(after.leaders)}
                  </td>
                  <td>
                    {bytesText(before.bytes)} → {bytesText(after.bytes)}
                  </td>
                </tr>
              ))}
            </tbody>
          </table>
          <Waits waits={waits} />
        </>
      )}
    </Loaded>
  );
}
