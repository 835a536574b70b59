/** The dialog that copies dead letters to the topic from which their consumer group processes them again. */
import { deadLetterOf, lettersRemainText, suggestReplayTopic, type DeadLetter } from '@tidelog/operations/dead-letters';
import type { TopicSummary, TopicView } from '@tidelog/operations/views';
import type { JSX } from 'preact';
import { useState } from 'preact/hooks';
import type { RecordPage, RecordView, Replay, Replayed } from '../../api/records.ts';
import { countOf } from '../../core/format.ts';
import { lineOf } from '../../core/payload-text.ts';
import { BulkForm, type FailedItem } from '../components/bulk-form.tsx';
import { Command } from '../components/command.tsx';
import { fetchJson, pathOf, ProblemError } from '../data/api-client.ts';
import { useSelection } from '../data/use-bulk-action.ts';
import type { SearchQuery } from '../data/use-record-search.ts';
import { useResource } from '../data/use-resource.ts';

export function letterOf({ headers }: RecordView): DeadLetter | undefined {
  return deadLetterOf((name) => {
    const header = headers.findLast(([one]) => one === name);
    return header && lineOf(header[1]);
  });
}

interface Letter extends FailedItem, DeadLetter, Pick<RecordView, 'partition' | 'offset'> {}

interface ReplayFormProps {
  readonly topic: string;
  /** The records to replay, or the search that finds them. */
  readonly source: readonly RecordView[] | SearchQuery;
  /** The options of `tidelog topics replay` that select the same records. */
  readonly options?: string;
  readonly close: () => void;
}

const words = { noun: 'dead letter', verb: 'Replay', pastTense: 'Replayed', missing: 'deleted after the preview' };
const pageSize = 500;
const maxListedTopics = 1000;

export function ReplayForm({ topic, source, options, close }: ReplayFormProps): JSX.Element {
  const { data: topics = [] } = useResource<TopicSummary[]>('/topics', { everyMs: false });
  const [typed, setTyped] = useState<string>();
  const [sourceId, setSourceId] = useState<string>();
  const [omitted, setOmitted] = useState(0);
  const selection = useSelection(async function* (signal) {
    setSourceId((await fetchJson<TopicView>(pathOf('topics', topic), { signal })).topicId);
    const pages = 'length' in source ? [{ records: source, unreadable: 0 }] : searchAll(topic, source, signal);
    for await (const { records, unreadable } of pages) {
      const letters = records.flatMap(replayableOf);
      setOmitted((count) => count + unreadable + records.length - letters.length);
      yield letters;
    }
  });
  const names = topics
    .filter(({ name, isInternal, isQueue }) => name !== topic && !isInternal && !isQueue)
    .map(({ name }) => name);
  const target = typed ?? suggestReplayTopic(topic, selection.items, names) ?? '';
  const apply = async (batch: readonly Letter[]): Promise<number> => {
    const body: Replay = {
      source: topic,
      sourceId,
      records: batch.map(({ partition, offset }) => ({ partition, offset })),
    };
    return (await fetchJson<Replayed>(pathOf('topics', target, 'replay'), { method: 'POST', body })).count;
  };
  return (
    <div class="stack">
      <BulkForm selection={selection} words={words} apply={target === '' ? undefined : apply} close={close}>
        <label class="field">
          Target topic
          <input
            class="mono"
            list="replay-topics"
            value={target}
            placeholder="An existing topic"
            autocomplete="off"
            onInput={({ currentTarget }) => setTyped(currentTarget.value.trim())}
          />
        </label>
        <datalist id="replay-topics">
          {names.slice(0, maxListedTopics).map((name) => (
            <option key={name} value={name} />
          ))}
        </datalist>
        <p>
          Every consumer group of the target receives the copies, without their dead-letter headers. {lettersRemainText}
        </p>
        {omitted > 0 && (
          <p class="note">
            Not selected: {countOf(omitted, 'record')} without dead-letter headers, without a copy of the original, or
            that the filter could not check.
          </p>
        )}
      </BulkForm>
      {options !== undefined && <Command text={`tidelog topics replay ${topic} --to ${target || 'TOPIC'}${options}`} />}
    </div>
  );
}

function replayableOf(record: RecordView): Letter[] {
  const { partition, offset, key, value } = record;
  const letter = letterOf(record);
  // A share group's dead letter has only headers if the original was not copied.
  if (letter === undefined || (key === null && value === null)) return [];
  return [{ ...letter, partition, offset, id: `${partition}@${offset}`, preview: lineOf(value) }];
}

/** Yields every page of a search. Throws if a partition is unavailable, because the selection would be incomplete. */
async function* searchAll(topic: string, query: SearchQuery, signal: AbortSignal): AsyncGenerator<RecordPage> {
  let cursor: string | undefined;
  do {
    const body = { ...query, cursor, limit: pageSize };
    const page = await fetchJson<RecordPage>(pathOf('topics', topic, 'search'), { method: 'POST', body, signal });
    const [failure] = page.unavailable;
    if (failure !== undefined) {
      const fix = 'Retry later, or select another partition';
      const detail = `Cannot read partition ${failure.partition}: ${failure.error}. ${fix}.`;
      throw new ProblemError({ title: 'LEADER_NOT_AVAILABLE', status: 503, detail });
    }
    yield page;
    cursor = page.cursor;
  } while (cursor !== undefined);
}
