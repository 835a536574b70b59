/** The record headers that carry a job's state from one topic of its queue to the next. All values are text. */
import type { Message } from '../../consumer/message.ts';
import type { HeaderValue } from '../../message-headers.ts';

export const jobHeaders = {
  id: 'job-id',
  /** The number of the next attempt, or of the last one in a dead letter. It is absent on the first attempt. */
  attempt: 'job-attempt',
  /** Overrides the `attempts` option of the workers' queue. */
  maxAttempts: 'job-max-attempts',
  /** The error of the last failed attempt. */
  error: 'job-error',
} as const;

/** The prefix of the headers that a broker adds to its dead letters (KIP-1191). */
const brokerPrefix = '__dlq.errors.';
/** A compressed record can contain more headers than would fit in memory once decoded. */
const maxCopiedHeaders = 10_000;

export type HeaderPairs = (readonly [name: string, value: HeaderValue])[];
type JobRecord = Pick<Message, 'topic' | 'partition' | 'offset' | 'headers'>;

export interface JobState {
  readonly id: string;
  readonly attempt: number;
}

/** Reads a job's state. A record from another producer is identified by the position at which it was first written. */
export function jobStateOf(record: JobRecord): JobState {
  const { headers } = record;
  const id = headers.get(jobHeaders.id);
  // Most jobs have no other header than their ID.
  if (id && headers.size === 1) return { id, attempt: 1 };
  const origin = (part: 'topic' | 'partition' | 'offset') => headers.get(brokerPrefix + part) ?? record[part];
  return {
    id: id || `${origin('topic')}-${origin('partition')}-${origin('offset')}`,
    attempt: countOf(headers.get(jobHeaders.attempt)) ?? 1,
  };
}

export function maxAttemptsOf({ headers }: JobRecord): number | undefined {
  return countOf(headers.get(jobHeaders.maxAttempts));
}

/** Returns why a job is dead. A broker's reason takes precedence over the error of an earlier attempt. */
export function deadReasonOf({ headers }: JobRecord): string {
  const deliveries = headers.get(`${brokerPrefix}delivery.count`);
  const reason = headers.get(`${brokerPrefix}message`);
  if (reason) return deliveries ? `${reason} (delivery count ${deliveries})` : reason;
  return headers.get(jobHeaders.error) ?? 'unknown';
}

/** Returns the headers for a copy of the job: the application's own, followed by the job's new state. */
export function nextHeaders(record: JobRecord, attempt: number, error: string | undefined): HeaderPairs {
  const replaced: readonly string[] = [jobHeaders.id, jobHeaders.attempt, jobHeaders.error];
  const headers: HeaderPairs = [...record.headers.entries(maxCopiedHeaders)].filter(([name]) => {
    return !replaced.includes(name) && !name.startsWith(brokerPrefix);
  });
  headers.push([jobHeaders.id, jobStateOf(record).id]);
  if (attempt > 1) headers.push([jobHeaders.attempt, String(attempt)]);
  if (error !== undefined) headers.push([jobHeaders.error, error]);
  return headers;
}

function countOf(text: string | null | undefined): number | undefined {
  const count = Number(text);
  return Number.isSafeInteger(count) && count >= 1 ? count : undefined;
}
