/** The partitions tab of a topic: replicas, offsets and the form for adding partitions. */
import { bytesText, countText } from '@tidelog/base/format';
import type { PartitionView, TopicView } from '@tidelog/operations/views';
import type { JSX } from 'preact';
import { linkTo } from '../app/route.ts';
import { ActionDialog, type Change } from '../components/action-dialog.tsx';
import { CommandFooter } from '../components/command.tsx';
import { Field, type Fields } from '../components/field.tsx';
import { State } from '../components/state.tsx';
import { pathOf } from '../data/api-client.ts';
import { integer } from '../data/parsers.ts';
import { useIsOutdated } from '../health/use-findings.ts';

export function Partitions({ topic }: { topic: TopicView }): JSX.Element {
  const isTiered = topic.partitionList.some(({ remoteBytes }) => remoteBytes !== undefined);
  return (
    <>
      <div class="tools">
        <AddPartitions topic={topic} />
      </div>
      <table>
        <thead>
          <tr>
            <th>Partition</th>
            <th>State</th>
            <th>Replicas</th>
            <th class="number medium">{isTiered ? 'Local size' : 'Size'}</th>
            {isTiered && <th class="number medium">Remote segments</th>}
            <th class="number">Records</th>
            <th class="number wide">Start offset</th>
            {isTiered && <th class="number wide">Uploaded up to</th>}
            <th class="number wide">End offset</th>
          </tr>
        </thead>
        <tbody>
          {topic.partitionList.map((partition) => (
            <PartitionRow key={partition.partition} topic={topic.name} partition={partition} isTiered={isTiered} />
          ))}
        </tbody>
      </table>
      <CommandFooter text={`tidelog topics describe ${topic.name}`} />
    </>
  );
}

interface PartitionRowProps {
  readonly topic: string;
  readonly partition: PartitionView;
  readonly isTiered: boolean;
}

function PartitionRow({ topic, partition: one, isTiered }: PartitionRowProps): JSX.Element {
  const { partition, leaderId, replicas, inSyncReplicas, startOffset, endOffset, bytes, remoteBytes = 0 } = one;
  const missing = replicas.filter((nodeId) => !inSyncReplicas.includes(nodeId));
  const isOutdated = useIsOutdated();
  const isKnown = startOffset !== undefined && endOffset !== undefined;
  return (
    <tr>
      <td>
        <a href={linkTo(['topics', topic], { partition: String(partition) })}>{partition}</a>
      </td>
      <td>{stateOf(isOutdated, leaderId, missing)}</td>
      <td class="replicas">
        {replicas.map((nodeId) => (
          <span key={nodeId} class={missing.includes(nodeId) ? 'behind' : ''}>
            {nodeId}
            {nodeId === leaderId && <small> leader</small>}
          </span>
        ))}
      </td>
      <td class="number medium">
        {leaderId < 0 && bytes === 0 ? <span class="quiet">unknown</span> : bytesText(bytes)}
      </td>
      {isTiered && <td class="number medium">{bytesText(remoteBytes)}</td>}
      <td class="number">{isKnown ? countText(endOffset - startOffset) : ''}</td>
      <td class="number wide mono">{startOffset}</td>
      {isTiered && <td class="number wide mono">{one.remoteEndOffset}</td>}
      <td class="number wide mono">{endOffset}</td>
    </tr>
  );
}

function stateOf(isOutdated: boolean, leaderId: number, missing: readonly number[]): JSX.Element {
  if (isOutdated) return <State tone="quiet">unknown</State>;
  if (leaderId < 0) return <State tone="bad">offline</State>;
  return missing.length > 0 ? (
    <State tone="warn">broker {missing.join(', ')} out of sync</State>
  ) : (
    <State tone="good">in sync</State>
  );
}

function AddPartitions({ topic: { name, partitions } }: { topic: TopicView }): JSX.Element {
  const change = (field: Fields): Change | undefined => {
    const count = field.parse('count', integer({ min: partitions + 1 }));
    if (count === undefined) return undefined;
    const command = `tidelog topics alter ${name} --partitions ${count}`;
    return {
      path: pathOf('topics', name, 'partitions'),
      method: 'POST',
      body: { count },
      expected: { partitions },
      command,
    };
  };
  return (
    <ActionDialog kind="plain" label="Add partitions" submitLabel="Add" change={change}>
      <p>
        Adding partitions changes which partition a key maps to, so the order of a key's records is not preserved across
        the change. The partition count cannot be reduced.
      </p>
      <Field label="Total partitions" name="count" defaultValue={partitions + 1} />
    </ActionDialog>
  );
}
