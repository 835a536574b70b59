/** Applies the record filters to the jobs of a queue. The ID is the key, and the error and name count as headers. */
import type { JobState, Queue, StoredJob } from '@tidelog/client';
import type { RecordFilter } from './record-filter.ts';

export interface JobSearch {
  readonly state: JobState;
  readonly filter: RecordFilter;
  /** The `next` field of an earlier result. */
  readonly after?: string | undefined;
  /** The search ends when it has this many jobs. */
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
  const { filter, limit, isOver } = search;
  const jobs: StoredJob<Buffer>[] = [];
  const isScan = filter.isFiltering || limit === Infinity;
  let next = search.after;
  do {
    const rest = { ...search, after: next, limit: limit - jobs.length };
    const page = await searchPage(queue, rest, isScan ? scannedPageSize : limit);
    jobs.push(...page.jobs);
    next = page.next;
    if (!isScan || isOver?.() === true) break;
  } while (next !== undefined && jobs.length < limit);
  return { jobs, next };
}

async function searchPage(queue: Queue<Buffer>, search: JobSearch, pageSize: number): Promise<FoundJobs> {
  const { state, filter, after, limit, signal } = search;
  const page = await queue.list({ state, after, signal, limit: pageSize });
  const jobs: StoredJob<Buffer>[] = [];
  for (const [index, job] of page.jobs.entries()) {
    if ((await filter.check(recordOf(job))) !== 'matched') continue;
    // Only the end of a page has a position, so request a page that ends before this match.
    if (jobs.length === limit) return await searchPage(queue, search, index);
    jobs.push(job);
  }
  return { jobs, next: page.next };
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
