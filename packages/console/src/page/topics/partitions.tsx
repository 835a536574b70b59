/** The partitions tab of a topic: replicas, offsets and the form for adding partitions. */
import type { PartitionView, TopicView } from '@tidelog/operations/views';
import type { JSX } from 'preact';
import { useState } from 'preact/hooks';
import { bytesText, countText } from '../../core/format.ts';
import { linkTo } from '../app/route.ts';
import { Command, CommandFooter } from '../components/command.tsx';
import { ProblemNote } from '../components/problem-note.tsx';
import { State } from '../components/state.tsx';
import { fetchJson, pathOf } from '../data/api-client.ts';
import { useAction } from '../data/use-action.ts';
import { useIsOutdated } from '../health/use-findings.ts';

export function Partitions({ topic }: { topic: TopicView }): JSX.Element {
  const [isAdding, setAdding] = useState(false);
  const isTiered = topic.partitionList.some(({ remoteBytes }) => remoteBytes !== undefined);
  return (
    <>
      {isAdding ? (
        <AddPartitions topic={topic} onDone={() => setAdding(false)} />
      ) : (
        <div class="tools">
          <button type="button" onClick={() => setAdding(true)}>
            Add partitions
          </button>
        </div>
      )}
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

function AddPartitions({ topic, onDone }: { topic: TopicView; onDone: () => void }): JSX.Element {
  const { name, partitions } = topic;
  const [text, setText] = useState(String(partitions + 1));
  const add = useAction(
    (count: number) => fetchJson(pathOf('topics', name, 'partitions'), { method: 'POST', body: { count } }),
    onDone,
  );
  const submit = (event: SubmitEvent): void => {
    event.preventDefault();
    add.run(Number(text));
  };
  return (
    <form class="panel" onSubmit={submit}>
      <p>
        Adding partitions changes which partition a key maps to, so the order of a key's records is not preserved across
        the change. The partition count cannot be reduced.
      </p>
      <div class="fields">
        <label class="field">
          Total partitions
          <input
            type="number"
            min={partitions + 1}
            value={text}
            onInput={({ currentTarget }) => setText(currentTarget.value)}
            autofocus
          />
        </label>
        <button class="primary" disabled={add.isRunning}>
          Add
        </button>
        <button type="button" onClick={onDone}>
          Cancel
        </button>
      </div>
      {add.problem !== undefined && <ProblemNote problem={add.problem} />}
      <Command text={`tidelog topics alter ${name} --partitions ${text}`} />
    </form>
  );
}
