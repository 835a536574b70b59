/**
 * The topics table. To scale to ten thousand topics, it renders only the visible rows. Two empty spacer rows take up
 * the height of the rows above and below.
 */
import { useWindowVirtualizer } from '@tanstack/react-virtual';
import { bytesText, countText, durationText, rateText } from '@tidelog/base/format';
import type { TopicSummary } from '@tidelog/operations/views';
import type { JSX } from 'preact';
import { memo } from 'preact/compat';
import { useRef } from 'preact/hooks';
import { linkTo, replaceQuery, type Route } from '../app/route.ts';
import { useIsOutdated } from '../health/use-findings.ts';
import { TopicState } from './topic-state.tsx';

export interface TopicRow {
  readonly topic: TopicSummary;
  /** Records produced per second in each sample, oldest first. */
  readonly recent: readonly number[];
  /** The highest time lag of any group: `Infinity` if one is unknown, or undefined if no group consumes the topic. */
  readonly lagMs: number | undefined;
}

const rowHeight = 33;

const columns = {
  name: { title: 'Name', class: '', by: () => 0 },
  partitions: { title: 'Partitions', class: 'number wide', by: ({ topic }: TopicRow) => topic.partitions },
  size: { title: 'Size', class: 'number', by: ({ topic }: TopicRow) => topic.bytes },
  rate: { title: 'Records/s', class: 'number medium', by: ({ recent }: TopicRow) => recent.at(-1) ?? 0 },
  lag: { title: 'Consumer lag', class: 'number medium', by: ({ lagMs = -1 }: TopicRow) => lagMs },
} as const;

export function TopicTable({ rows, route }: { rows: readonly TopicRow[]; route: Route }): JSX.Element {
  const body = useRef<HTMLTableSectionElement>(null);
  const sort = (route.query.get('sort') ?? 'name') as keyof typeof columns;
  const by = (columns[sort] ?? columns.name).by;
  const sorted = sort === 'name' ? rows : [...rows].sort((a, b) => by(b) - by(a));
  const virtual = useWindowVirtualizer({
    count: sorted.length,
    estimateSize: () => rowHeight,
    overscan: 20,
    scrollMargin: body.current?.offsetTop ?? 0,
  });
  const shown = virtual.getVirtualItems();
  const first = shown[0]?.index ?? 0;
  const last = shown.at(-1)?.index ?? -1;
  return (
    <table class="topics" aria-rowcount={sorted.length + 1}>
      <thead>
        <tr>
          {Object.entries(columns).map(([key, { title, class: className }]) => (
            <th key={key} class={className} aria-sort={sortOrderOf(key, sort)}>
              <button type="button" class="plain" onClick={() => replaceQuery(route, { sort: key })}>
                {title}
              </button>
            </th>
          ))}
        </tr>
      </thead>
      <tbody ref={body}>
        {first > 0 && <tr style={{ height: `${first * rowHeight}px` }} />}
        {sorted.slice(first, last + 1).map((row, at) => (
          <Row key={row.topic.name} row={row} index={first + at + 2} />
        ))}
        {last + 1 < sorted.length && <tr style={{ height: `${(sorted.length - last - 1) * rowHeight}px` }} />}
      </tbody>
    </table>
  );
}

function sortOrderOf(key: string, sort: string): 'ascending' | 'descending' | 'none' {
  if (key !== sort) return 'none';
  return key === 'name' ? 'ascending' : 'descending';
}

/** Memoized, because most rows do not change during scrolling. */
const Row = memo(({ row: { topic, recent, lagMs }, index }: { row: TopicRow; index: number }): JSX.Element => {
  const { name, partitions, bytes, offline, underReplicated } = topic;
  const isOutdated = useIsOutdated();
  // Sums leave out the partitions that cannot be queried, so a zero may be wrong.
  const isUnknown = isOutdated || offline > 0;
  return (
    <tr aria-rowindex={index}>
      <td class="name">
        <a href={linkTo(['topics', name])} title={name}>
          {name}
        </a>
        {topic.isQueue && (
          <a class="queue quiet" href={linkTo(['queues', name])}>
            job queue
          </a>
        )}
        {(isUnknown || underReplicated > 0) && <TopicState topic={topic} />}
      </td>
      <td class="number wide">{countText(partitions)}</td>
      <td class="number" title={`${countText(bytes)} bytes, excluding replication`}>
        {isUnknown && bytes === 0 ? 'unknown' : bytesText(bytes)}
      </td>
      <td class="number medium">
        <SparkLine values={recent} />
        <span>{isUnknown && !recent.at(-1) ? 'unknown' : rateText(recent.at(-1) ?? 0)}</span>
      </td>
      <td class="number medium">
        <TopicLag lagMs={lagMs} />
      </td>
    </tr>
  );
});

function TopicLag({ lagMs }: Pick<TopicRow, 'lagMs'>): JSX.Element {
  if (lagMs === undefined) return <span class="quiet">no groups</span>;
  if (lagMs === Infinity) return <span class="quiet">unknown</span>;
  return <>{lagMs === 0 ? 'no lag' : durationText(lagMs)}</>;
}

const width = 72;
const height = 16;

/** A small inline chart of recent values. */
function SparkLine({ values }: { values: readonly number[] }): JSX.Element | null {
  const most = Math.max(...values);
  if (values.length < 2 || most === 0) return null;
  const step = width / (values.length - 1);
  const points = values.map(
    (value, at) => `${(at * step).toFixed(1)},${(height - 1 - (value / most) * (height - 2)).toFixed(1)}`,
  );
  return (
    <svg class="spark" width={width} height={height} aria-hidden="true">
      <polyline points={points.join(' ')} />
    </svg>
  );
}
