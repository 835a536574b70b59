/** The reassignments tab: the progress of each partition that is being moved, and what blocks it. */
import { bytesText, countOf } from '@tidelog/base/format';
import { parseInteger } from '@tidelog/base/typed-input';
import type { ReassignmentView, TopicSummary, TopicView } from '@tidelog/operations/views';
import type { JSX } from 'preact';
import { useState } from 'preact/hooks';
import { linkTo } from '../app/route.ts';
import { ActionDialog, ActionForm, type Change } from '../components/action-dialog.tsx';
import { CommandFooter } from '../components/command.tsx';
import { Empty } from '../components/empty.tsx';
import { Field, type Fields } from '../components/field.tsx';
import { Loaded } from '../components/loaded.tsx';
import { ModalButton } from '../components/modal-button.tsx';
import { ProblemNote } from '../components/problem-note.tsx';
import { State } from '../components/state.tsx';
import { pathOf } from '../data/api-client.ts';
import { integer } from '../data/parsers.ts';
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
          <ModalButton class="primary" label="Reassign partition" title="Reassign partition">
            {(close) => <NewReassignment close={close} />}
          </ModalButton>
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
          change={() => ({ path: pathOf('reassignments', topic, partition), method: 'DELETE', expected: { replicas } })}
        >
          <p>
            The partition keeps its original replicas, with the current leader as the preferred one. The data that the
            added replicas have copied is deleted.
          </p>
          <p>The balancer then moves the partition only for a drain, a lost broker or another request.</p>
        </ActionDialog>
      </td>
    </tr>
  );
}

function parseBrokerIds(text: string): number[] {
  if (!/^\s*\d+([\s,]+\d+)*[\s,]*$/.test(text)) throw new Error('Expected broker IDs such as 1, 2, 3');
  return Array.from(text.matchAll(/\d+/g), ([id]) => parseInteger(id, { max: 2 ** 31 - 1 }));
}

function NewReassignment({ close }: { close: () => void }): JSX.Element {
  const [name, setName] = useState('');
  const { data: topics } = useResource<TopicSummary[]>('/topics', { isSnapshot: true });
  const exists = (text: string): boolean => topics?.some((one) => one.name === text) === true;
  const { data: topic, problem } = useResource<TopicView>(pathOf('topics', name), {
    isSnapshot: true,
    isEnabled: exists(name),
  });
  const parseTopic = (text: string): void => {
    if (topics !== undefined && !exists(text.trim()))
      throw new Error('This topic does not exist, or you may not describe it');
  };
  const partitionIn = (field: Fields) =>
    topic?.partitionList[field.parse('partition', integer({ max: topic.partitions - 1 })) ?? -1];
  const change = (field: Fields): Change | undefined => {
    field.parse('topic', { parse: parseTopic });
    const current = partitionIn(field);
    const replicas = field.parse('replicas', { parse: parseBrokerIds });
    if (current === undefined || replicas === undefined) return undefined;
    const { partition, replicas: before } = current;
    const loss = {
      title: `Reduce the replicas of ${name}-${partition}?`,
      warnings:
        replicas.length < before.length
          ? [`The partition has ${countOf(before.length, 'replica')}, and would have ${replicas.length}.`]
          : [],
      consequence: 'It then survives fewer failures. If its last replica is lost, so are its records.',
      confirmLabel: 'Reduce replicas',
    };
    return {
      path: '/reassignments',
      method: 'POST',
      body: { topic: name, partition, replicas },
      expected: { replicas: before },
      loss,
    };
  };
  const onInput = ({ target }: Event): void => {
    if (target instanceof HTMLInputElement && target.name === 'topic') setName(target.value.trim());
  };
  return (
    <ActionForm kind="primary" submitLabel="Reassign" change={change} close={close}>
      {(field) => (
        <>
          <div class="fields" onInput={onInput}>
            <Field label="Topic" name="topic" width="grow" />
            <Field label="Partition" name="partition" width="short" defaultValue={0} />
          </div>
          {problem !== undefined && <ProblemNote problem={problem} />}
          {partitionIn(field) !== undefined && <p>Current replicas: {partitionIn(field)?.replicas.join(', ')}</p>}
          <Field label="Target replicas (broker IDs, preferred leader first)" name="replicas" placeholder="1, 2, 3" />
          <p class="quiet">
            The number of brokers becomes the partition's replication factor. The console does not set a replication
            throttle.
          </p>
        </>
      )}
    </ActionForm>
  );
}
