/** The dialog that copies records, such as dead letters, to another topic. */
import { shellWord } from '@tidelog/base/shell-word';
import {
  compactionWarning,
  deadLetterOf,
  isDeadLetterHeader,
  originalsRemainText,
  replayNoun,
  suggestReplayTopic,
  type DeadLetter,
} from '@tidelog/operations/dead-letters';
import type { ConfigView, TopicSummary, TopicView } from '@tidelog/operations/views';
import type { JSX } from 'preact';
import { useState } from 'preact/hooks';
import type { RecordPage, RecordView, Replay, Replayed } from '../../api/records.ts';
import { countOf } from '../../core/format.ts';
import { lineOf } from '../../core/payload-text.ts';
import { BulkForm, type BulkItem } from '../components/bulk-form.tsx';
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

interface SelectedRecord
  extends BulkItem, Partial<Pick<DeadLetter, 'replayTopic'>>, Pick<RecordView, 'partition' | 'offset'> {
  /** True if the record has a header of a known dead-letter format. */
  readonly isLetter: boolean;
}

interface ReplayFormProps {
  readonly topic: string;
  /** The records to replay, or the search that finds them. */
  readonly source: readonly RecordView[] | SearchQuery;
  /** The options of `tidelog topics replay` that select the same records. */
  readonly options?: string;
  readonly close: () => void;
}

const words = { verb: 'Replay', pastTense: 'Replayed', missing: 'deleted after the preview' };
const pageSize = 500;
const maxListedTopics = 1000;

export function ReplayForm({ topic, source, options, close }: ReplayFormProps): JSX.Element {
  const [typed, setTyped] = useState<string>();
  const [sourceId, setSourceId] = useState<string>();
  const [omitted, setOmitted] = useState(0);
  const selection = useSelection(async function* (signal) {
    setSourceId((await fetchJson<TopicView>(pathOf('topics', topic), { signal })).topicId);
    const pages = 'length' in source ? [{ records: source, unreadable: 0 }] : searchAll(topic, source, signal);
    for await (const { records, unreadable } of pages) {
      const replayable = records.flatMap(replayableOf);
      setOmitted((count) => count + unreadable + records.length - replayable.length);
      yield replayable;
    }
  });
  const { target, names, warning, isChecked } = useTarget(topic, typed, selection.items);
  const apply = async (batch: readonly SelectedRecord[], signal: AbortSignal): Promise<number> => {
    // A new suggestion must not redirect the remaining batches.
    setTyped(target);
    const body: Replay = {
      source: topic,
      sourceId,
      records: batch.map(({ partition, offset }) => ({ partition, offset })),
    };
    return (await fetchJson<Replayed>(pathOf('topics', target, 'replay'), { method: 'POST', body, signal })).count;
  };
  return (
    <div class="stack">
      <BulkForm
        selection={selection}
        words={{ ...words, noun: replayNoun(selection.items) }}
        apply={isChecked ? apply : undefined}
        close={close}
      >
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
        {warning !== undefined && <p class="note">{warning}</p>}
        <p>
          Every consumer group of the target receives the copies, without any known dead-letter headers.{' '}
          {originalsRemainText}
        </p>
        {omitted > 0 && (
          <p class="note">
            Not selected: {countOf(omitted, 'record')} without a copy of the original, or that the filter could not
            check.
          </p>
        )}
      </BulkForm>
      {options !== undefined && (
        <Command text={`tidelog topics replay ${topic} --to ${shellWord(target || 'TOPIC')}${options}`} />
      )}
    </div>
  );
}

/** Returns the typed or suggested target. `isChecked` is false if it is empty or the source, or still loading. */
function useTarget(source: string, typed: string | undefined, records: readonly SelectedRecord[]) {
  const { data: topics = [] } = useResource<TopicSummary[]>('/topics', { everyMs: false });
  const names = topics
    .filter(({ name, isInternal, isQueue }) => name !== source && !isInternal && !isQueue)
    .map(({ name }) => name);
  const target = typed ?? suggestReplayTopic(source, records, names) ?? '';
  const { data, problem } = useResource<ConfigView[]>(pathOf('topics', target, 'configs'), {
    everyMs: false,
    isEnabled: target !== '',
  });
  if (target === source) {
    return { target, names, isChecked: false, warning: `Cannot replay the records of ${source} into the same topic.` };
  }
  const isChecked = (data ?? problem) !== undefined;
  const policy = data?.find(({ name }) => name === 'cleanup.policy')?.value;
  const exists = data !== undefined || names.includes(target);
  return { target, names, isChecked, warning: isChecked && exists ? compactionWarning(target, policy) : undefined };
}

function replayableOf(record: RecordView): SelectedRecord[] {
  const { partition, offset, key, value, headers } = record;
  const isLetter = headers.some(([name]) => isDeadLetterHeader(name));
  // A share group's dead letter has only headers if the original was not copied.
  if (isLetter && key === null && value === null) return [];
  return [{ ...letterOf(record), isLetter, partition, offset, id: `${partition}@${offset}`, preview: lineOf(value) }];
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
