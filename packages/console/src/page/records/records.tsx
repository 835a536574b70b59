/** The records tab of a topic. It shows pages of records, the results of a search, or the live stream. */
import { countOf } from '@tidelog/base/format';
import type { ConfigView, TopicView } from '@tidelog/operations/views';
import type { JSX } from 'preact';
import { useState } from 'preact/hooks';
import type { RecordPage, RecordView } from '../../api/records.ts';
import { goTo, replaceQuery, type Route } from '../app/route.ts';
import { CommandFooter } from '../components/command.tsx';
import { Empty } from '../components/empty.tsx';
import { LoadedAt, Skeleton } from '../components/loaded.tsx';
import { ModalButton } from '../components/modal-button.tsx';
import { ProblemNote } from '../components/problem-note.tsx';
import { State } from '../components/state.tsx';
import { pathOf } from '../data/api-client.ts';
import { useLiveRecords, type Live } from '../data/use-live-records.ts';
import { useRecordSearch } from '../data/use-record-search.ts';
import { useResource } from '../data/use-resource.ts';
import { Download } from './download.tsx';
import {
  commandOf,
  filterOf,
  hasValidRange,
  isSearch,
  liveQueryOf,
  optionsOf,
  searchQueryOf,
  selectionOf,
  wholeQueryOf,
  type RecordFilter,
} from './record-filter.ts';
import { keyOf, RecordTable } from './record-table.tsx';
import { RecordTools } from './record-tools.tsx';
import { letterOf, ReplayForm } from './replay.tsx';
import { PageNotes, SearchProgress } from './search-status.tsx';
import { WriteRecord } from './write-record.tsx';

export function Records({ topic, route }: { topic: TopicView; route: Route }): JSX.Element {
  const choice = filterOf(route.query);
  const { isLive } = choice;
  const [isWriting, setWriting] = useState(false);
  const isValid = hasValidRange(choice);
  const search = useRecordSearch(topic.name, isValid ? searchQueryOf(choice) : undefined, { continues: !isLive });
  const { page, problem, status } = search;
  const live = useLiveRecords(isLive ? `${pathOf('topics', topic.name, 'live')}?${liveQueryOf(choice)}` : undefined);
  const records = withLiveRecords(page?.records ?? [], live.records);
  const isInvalid = problem?.title === 'INVALID_FILTER';
  const isFinal = status === 'done' && page !== undefined;
  const showsProgress = !isLive && (problem === undefined ? isSearch(choice) : page !== undefined);
  return (
    <>
      <RecordTools topic={topic} route={route} choice={choice}>
        <button
          type="button"
          hidden={topic.isInternal}
          aria-expanded={isWriting}
          onClick={() => setWriting(!isWriting)}
        >
          {isWriting ? 'Close' : 'Produce record'}
        </button>
        {isValid && !isLive && !topic.isInternal && <ReplayButton topic={topic} choice={choice} records={records} />}
      </RecordTools>
      {isWriting && <WriteRecord topic={topic} onWritten={search.restart} />}
      {isInvalid && <FilterHelp error={problem.detail} />}
      {!isInvalid && isLive && <LiveState live={live} />}
      {!isInvalid && problem !== undefined && <ProblemNote problem={problem} />}
      {page !== undefined && (
        <PageNotes page={page} showUncommitted={() => replaceQuery(route, { uncommitted: 'on', cursor: undefined })} />
      )}
      {showsProgress && isValid && <SearchProgress search={search} />}
      {isFinal && <MissingRecord choice={choice} page={page} />}
      {!isLive && isValid && <LoadedAt time={search.loadedAt} refresh={search.restart} />}
      {page === undefined && status === 'running' && <Skeleton />}
      {isFinal && records.length === 0 && <NoRecords topic={topic.name} choice={choice} page={page} />}
      {records.length > 0 && <RecordTable topic={topic.name} records={records} isStale={search.isStale && !isLive} />}
      <div class="fields paging">
        {!isLive && <Pager route={route} next={isFinal && page.remaining > 0 ? page.cursor : undefined} />}
        {records.length > 0 && isValid && (
          <ModalButton
            class=""
            label={isSearch(choice) ? 'Download matches' : 'Download all'}
            title={`Download records of ${topic.name}`}
          >
            {(close) => <Download topic={topic.name} query={wholeQueryOf(choice)} close={close} />}
          </ModalButton>
        )}
      </div>
      {isValid && <CommandFooter text={commandOf(topic, choice)} />}
    </>
  );
}

interface ReplayButtonProps {
  readonly topic: TopicView;
  readonly choice: RecordFilter;
  readonly records: readonly RecordView[];
}

function ReplayButton({ topic, choice, records }: ReplayButtonProps): JSX.Element | null {
  const { data: configs } = useResource<ConfigView[]>(pathOf('topics', topic.name, 'configs'), { everyMs: false });
  if (configs?.some(({ name, value }) => name === 'job.queue.enable' && value === 'true')) return null;
  const hasLetters = records.some((record) => letterOf(record) !== undefined);
  return (
    <ModalButton
      class={hasLetters ? 'primary' : ''}
      label={isSearch(choice) ? 'Replay matches' : 'Replay all'}
      title={`Replay ${hasLetters ? 'dead letters' : 'records'} of ${topic.name}`}
    >
      {(close) => (
        <ReplayForm
          topic={topic.name}
          source={wholeQueryOf(choice)}
          filters={selectionOf(topic, choice)}
          options={optionsOf(topic, choice)}
          close={close}
        />
      )}
    </ModalButton>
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

/** A link to a record selects its offset, so the list would silently start with another one if it was deleted. */
function MissingRecord({ choice, page }: { choice: RecordFilter; page: RecordPage }): JSX.Element | null {
  const { from, at, partition, cursor } = choice;
  const [first] = page.records;
  const isLink = from === 'offset' && at !== '' && partition !== '' && cursor === '' && !isSearch(choice);
  if (!isLink || first === undefined || String(first.offset) === at) return null;
  return (
    <p class="note">
      Offset {at} has no record. It was deleted or aborted, or is a transaction marker. The list starts at offset{' '}
      {first.offset}.
    </p>
  );
}

function NoRecords({ topic, choice, page }: { topic: string; choice: RecordFilter; page: RecordPage }): JSX.Element {
  const { from, partition, cursor, isLive } = choice;
  const more = cursor === '' ? 'No' : 'No more';
  if (isLive) return <Empty title="New records will appear here automatically." />;
  if (page.unavailable.length > 0 && isSearch(choice))
    return <Empty title={`${more} records match in the available partitions.`} />;
  if (page.unavailable.length > 0) return <Empty title="No records can be shown from the available partitions." />;
  if (isSearch(choice)) return <Empty title={`${more} records match.`} />;
  if (page.uncommitted > 0) return <Empty title={`${more} committed records.`} />;
  if (cursor !== '') return <Empty title="No more records." />;
  if (choice.until !== '') return <Empty title="No records in this range." />;
  if (from === 'offset' || from === 'time') return <Empty title="No records at or after this position." />;
  if (page.total > 0 && !choice.showsUncommitted) {
    return <Empty title="No committed records. The log contains only aborted transactions or transaction markers." />;
  }
  if (partition !== '') return <Empty title="This partition has no records." />;
  const title = 'No records yet. Produce one with the button above, with any Kafka client, or with this command:';
  return <Empty title={title} command={`tidelog produce ${topic} "hello, world"`} />;
}

const examples = [
  'value.customer.id = 42',
  'value.total >= 100 and value.status != "on hold"',
  'value.items[*].name contains pizza',
  'header.source = web or header.source missing',
];

/** Explains a syntax error in a filter with examples. It appears while the user types, so it is not an alert. */
function FilterHelp({ error }: { error: string }): JSX.Element {
  return (
    <div class="note" role="status">
      <p>{error}. Examples:</p>
      {examples.map((example) => (
        <code key={example} class="quiet">
          {example}
        </code>
      ))}
    </div>
  );
}

/** Shows the connection state of the live view. */
function LiveState({ live: { state, skipped, problem } }: { live: Live }): JSX.Element {
  if (state === 'rejected' && problem !== undefined) return <ProblemNote problem={problem} />;
  return (
    <p class="before" role="status">
      {state === 'opening' && <State tone="quiet">Connecting to the live stream</State>}
      {state === 'interrupted' && <State tone="warn">Interrupted. {problem?.detail} Reconnecting automatically.</State>}
      {state === 'following' && <State tone="good">Live: new records appear automatically.</State>}
      {skipped > 0 && (
        <span class="quiet"> {countOf(skipped, 'record')} skipped because the topic is too busy to display.</span>
      )}
    </p>
  );
}

/** The cursor of the previous page, for each page that this tab has reached with the Next button. */
const previousCursors = new Map<string, string>();

/** The buttons that move between pages of records. The URL holds the cursor, so each page has its own link. */
function Pager({ route, next }: { route: Route; next: string | undefined }): JSX.Element | null {
  const current = route.query.get('cursor') ?? '';
  if (current === '' && next === undefined) return null;
  const previous = previousCursors.get(current);
  const open = (cursor: string): void => {
    goTo(route.parts, { ...Object.fromEntries(route.query), cursor });
    window.scrollTo(0, 0);
  };
  const openNext = (): void => {
    if (next === undefined) return;
    previousCursors.set(next, current);
    open(next);
  };
  return (
    <nav class="fields" aria-label="Pages">
      <button type="button" disabled={current === ''} onClick={() => open('')}>
        First
      </button>
      <button type="button" disabled={previous === undefined} onClick={() => open(previous ?? '')}>
        Previous
      </button>
      <button type="button" disabled={next === undefined} onClick={openNext}>
        Next
      </button>
    </nav>
  );
}
