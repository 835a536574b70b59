/** The dialog that copies records, such as dead letters, to another topic. */
import { countOf, countText } from '@tidelog/base/format';
import { shellWord } from '@tidelog/base/shell-word';
import {
  atLeastOnceText,
  compactionWarning,
  deadLetterOf,
  isDeadLetterHeader,
  originalsRemainText,
  replayNoun,
  suggestReplayTopic,
  type DeadLetter,
} from '@tidelog/operations/dead-letters';
import type { ConfigView, ReplaySelection, TopicSummary, TopicView } from '@tidelog/operations/views';
import type { JSX } from 'preact';
import { useMemo, useState } from 'preact/hooks';
import type { RecordPage, RecordView } from '../../api/records.ts';
import { lineOf } from '../../core/payload-text.ts';
import { BulkForm, type BulkItem } from '../components/bulk-form.tsx';
import { Command } from '../components/command.tsx';
import { ProblemNote } from '../components/problem-note.tsx';
import { fetchJson, pathOf, ProblemError } from '../data/api-client.ts';
import { useSelection } from '../data/use-bulk-action.ts';
import type { SearchQuery } from '../data/use-record-search.ts';
import { useResource } from '../data/use-resource.ts';
import { useReplay } from './use-replay.ts';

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
  /** Identifies the replay, so that it can be continued later. */
  readonly filters: ReplaySelection;
  /** The options of `tidelog topics replay` that select the same records. */
  readonly options?: string;
  readonly close: () => void;
}

const words = { verb: 'Replay', pastTense: 'Replayed', missing: 'deleted after the preview' };
const pageSize = 500;
const maxListedTopics = 1000;

export function ReplayForm({ topic, source, filters, options, close }: ReplayFormProps): JSX.Element {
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
  const checked = useTarget(topic, typed, selection.items);
  const { target, isChecked } = checked;
  const replay = useReplay({ source: topic, sourceId, target: isChecked ? target : undefined, filters });
  const { state, steps } = replay;
  const items = useMemo(() => {
    const rest = selection.items.filter(({ partition, offset }) => offset >= (state?.positions[partition] ?? 0));
    // The broker copies a batch in this order, so a rejected record divides it into a done and a remaining part.
    return rest.sort((a, b) => a.partition - b.partition || a.offset - b.offset);
  }, [selection.items, state]);
  const copiedBefore = selection.items.length - items.length;
  const isAtLeastOnce = steps !== undefined && state === undefined;
  return (
    // A new suggestion must not redirect the remaining batches.
    <div class="stack" onSubmit={() => setTyped(target)}>
      <BulkForm
        selection={{ ...selection, items }}
        words={{ ...words, noun: replayNoun(selection.items) }}
        steps={steps}
        isAtLeastOnce={isAtLeastOnce}
        close={close}
      >
        <TargetField {...checked} onChange={setTyped} />
        {replay.problem !== undefined && <ProblemNote problem={replay.problem} />}
        {isAtLeastOnce && <p class="note">{atLeastOnceText}</p>}
        {copiedBefore > 0 && (
          <div class="note">
            <p>
              An unfinished replay has copied or skipped {countText(copiedBefore)} of these. This one continues with the
              rest.
            </p>
            <div class="fields">
              <button type="button" onClick={replay.restart}>
                Start again
              </button>
            </div>
          </div>
        )}
        <p>
          Every consumer group of the target receives the copies, without any known dead-letter headers.{' '}
          {state !== undefined && 'Consumers with read_committed get each copy once, even after a failure. '}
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

function TargetField({
  target,
  names,
  error,
  warning,
  onChange,
}: ReturnType<typeof useTarget> & { onChange: (name: string) => void }): JSX.Element {
  return (
    <>
      <label class="field">
        Target topic
        <input
          class="mono"
          list="replay-topics"
          value={target}
          placeholder="An existing topic"
          aria-invalid={error !== undefined}
          autocomplete="off"
          onInput={({ currentTarget }) => onChange(currentTarget.value.trim())}
        />
      </label>
      <datalist id="replay-topics">
        {names.slice(0, maxListedTopics).map((name) => (
          <option key={name} value={name} />
        ))}
      </datalist>
      {error !== undefined && <small class="invalid">{error}</small>}
      {warning !== undefined && <p class="note">{warning}</p>}
    </>
  );
}

/** Returns the typed or suggested target. `isChecked` is true once it is known to exist, with any warning. */
function useTarget(source: string, typed: string | undefined, records: readonly SelectedRecord[]) {
  const { data: topics } = useResource<TopicSummary[]>('/topics', { isSnapshot: true });
  const names = (topics ?? [])
    .filter(({ name, isInternal, isQueue }) => name !== source && !isInternal && !isQueue)
    .map(({ name }) => name);
  const target = typed ?? suggestReplayTopic(source, records, names) ?? '';
  const exists = target !== source && topics?.some(({ name }) => name === target) === true;
  const { data, problem } = useResource<ConfigView[]>(pathOf('topics', target, 'configs'), {
    isSnapshot: true,
    isEnabled: exists,
  });
  const isChecked = exists && (data ?? problem) !== undefined;
  const policy = data?.find(({ name }) => name === 'cleanup.policy')?.value;
  const reason =
    target === source
      ? `Cannot replay the records of ${source} into the same topic.`
      : `Topic ${target} does not exist, or you may not describe it.`;
  const error = exists || target === '' || topics === undefined ? undefined : reason;
  return { target, names, isChecked, error, warning: isChecked ? compactionWarning(target, policy) : undefined };
}

function replayableOf(record: RecordView): SelectedRecord[] {
  const { partition, offset, key, value, headers } = record;
  const isLetter = headers.some(([name]) => isDeadLetterHeader(name));
  // A share group's dead letter has only headers if the original was not copied.
  if (isLetter && key === null && value === null) return [];
  return [{ ...letterOf(record), isLetter, partition, offset, id: `${partition}@${offset}`, preview: lineOf(value) }];
}

/**
 * Yields every page of a search. Throws if a partition or the schema registry is unavailable. The selection would be
 * incomplete, and a later attempt would continue after the records that it lacks.
 */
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
    if (page.registryOutage !== undefined)
      throw new ProblemError({ title: 'SCHEMA_REGISTRY_UNAVAILABLE', status: 503, detail: page.registryOutage });
    yield page;
    cursor = page.cursor;
  } while (cursor !== undefined);
}
