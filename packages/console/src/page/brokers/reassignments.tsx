/** The reassignments tab: the progress of each partition that is being moved, and what blocks it. */
import type { ReassignmentView } from '@tidelog/operations/views';
import type { JSX } from 'preact';
import { bytesText, countOf } from '../../core/format.ts';
import { linkTo } from '../app/route.ts';
import { ActionDialog, type Change, type Fields } from '../components/action-dialog.tsx';
import { CommandFooter } from '../components/command.tsx';
import { Empty } from '../components/empty.tsx';
import { Loaded } from '../components/loaded.tsx';
import { State } from '../components/state.tsx';
import { pathOf } from '../data/api-client.ts';
import { useResource } from '../data/use-resource.ts';
import { Balancer } from './balancer.tsx';
import { BrokerTabs } from './broker-tabs.tsx';
import { StartRebalance } from './rebalance.tsx';

const shownRows = 200;

export function Reassignments(): JSX.Element {
  const reassignments = useResource<ReassignmentView[]>('/reassignments', { everyMs: 2000 });
  return (
    <>
      <header class="bar spread">
        <h1>Brokers</h1>
        <div class="fields">
          <StartRebalance />
          <NewReassignment />
        </div>
      </header>
      <BrokerTabs current="reassignments" />
      <Balancer />
      <Loaded resource={reassignments}>
        {(data) => (data.length === 0 ? <Empty title="No partition is being reassigned." /> : <Progress all={data} />)}
      </Loaded>
      <CommandFooter text="tidelog reassign list" />
    </>
  );
}

function Progress({ all }: { all: readonly ReassignmentView[] }): JSX.Element {
  const blocked = all.filter(({ blockedBy }) => blockedBy !== undefined).length;
  const remaining = all.reduce((sum, { remainingBytes = NaN }) => sum + remainingBytes, 0);
  return (
    <>
      <p class="summary before">
        <State tone={blocked > 0 ? 'warn' : 'quiet'}>
          {countOf(all.length, 'reassignment')} in progress{blocked > 0 && `, ${blocked} blocked`}.
          {!Number.isNaN(remaining) && ` ${bytesText(remaining)} left to replicate.`}
        </State>
      </p>
      <table class="stacked">
        <thead>
          <tr>
            <th>Partition</th>
            <th>Cause</th>
            <th>Target replicas</th>
            <th>Adding</th>
            <th>Removing</th>
            <th class="half">Progress</th>
            <th>
              <span class="unseen">Actions</span>
            </th>
          </tr>
        </thead>
        <tbody>
          {all.slice(0, shownRows).map((one) => (
            <Row key={`${one.topic}-${one.partition}`} reassignment={one} />
          ))}
        </tbody>
      </table>
      {all.length > shownRows && (
        <p class="quiet after">{countOf(all.length - shownRows, 'reassignment')} not shown.</p>
      )}
    </>
  );
}

function Row({ reassignment }: { reassignment: ReassignmentView }): JSX.Element {
  const { topic, partition, cause, replicas, adding, removing, bytes, remainingBytes = 0, blockedBy } = reassignment;
  const name = `${topic}-${partition}`;
  const list = (ids: readonly number[]): JSX.Element | string => ids.join(', ') || <span class="quiet">none</span>;
  return (
    <tr>
      <td class="name">
        <a href={linkTo(['topics', topic, 'partitions'])}>{name}</a>
      </td>
      <td data-label="Cause">{cause ?? 'unknown'}</td>
      <td data-label="Target">{list(replicas)}</td>
      <td data-label="Adding">{list(adding)}</td>
      <td data-label="Removing">{list(removing)}</td>
      <td data-label="Progress" class="summary">
        {blockedBy !== undefined && <State tone="warn">{blockedBy}</State>}
        {blockedBy === undefined && bytes === undefined && 'unknown'}
        {blockedBy === undefined && bytes !== undefined && (
          <label class="disk">
            <progress max={Math.max(1, bytes)} value={bytes - remainingBytes} />
            {bytesText(bytes - remainingBytes)} of {bytesText(bytes)}
          </label>
        )}
      </td>
      <td class="row-actions">
        <ActionDialog
          kind="danger"
          label="Cancel"
          title={`Cancel the reassignment of ${name}`}
          submitLabel="Cancel reassignment"
          change={() => ({ path: pathOf('reassignments', topic, partition), method: 'DELETE' })}
        >
          <p>The partition keeps its original replicas. The data that the added replicas have copied is deleted.</p>
          <p>The balancer then moves the partition only for a drain, a lost broker or another request.</p>
        </ActionDialog>
      </td>
    </tr>
  );
}

function NewReassignment(): JSX.Element {
  const change = (field: Fields): Change | undefined => {
    const topic = field('topic');
    const partition = field('partition');
    const replicas = field('replicas').match(/\d+/g);
    if (topic === '' || partition === '' || replicas === null) return undefined;
    const body = { topic, partition: Number(partition), replicas: replicas.map(Number) };
    return { path: '/reassignments', method: 'POST', body };
  };
  return (
    <ActionDialog kind="primary" label="Reassign partition" submitLabel="Reassign" change={change}>
      <div class="fields">
        <label class="field grow">
          Topic
          <input name="topic" class="mono" autocomplete="off" spellcheck={false} />
        </label>
        <label class="field">
          Partition
          <input name="partition" type="number" min={0} defaultValue="0" />
        </label>
      </div>
      <label class="field">
        Target replicas (broker IDs, preferred leader first)
        <input name="replicas" class="mono" placeholder="1, 2, 3" pattern="[0-9, ]+" autocomplete="off" />
      </label>
      <p class="quiet">
        The number of brokers becomes the partition's replication factor. The console does not set a replication
        throttle.
      </p>
    </ActionDialog>
  );
}
