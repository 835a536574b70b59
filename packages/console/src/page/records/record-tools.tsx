/** What chooses the records: where to begin, which partition, what they contain; all of it goes into the address. */
import type { TopicView } from '@tidelog/operations/views';
import type { ComponentChildren, JSX } from 'preact';
import { replaceQuery, type QueryChange, type Route } from '../app/route.ts';
import { LateField } from '../pieces/late-field.tsx';
import { starts, type Choice } from './record-choice.ts';

interface RecordToolsProps {
  readonly topic: TopicView;
  readonly route: Route;
  readonly choice: Choice;
  readonly children: ComponentChildren;
}

export function RecordTools({ topic, route, choice, children }: RecordToolsProps): JSX.Element {
  const { from, at, partition, text, key, isLive } = choice;
  const set = (change: QueryChange): void => replaceQuery(route, change);
  return (
    <div class="tools">
      <select
        aria-label="Where to begin"
        value={from}
        disabled={isLive}
        onChange={({ currentTarget }) => set({ from: currentTarget.value, at: undefined })}
      >
        {Object.entries(starts).map(([value, title]) => (
          <option key={value} value={value}>
            {title}
          </option>
        ))}
      </select>
      {from === 'offset' && (
        <LateField type="number" label="Offset" value={at} onChange={(value) => set({ at: value })} />
      )}
      {from === 'time' && (
        <LateField type="datetime-local" label="Time" value={at} onChange={(value) => set({ at: value })} />
      )}
      <select
        aria-label="Partition"
        value={partition}
        onChange={({ currentTarget }) => set({ partition: currentTarget.value })}
      >
        <option value="">all partitions</option>
        {topic.partitionList.map(({ partition: one }) => (
          <option key={one} value={one}>
            partition {one}
          </option>
        ))}
      </select>
      <LateField type="search" label="Key" value={key} onChange={(value) => set({ key: value })} />
      <LateField type="search" label="Contains" value={text} onChange={(value) => set({ text: value })} />
      <label class="switch">
        <input
          type="checkbox"
          role="switch"
          checked={isLive}
          onChange={({ currentTarget }) => set({ live: currentTarget.checked ? 'on' : undefined })}
        />
        Live
      </label>
      {children}
    </div>
  );
}
