/** Searches the jobs of a queue, and retries the dead jobs that a search finds. */
import { shellWord } from '@tidelog/base/shell-word';
import type { JSX } from 'preact';
import type { JobPage, JobQuery } from '../../api/queues.ts';
import { lineOf } from '../../core/payload-text.ts';
import { BulkForm, type BulkItem } from '../components/bulk-form.tsx';
import { Command } from '../components/command.tsx';
import { fetchJson, pathOf } from '../data/api-client.ts';
import { useSelection, type BulkSteps } from '../data/use-bulk-action.ts';
import { useSender } from '../data/use-change.ts';
import { useResource, type Resource } from '../data/use-resource.ts';

/** An empty string omits the parameter. */
type Query = Partial<Record<keyof JobQuery, string | undefined>>;

function jobsPath(queue: string, query: Query): string {
  const given = Object.entries(query).filter((entry): entry is [string, string] => Boolean(entry[1]));
  return `${pathOf('queues', queue, 'jobs')}?${new URLSearchParams(given)}`;
}

async function* pagesOf(queue: string, query: Query, signal: AbortSignal): AsyncGenerator<JobPage> {
  let { after } = query;
  do {
    const page = await fetchJson<JobPage>(jobsPath(queue, { ...query, after }), { signal });
    yield page;
    after = page.next;
  } while (after !== undefined);
}

/** Loads a page of jobs. A search continues until it has a match, and is not polled, because it can read every job. */
export function useJobs(queue: string, query: Query): Resource<JobPage> {
  const load = async (_: string, signal: AbortSignal): Promise<JobPage> => {
    for await (const page of pagesOf(queue, query, signal)) if (page.jobs.length > 0) return page;
    return { jobs: [] };
  };
  return useResource(jobsPath(queue, query), query.text || query.where ? { everyMs: false, load } : {});
}

/** Loads one job without polling, so that a form keeps the user's changes if the job is removed. */
export function useJob(queue: string, id: string): Resource<JobPage> {
  return useResource(jobsPath(queue, { id }), { isSnapshot: true });
}

interface RetryFormProps {
  readonly queue: string;
  readonly filter: Record<'text' | 'where', string>;
  readonly close: () => void;
}

interface DeadJob extends BulkItem {
  readonly finishedAt: number;
}

const words = { noun: 'job', verb: 'Retry', pastTense: 'Retried', missing: 'retried or removed since the preview' };

export function RetryForm({ queue, filter, close }: RetryFormProps): JSX.Element {
  const newestFirst = useSelection<DeadJob>(async function* (signal) {
    for await (const { jobs } of pagesOf(queue, { ...filter, state: 'dead', limit: '500' }, signal)) {
      yield jobs.map(({ id, error = '', value, finishedAt = 0 }) => ({
        id,
        error,
        finishedAt,
        preview: lineOf(value),
      }));
    }
  });
  const send = useSender();
  const apply: BulkSteps<DeadJob>['apply'] = async (batch, { signal }) => {
    // A job that has died again since the preview, or another job with its ID, was not shown.
    const body = { ids: batch.map(({ id }) => id), diedUntil: newestFirst.items[0]?.finishedAt };
    const { count } = await send<{ count: number }>({
      path: pathOf('queues', queue, 'redrive'),
      method: 'POST',
      body,
      signal,
    });
    return { changed: count };
  };
  const options = [
    filter.text && `--contains ${shellWord(filter.text)}`,
    filter.where && `--filter ${shellWord(filter.where)}`,
  ];
  return (
    <div class="stack">
      <BulkForm
        selection={{ ...newestFirst, items: newestFirst.items.toReversed() }}
        words={words}
        steps={{ apply }}
        close={close}
      >
        <p>The jobs return to the queue with their attempts reset, oldest first, and the workers run them again.</p>
      </BulkForm>
      <Command text={`tidelog queues redrive ${shellWord(queue)} ${options.join(' ').trim() || '--all'}`} />
    </div>
  );
}
