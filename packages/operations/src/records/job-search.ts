/** Applies the record filters to the jobs of a queue. The ID is the key, and the error and name count as headers. */
import type { JobState, Queue, StoredJob } from '@tidelog/client';
import type { RecordFilter } from './record-filter.ts';

export interface JobSearch {
  readonly state: JobState;
  readonly filter: RecordFilter;
  /** The `next` field of an earlier result. */
  readonly after?: string | undefined;
  /** The search ends when it has this many jobs. A filtered result can have more, because a page is never split. */
  readonly limit: number;
  /** Ends the search early. The result then has a `next` position, although it has fewer jobs than the limit. */
  readonly isOver?: () => boolean;
  readonly signal?: AbortSignal;
}

export interface FoundJobs {
  readonly jobs: StoredJob<Buffer>[];
  readonly next: string | undefined;
}

const scannedPageSize = 500;

export async function findJobs(queue: Queue<Buffer>, search: JobSearch): Promise<FoundJobs> {
  const { state, filter, limit, isOver, signal } = search;
  const jobs: StoredJob<Buffer>[] = [];
  let next = search.after;
  do {
    const page = await queue.list({ state, after: next, signal, limit: filter.isFiltering ? scannedPageSize : limit });
    for (const job of page.jobs) if ((await filter.check(recordOf(job))) === 'matched') jobs.push(job);
    next = page.next;
    if (isOver?.() === true) break;
  } while (filter.isFiltering && next !== undefined && jobs.length < limit);
  return { jobs, next };
}

function recordOf({ id, bytes, name, error, headers }: StoredJob<Buffer>) {
  const own = Object.entries({ name, error }).flatMap(([key, text]) =>
    text === undefined ? [] : [{ key: Buffer.from(key), value: Buffer.from(text) }],
  );
  return {
    key: Buffer.from(id),
    value: bytes,
    get headers() {
      return [...own, ...headers.stored];
    },
  };
}
