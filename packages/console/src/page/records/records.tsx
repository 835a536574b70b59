/** The records tab of a topic. It shows the newest records, the results of a filter, or the live stream. */
import type { TopicView } from '@tidelog/operations/views';
import { RotateCw } from 'lucide-preact';
import type { JSX } from 'preact';
import { useState } from 'preact/hooks';
import type { RecordPage, RecordView } from '../../api/records.ts';
import { countText } from '../../core/format.ts';
import type { Route } from '../app/route.ts';
import { Command } from '../components/command.tsx';
import { Empty } from '../components/empty.tsx';
import { Loaded } from '../components/loaded.tsx';
import { pathOf } from '../data/api-client.ts';
import { useLiveRecords } from '../data/use-live-records.ts';
import { useResource } from '../data/use-resource.ts';
import { LiveState } from './live-state.tsx';
import { apiQueryOf, commandOf, filterOf, liveQueryOf, type RecordFilter } from './record-filter.ts';
import { keyOf, RecordTable } from './record-table.tsx';
import { RecordTools } from './record-tools.tsx';
import { WriteRecord } from './write-record.tsx';

export function Records({ topic, route }: { topic: TopicView; route: Route }): JSX.Element {
  const choice = filterOf(route.query);
  const [isWriting, setWriting] = useState(false);
  const path = `${pathOf('topics', topic.name, 'records')}?${apiQueryOf(choice)}`;
  const page = useResource<RecordPage>(path, { everyMs: false, keepsOld: true });
  const livePath = `${pathOf('topics', topic.name, 'live')}?${liveQueryOf(choice)}`;
  const live = useLiveRecords(choice.isLive ? livePath : undefined);
  return (
    <>
      <RecordTools topic={topic} route={route} choice={choice}>
        <button
          type="button"
          class="icon"
          onClick={page.refresh}
          disabled={choice.isLive}
          aria-label="Refresh"
          title="Refresh"
        >
          <RotateCw size={14} />
        </button>
        <button type="button" aria-expanded={isWriting} onClick={() => setWriting(!isWriting)}>
          {isWriting ? 'Close' : 'Produce record'}
        </button>
      </RecordTools>
      {isWriting && <WriteRecord topic={topic} />}
      {choice.isLive && <LiveState live={live} />}
      <Loaded resource={page}>
        {(data) => {
          const records = choice.isLive ? withLiveRecords(data.records, live.records) : data.records;
          if (records.length === 0) return <NoRecords topic={topic.name} choice={choice} searched={data.searched} />;
          return (
            <>
              <RecordTable records={records} />
              {!choice.isLive && <p class="quiet after">{extentOf(data, choice)}</p>}
            </>
          );
        }}
      </Loaded>
      <footer>
        <Command text={commandOf(topic.name, choice)} />
      </footer>
    </>
  );
}

/**
 * Prepends the live stream's records to a page of records and removes duplicates. The two can overlap, because they are
 * requested at the same time.
 */
function withLiveRecords(old: readonly RecordView[], live: readonly RecordView[]): readonly RecordView[] {
  const known = new Set(live.map(keyOf));
  return [...live, ...old.filter((one) => !known.has(keyOf(one)))];
}

function extentOf({ records, isComplete, searched }: RecordPage, { text, key, from }: RecordFilter): string {
  const isSearch = text !== '' || key !== '';
  if (isComplete) return isSearch ? `All matches in ${countText(searched)} records.` : 'All records are shown.';
  if (isSearch) return `Showing ${records.length} matches in the ${countText(searched)} records scanned.`;
  return from === 'newest'
    ? `Showing the newest ${records.length} records.`
    : `Showing the first ${records.length} records from this position.`;
}

function NoRecords({
  topic,
  choice,
  searched,
}: {
  topic: string;
  choice: RecordFilter;
  searched: number;
}): JSX.Element {
  const { text, key, from, partition, isLive } = choice;
  if (text !== '' || key !== '') return <Empty title={`No matches in the ${countText(searched)} records scanned.`} />;
  if (isLive) return <Empty title="No records yet. New records will appear here automatically." />;
  if (from === 'offset' || from === 'time' || partition !== '')
    return <Empty title="No records at or after this position." />;
  const title = 'No records yet. Produce one with the button above, with any Kafka client, or with this command:';
  return <Empty title={title} command={`produce ${topic} "hello, world"`} />;
}
