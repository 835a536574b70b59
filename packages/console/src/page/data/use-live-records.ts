/**
 * Follows a topic's live stream:
 *
 *    opening → following ⇄ interrupted        reconnects and resumes from the last event
 *        ↘         ↓
 *               rejected                        a client error (4xx), which is not retried
 *
 * A hidden tab closes its stream, because browsers limit the connections per host across all tabs.
 */
import { createParser, type EventSourceMessage } from 'eventsource-parser';
import { useEffect, useState } from 'preact/hooks';
import type { Problem } from '../../api/problem.ts';
import type { RecordView } from '../../api/records.ts';
import { newestOf } from '../../core/newest-records.ts';
import { ProblemError, problemOf, request } from './api-client.ts';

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

interface StreamRequest {
  readonly path: string;
  /** The ID of the last event received, or an empty string to start with new records. */
  readonly lastId: string;
  readonly signal: AbortSignal;
}

/** The read timeout. The API sends a heartbeat every ten seconds. */
const readTimeoutMs = 25_000;

/**
 * Reads server-sent events with `fetch`. The browser's EventSource cannot set headers, so it would have to put the
 * token in the URL, where it could be logged.
 *
 * Calls `take` with the events of each received chunk. Throws `ProblemError` when the stream ends.
 */
async function readEvents(
  { path, lastId, signal }: StreamRequest,
  take: (events: readonly EventSourceMessage[]) => void,
): Promise<never> {
  const { body } = await request(path, { signal, headers: { 'last-event-id': lastId } });
  if (body === null) throw new ProblemError(connectionLost);
  const reader = body.pipeThrough(new TextDecoderStream()).getReader();
  let events: EventSourceMessage[] = [];
  const parser = createParser({ onEvent: (event) => events.push(event) });
  for (;;) {
    const timer = window.setTimeout(() => void reader.cancel(), readTimeoutMs);
    const { value, done } = await reader.read().finally(() => window.clearTimeout(timer));
    if (done) throw new ProblemError(connectionLost);
    parser.feed(value);
    if (events.length > 0) take(events);
    const problem = events.find(({ event }) => event === 'problem');
    if (problem !== undefined) throw new ProblemError(JSON.parse(problem.data) as Problem);
    events = [];
  }
}

const connectionLost: Problem = { title: 'INTERRUPTED', status: 0, detail: 'The connection to the broker was lost.' };
