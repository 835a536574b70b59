/** Shows the balancer's requests, its remaining work by cause, its waits, and the next steps after a drain. */
import { bytesText, countOf, countText, exactBytesText } from '@tidelog/base/format';
import type { BalancerView, BalancerWait, BalancerWork } from '@tidelog/operations/views';
import type { JSX } from 'preact';
import { requestsFact } from '../../core/conditions.ts';
import { ActionDialog } from '../components/action-dialog.tsx';
import { Command, CommandFooter } from '../components/command.tsx';
import { Loaded } from '../components/loaded.tsx';
import { State } from '../components/state.tsx';
import { pathOf } from '../data/api-client.ts';
import { useResource } from '../data/use-resource.ts';

const causeLabels: Readonly<Record<string, string>> = {
  'lost-broker': 'Lost broker',
  'replication-factor': 'Replication factor',
  drain: 'Drain',
  'disk-usage': 'Disk usage',
  rebalance: 'Rebalance',
};
const labelOf = (cause: string): string => causeLabels[cause] ?? cause;

export function Balancer(): JSX.Element {
  const balancer = useResource<BalancerView>('/balancer', { everyMs: 2000 });
  return (
    <section class="balancer">
      <h2>Balancer</h2>
      <Loaded resource={balancer}>{(data) => <Status balancer={data} />}</Loaded>
      <CommandFooter text="tidelog balancer status" />
    </section>
  );
}

function Status({ balancer }: { balancer: BalancerView }): JSX.Element {
  const { totals, waits, drainedBrokers } = balancer;
  const requests = requestsOf(balancer);
  return (
    <>
      <article>
        <p>
          <Summary balancer={balancer} hasRequests={requests.length > 0} />
        </p>
        {requests.length > 0 && (
          <div class="fields">
            <p class="quiet">Requested: {requests.join(', ')}.</p>
            <CancelRequests balancer={balancer} />
          </div>
        )}
        {totals.map((work) => (
          <Work key={work.cause} work={work} />
        ))}
        <Waits waits={waits} />
      </article>
      {drainedBrokers.map((nodeId) => (
        <DrainedBroker key={nodeId} nodeId={nodeId} />
      ))}
    </>
  );
}

function requestsOf(balancer: BalancerView): string[] {
  const { drainingBrokers, replicationFactors, isRebalanceRequested, minInsyncReplicas } = balancer;
  return [
    ...drainingBrokers.map((id) => `drain broker ${id}`),
    ...(replicationFactors.length > 0
      ? [`a new replication factor for ${countOf(replicationFactors.length, 'topic')}`]
      : []),
    ...(isRebalanceRequested ? ['a rebalance'] : []),
    ...(minInsyncReplicas > 0 ? [`min.insync.replicas=${minInsyncReplicas}`] : []),
  ];
}

function Summary({ balancer, hasRequests }: { balancer: BalancerView; hasRequests: boolean }): JSX.Element {
  const { mode, throttle, isPlanned, totals, waits } = balancer;
  if (mode === 'paused') return <State tone="warn">The balancer is paused (balancer.mode).</State>;
  if (waits.some(({ needsOperator }) => needsOperator)) return <State tone="warn">Moves need an operator.</State>;
  if (totals.length > 0)
    return <State tone="quiet">Moving replicas at up to {exactBytesText(throttle)}/s per broker.</State>;
  if (waits.length > 0) return <State tone="quiet">The balancer is waiting.</State>;
  if (!isPlanned || hasRequests) return <State tone="quiet">The balancer is planning.</State>;
  return <State tone="good">{mode === 'auto' ? 'No replicas need to move.' : 'Replicas move only on request.'}</State>;
}

function Work({ work: { cause, partitions, inProgress, bytes } }: { work: BalancerWork }): JSX.Element {
  return (
    <p>
      <strong>{labelOf(cause)}:</strong> {countOf(partitions, 'partition')} remaining, {countText(inProgress)} in
      progress, {bytesText(bytes)} to copy
    </p>
  );
}

export function Waits({ waits }: { waits: readonly BalancerWait[] }): JSX.Element {
  return (
    <>
      {waits.map(({ cause, message, command, needsOperator, partitions, partitionCount }) => (
        <div key={`${cause} ${message}`} class={needsOperator ? 'note warn' : 'note'}>
          <p>
            <strong>{labelOf(cause)}:</strong> {message}
          </p>
          {partitionCount > 0 && (
            <p class="quiet">
              {countOf(partitionCount, 'partition')}
              {partitions.length > 0 &&
                `, including ${partitions.map((one) => `${one.topic}-${one.partition}`).join(', ')}`}
            </p>
          )}
          {command !== '' && <Command text={command} />}
        </div>
      ))}
    </>
  );
}

function CancelRequests({ balancer }: { balancer: BalancerView }): JSX.Element {
  return (
    <ActionDialog
      kind="danger"
      label="Cancel"
      title="Cancel the balancer's requests"
      submitLabel="Cancel requests"
      change={() => ({ path: '/balancer/requests', method: 'DELETE', expected: { requests: requestsFact(balancer) } })}
    >
      <p>Requested: {requestsOf(balancer).join(', ')}.</p>
      <p>
        This cancels every drain, rebalance and replication factor change, with its moves in progress. Completed moves
        and cordons remain.
      </p>
    </ActionDialog>
  );
}

function DrainedBroker({ nodeId }: { nodeId: number }): JSX.Element {
  return (
    <article>
      <p>
        <State tone="good">Broker {nodeId} is drained. It has no partitions and gets no new ones.</State>
      </p>
      <p class="quiet">To decommission the broker, stop it and unregister it.</p>
      <div class="fields">
        <Command text={`tidelog cluster unregister --id ${nodeId}`} />
        <ActionDialog
          kind="plain"
          label="Uncordon"
          title={`Uncordon broker ${nodeId}`}
          submitLabel="Uncordon broker"
          change={() => ({
            path: pathOf('brokers', String(nodeId), 'configs'),
            method: 'PATCH',
            body: { 'cordoned.log.dirs': null },
            command: `tidelog balancer cancel --drain ${nodeId}`,
          })}
        >
          <p>The broker gets new partitions again. To move existing ones to it, rebalance the brokers afterward.</p>
        </ActionDialog>
      </div>
    </article>
  );
}
