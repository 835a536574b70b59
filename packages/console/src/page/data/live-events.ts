/**
 * Reads server-sent events with `fetch`. The browser's EventSource cannot set headers, so it would have to put the
 * token in the URL, where it could be logged.
 */
import { createParser, type EventSourceMessage } from 'eventsource-parser';
import type { Problem } from '../../api/problem.ts';
import { ProblemError, request } from './api-client.ts';

export interface StreamRequest {
  readonly path: string;
  /** The ID of the last event received, or an empty string to start with new records. */
  readonly lastId: string;
  readonly signal: AbortSignal;
}

/** The read timeout. The API sends a heartbeat every ten seconds. */
const readTimeoutMs = 25_000;

/** Calls `take` with the events of each received chunk. Throws `ProblemError` when the stream ends. */
export async function readEvents(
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
