/** The record filters: start and end, partition, key, text and conditions. They are stored in the URL. */
import type { TopicView } from '@tidelog/operations/views';
import type { ComponentChildren, JSX } from 'preact';
import { replaceQuery, type QueryChange, type Route } from '../app/route.ts';
import { BoundInput } from '../components/bound-input.tsx';
import { DebouncedInput } from '../components/debounced-input.tsx';
import { Switch } from '../components/switch.tsx';
import { starts, type RecordFilter } from './record-filter.ts';

interface RecordToolsProps {
  readonly topic: TopicView;
  readonly route: Route;
  readonly choice: RecordFilter;
  readonly children: ComponentChildren;
}

const boundLabels = { offset: ['Offset', 'End offset'], time: ['Time', 'End time'] } as const;

export function RecordTools({ topic, route, choice, children }: RecordToolsProps): JSX.Element {
  const { from, at, until, partition, text, key, where, showsUncommitted, isLive } = choice;
  const set = (change: QueryChange): void => replaceQuery(route, { ...change, cursor: undefined });
  return (
    <div class="tools">
      <select
        aria-label="Start position"
        value={from}
        disabled={isLive}
        onChange={({ currentTarget }) => set({ from: currentTarget.value, at: undefined, until: undefined })}
      >
        {Object.entries(starts).map(([value, title]) => (
          <option key={value} value={value}>
            {title}
          </option>
        ))}
      </select>
      {(from === 'offset' || from === 'time') && (
        <>
          <BoundInput
            key={from}
            kind={from}
            label={boundLabels[from][0]}
            value={at}
            onChange={(value) => set({ at: value })}
          />
          <span>until</span>
          <BoundInput
            key={`${from} end`}
            kind={from}
            label={boundLabels[from][1]}
            value={until}
            onChange={(value) => set({ until: value })}
          />
        </>
      )}
      <select
        aria-label="Partition"
        value={partition}
        onChange={({ currentTarget }) => set({ partition: currentTarget.value })}
      >
        <option value="">All partitions</option>
        {topic.partitionList.map(({ partition: one }) => (
          <option key={one} value={one}>
            Partition {one}
          </option>
        ))}
      </select>
      <Switch label="Uncommitted" isOn={showsUncommitted} onChange={(value) => set({ uncommitted: value })} />
      <Switch label="Live" isOn={isLive} onChange={(value) => set({ live: value })} />
      <span class="actions">{children}</span>
      <div class="filters">
        <DebouncedInput label="Key" value={key} onChange={(value) => set({ key: value })} />
        <DebouncedInput label="Contains" value={text} onChange={(value) => set({ text: value })} />
        <DebouncedInput
          label="Filter"
          placeholder="Filter: value.total > 100 and header.source = web"
          value={where}
          onChange={(value) => set({ where: value })}
        />
      </div>
    </div>
  );
}
