/** The dialog that previews and starts a broker rebalance, and the progress of that rebalance. */
import type { PlanPreview, RebalanceView } from '@tidelog/operations/views';
import type { JSX } from 'preact';
import { bytesText, countOf, countText } from '../../core/format.ts';
import { ActionDialog, type Change, type Fields } from '../components/action-dialog.tsx';
import { Loaded } from '../components/loaded.tsx';
import { State } from '../components/state.tsx';
import { useResource } from '../data/use-resource.ts';

function changeOf(field: Fields): Change {
  const throttle = field('throttle') === '' ? undefined : Number(field('throttle')) * 1_000_000;
  const command = `brokers rebalance${throttle === undefined ? '' : ` --throttle ${throttle}`}`;
  return { path: '/rebalance', method: 'POST', body: { throttle }, command };
}

export function StartRebalance(): JSX.Element {
  return (
    <ActionDialog kind="primary" label="Rebalance brokers" submitLabel="Start rebalance" change={changeOf}>
      <Plan />
      <label class="field">
        Replication throttle per broker (MB/s, empty for none)
        <input name="throttle" type="number" min={1} defaultValue="50" />
      </label>
    </ActionDialog>
  );
}

function Plan(): JSX.Element {
  const plan = useResource<PlanPreview>('/rebalance/plan', { everyMs: false });
  return (
    <Loaded resource={plan}>
      {({ partitions, inProgress, newReplicas, bytes, brokers, warnings }) => (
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
                </tr>
              ))}
            </tbody>
          </table>
          {warnings.map(({ topic, message }) => (
            <p key={topic} class="note warn">
              {message}
            </p>
          ))}
        </>
      )}
    </Loaded>
  );
}

const tones = { running: 'quiet', completed: 'good', stopped: 'warn', failed: 'warn' } as const;

export function RebalanceProgress(): JSX.Element | null {
  const { data } = useResource<RebalanceView>('/rebalance', { everyMs: 2000 });
  if (data === undefined || data.state === 'none') return null;
  const { state, moved, left, reasons } = data;
  return (
    <section class="drains">
      <article>
        <p class="summary">
          <State tone={reasons.length > 0 ? 'warn' : tones[state]}>
            Rebalance {state}: {countText(moved)} of {countOf(moved + left, 'partition')} reassigned.
            {(state === 'stopped' || state === 'failed') && ' Start it again to resume.'}
          </State>
        </p>
        {reasons.map((reason) => (
          <p key={reason} class="quiet">
            {reason}
          </p>
        ))}
        {state === 'running' && (
          <>
            <progress max={Math.max(1, moved + left)} value={moved} aria-label="Partitions reassigned" />
            <div class="fields">
              <ActionDialog
                kind="danger"
                label="Stop"
                title="Stop the rebalance"
                submitLabel="Stop rebalance"
                change={() => ({ path: '/rebalance', method: 'DELETE' })}
              >
                <p>No further reassignments start. Those in progress continue unless you cancel them.</p>
              </ActionDialog>
            </div>
          </>
        )}
      </article>
    </section>
  );
}
