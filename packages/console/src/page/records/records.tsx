/** What is in a topic: the newest records at once, those that were chosen, or live what is written now. */
import type { TopicView } from '@tidelog/operations/views';
import { RotateCw } from 'lucide-preact';
import type { JSX } from 'preact';
import { useState } from 'preact/hooks';
import type { RecordPage, RecordView } from '../../api/records.ts';
import { countText } from '../../core/format.ts';
import type { Route } from '../app/route.ts';
import { pathOf } from '../data/ask.ts';
import { useLiveRecords } from '../data/use-live-records.ts';
import { useResource } from '../data/use-resource.ts';
import { Command } from '../pieces/command.tsx';
import { Empty } from '../pieces/empty.tsx';
import { Loaded } from '../pieces/loaded.tsx';
import { LiveState } from './live-state.tsx';
import { apiQueryOf, choiceOf, commandOf, liveQueryOf, type Choice } from './record-choice.ts';
import { keyOf, RecordTable } from './record-table.tsx';
import { RecordTools } from './record-tools.tsx';
import { WriteRecord } from './write-record.tsx';

export function Records({ topic, route }: { topic: TopicView; route: Route }): JSX.Element {
  const choice = choiceOf(route.query);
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
          {isWriting ? 'Close' : 'Write a record'}
        </button>
      </RecordTools>
      {isWriting && <WriteRecord topic={topic} />}
      {choice.isLive && <LiveState live={live} />}
      <Loaded resource={page}>
        {(data) => {
          const records = choice.isLive ? withNews(data.records, live.records) : data.records;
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

/** Some may be in both, since they are asked for at the same time. */
function withNews(old: readonly RecordView[], news: readonly RecordView[]): readonly RecordView[] {
  const known = new Set(news.map(keyOf));
  return [...news, ...old.filter((one) => !known.has(keyOf(one)))];
}

function extentOf({ records, isComplete, searched }: RecordPage, { text, key, from }: Choice): string {
  const isSearch = text !== '' || key !== '';
  if (isComplete) return isSearch ? `All that fit, of ${countText(searched)} records.` : 'These are all.';
  if (isSearch) return `${records.length} that fit, of ${countText(searched)} records that were looked at.`;
  return from === 'newest' ? `The newest ${records.length}.` : `The first ${records.length} from there on.`;
}

function NoRecords({ topic, choice, searched }: { topic: string; choice: Choice; searched: number }): JSX.Element {
  const { text, key, from, partition, isLive } = choice;
  if (text !== '' || key !== '')
    return <Empty title={`None of the ${countText(searched)} records that were looked at fits.`} />;
  if (isLive) return <Empty title="Nothing yet. What is written from now on appears here by itself." />;
  if (from === 'offset' || from === 'time' || partition !== '')
    return <Empty title="There is nothing from there on." />;
  const title = 'No records here yet. Write the first one above, with any Kafka client, or with';
  return <Empty title={title} command={`produce ${topic} "hello, world"`} />;
}
