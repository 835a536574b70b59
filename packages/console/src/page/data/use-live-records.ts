/**
 * The records that are written while somebody looks:
 *
 *   opening → following ⇄ interrupted        goes on by itself, from where it was
 *       ↘         ↓
 *              rejected                        asking again would not help
 *
 * A page that nobody sees does not follow: browsers have few connections for all their tabs.
 */
import type { EventSourceMessage } from 'eventsource-parser';
import { useEffect, useState } from 'preact/hooks';
import type { Problem } from '../../api/problem.ts';
import type { RecordView } from '../../api/records.ts';
import { newestOf } from '../../core/newest-records.ts';
import { problemOf } from './ask.ts';
import { readEvents } from './live-events.ts';

export interface Live {
  readonly state: 'opening' | 'following' | 'interrupted' | 'rejected';
  /** The newest first. */
  readonly records: readonly RecordView[];
  /** How many were left out, because more is written than can be shown. */
  readonly skipped: number;
  /** Why nothing comes. */
  readonly problem: Problem | undefined;
}

const nothing: Live = { state: 'opening', records: [], skipped: 0, problem: undefined };
const pauseMs = 2000;

/** `path`: undefined while it is switched off. */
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
