/**
 * Follows a topic's live stream:
 *
 *    opening → following ⇄ interrupted        reconnects and resumes from the last event
 *        ↘         ↓
 *               rejected                        a client error (4xx), which is not retried
 *
 * A hidden tab closes its stream, because browsers limit the connections per host across all tabs.
 */
import type { EventSourceMessage } from 'eventsource-parser';
import { useEffect, useState } from 'preact/hooks';
import type { Problem } from '../../api/problem.ts';
import type { RecordView } from '../../api/records.ts';
import { newestOf } from '../../core/newest-records.ts';
import { problemOf } from './api-client.ts';
import { readEvents } from './live-events.ts';

export interface Live {
  readonly state: 'opening' | 'following' | 'interrupted' | 'rejected';
  /** The received records, newest first. */
  readonly records: readonly RecordView[];
  /** The number of records skipped because they were produced faster than they can be displayed. */
  readonly skipped: number;
  /** The error that interrupted or ended the stream. */
  readonly problem: Problem | undefined;
}

const nothing: Live = { state: 'opening', records: [], skipped: 0, problem: undefined };
const pauseMs = 2000;

/** Streams records from `path`. Pass undefined to stop streaming. */
export function useLiveRecords(path: string | undefined): Live {
  const [live, setLive] = useState(nothing);
  useEffect(() => {
    setLive(nothing);
    if (path === undefined) return undefined;
    let lastId = '';
    const take = (events: readonly EventSourceMessage[]): void => {
      lastId = events.findLast(({ id }) => id !== undefined)?.id ?? lastId;
      setLive((before) => withEvents(before, events));
    };
    const follow = async (signal: AbortSignal): Promise<void> => {
      while (!signal.aborted) {
        const problem = await readEvents({ path, lastId, signal }, take).catch(problemOf);
        if (signal.aborted) return;
        const isRejected = problem.status >= 400 && problem.status < 500;
        setLive((before) => ({ ...before, problem, state: isRejected ? 'rejected' : 'interrupted' }));
        if (isRejected) return;
        await new Promise((resolve) => window.setTimeout(resolve, pauseMs));
      }
    };
    let end: AbortController | undefined;
    const onVisibility = (): void => {
      end?.abort();
      end = document.hidden ? undefined : new AbortController();
      if (end !== undefined) void follow(end.signal);
    };
    onVisibility();
    document.addEventListener('visibilitychange', onVisibility);
    return () => {
      document.removeEventListener('visibilitychange', onVisibility);
      end?.abort();
    };
  }, [path]);
  return live;
}

function withEvents({ records, skipped }: Live, events: readonly EventSourceMessage[]): Live {
  const fresh = events.filter(({ event }) => event === undefined).map(({ data }) => JSON.parse(data) as RecordView);
  const left = events.filter(({ event }) => event === 'skipped').reduce((sum, { data }) => sum + Number(data), skipped);
  return { state: 'following', records: newestOf(fresh.reverse(), records), skipped: left, problem: undefined };
}
