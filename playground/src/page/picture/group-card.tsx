import { State } from '@tidelog/console/components';
import { Plus, Rewind, X } from 'lucide-preact';
import type { JSX } from 'preact';
import { partitionsText } from '../../cluster/core/narration.ts';
import { maxConsumersPerGroup, type GroupName } from '../../cluster/core/settings.ts';
import type { ConsumerView, GroupOffset, GroupView } from '../../cluster/core/view.ts';
import { Action } from '../controls.tsx';
import { RecordList } from './log.tsx';

export function GroupCard({ group: { name, consumers, offsets } }: { group: GroupView }): JSX.Element {
  return (
    <section class="card group" aria-label={`Group ${name}`}>
      <div class="row">
        <h2>
          Consumer group <code>{name}</code>
        </h2>
        <div class="actions">
          <Action
            label="Replay"
            icon={Rewind}
            isDisabled={consumers.length === 0}
            run={({ groups }) => groups[name].replay()}
          />
          <Action
            label="Add consumer"
            icon={Plus}
            isDisabled={consumers.length >= maxConsumersPerGroup}
            run={({ groups }) => groups[name].addConsumer()}
          />
        </div>
      </div>
      <div class="consumers">
        {consumers.map((consumer) => (
          <Consumer key={consumer.name} group={name} consumer={consumer} />
        ))}
        {consumers.length === 0 && <p class="quiet">No consumer is running. The group keeps its offsets.</p>}
      </div>
      <OffsetTable offsets={offsets} />
    </section>
  );
}

function Consumer({ group, consumer }: { group: GroupName; consumer: ConsumerView }): JSX.Element {
  const { name, hasJoined, partitions, recent } = consumer;
  const unassigned = hasJoined ? <State tone="warn">idle</State> : <State tone="quiet">joining</State>;
  return (
    <div class="consumer" role="group" aria-label={name}>
      <div class="row">
        <h3>
          {name} <small>{partitions.length === 0 ? unassigned : partitionsText(partitions)}</small>
        </h3>
        <Action label="Stop" icon={X} run={({ groups }) => groups[group].stopConsumer(name)} />
      </div>
      <RecordList values={recent} host={name} />
    </div>
  );
}

function OffsetTable({ offsets }: { offsets: readonly GroupOffset[] }): JSX.Element {
  const unknown = <abbr title="unknown">?</abbr>;
  return (
    <table>
      <tbody>
        <tr>
          <th scope="row">Partition</th>
          {offsets.map((_, i) => (
            <th key={i} scope="col">
              {i}
            </th>
          ))}
        </tr>
        <tr>
          <th scope="row">Committed offset</th>
          {offsets.map(({ committed }, i) => (
            <td key={i}>{committed ?? unknown}</td>
          ))}
        </tr>
        <tr class="lag">
          <th scope="row">Lag</th>
          {offsets.map(({ lag }, i) => (
            <td key={i}>{lag ?? unknown}</td>
          ))}
        </tr>
      </tbody>
    </table>
  );
}
