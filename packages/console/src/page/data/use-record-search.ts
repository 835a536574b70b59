/**
 * Loads one page of records. Each request scans for about a second, so this sends requests until the page is full, the
 * topic has been scanned to its end, or the user stops the search.
 */
import { useEffect, useRef, useState } from 'preact/hooks';
import type { Problem } from '../../api/problem.ts';
import type { RecordPage, RecordQuery } from '../../api/records.ts';
import { fetchJson, pathOf, problemOf } from './api-client.ts';

export type SearchQuery = Omit<RecordQuery, 'limit'>;

interface SearchState {
  readonly status: 'running' | 'stopped' | 'done';
  /** The responses so far, combined. While the first request runs, this is the page of the previous query. */
  readonly page: RecordPage | undefined;
  readonly isStale: boolean;
  readonly problem: Problem | undefined;
  /** The time of the last response. */
  readonly loadedAt?: number;
}

export interface RecordSearch extends SearchState {
  readonly stop: () => void;
  readonly resume: () => void;
  readonly restart: () => void;
}

const pageSize = 50;

/** If `continues` is false, only one request is sent. Without a query, none is sent. */
export function useRecordSearch(
  topic: string,
  query: SearchQuery | undefined,
  { continues }: { continues: boolean },
): RecordSearch {
  const [state, setState] = useState<SearchState>({
    status: 'running',
    page: undefined,
    isStale: true,
    problem: undefined,
  });
  const current = useRef<AbortController>(undefined);
  const run = async (start: RecordPage | undefined): Promise<void> => {
    current.current?.abort();
    const { signal } = (current.current = new AbortController());
    if (query === undefined) return setState({ status: 'done', page: undefined, isStale: false, problem: undefined });
    let page = start;
    setState((before) => ({ ...before, status: 'running', isStale: start === undefined, problem: undefined }));
    try {
      for (let isDone = false; !isDone;) {
        const body = { ...query, cursor: page?.cursor ?? query.cursor, limit: pageSize - (page?.records.length ?? 0) };
        const next = await fetchJson<RecordPage>(pathOf('topics', topic, 'search'), { method: 'POST', body, signal });
        signal.throwIfAborted();
        page = page === undefined ? next : combined(page, next);
        isDone = !continues || page.remaining === 0 || page.records.length >= pageSize;
        setState({
          status: isDone ? 'done' : 'running',
          page,
          isStale: false,
          problem: undefined,
          loadedAt: Date.now(),
        });
      }
    } catch (error) {
      if (!signal.aborted) setState({ status: 'stopped', page, isStale: false, problem: problemOf(error) });
    }
  };
  const restart = (): void => void run(undefined);
  useEffect(() => {
    restart();
    return () => current.current?.abort();
  }, [topic, JSON.stringify(query), continues]);
  const page = state.isStale ? undefined : state.page;
  const stop = (): void => {
    current.current?.abort();
    setState({ ...state, status: 'stopped', page, isStale: false });
  };
  return { ...state, stop, resume: () => void run(page), restart };
}

function combined(before: RecordPage, next: RecordPage): RecordPage {
  return {
    ...next,
    records: [...before.records, ...next.records],
    searched: before.searched + next.searched,
    unreadable: before.unreadable + next.unreadable,
  };
}
