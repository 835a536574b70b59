/** The headers that make a change conditional and repeatable, and the facts that both the page and the API derive. */
import type { BalancerView, GroupSummary } from '@tidelog/operations/views';
import type { ScheduleView } from '../api/queues.ts';

export const expectedHeader = 'tidelog-expected';
export const idempotencyHeader = 'idempotency-key';
/** In a response, identifies the server's memory of idempotency keys. In a retry, the one that must have its key. */
export const instanceHeader = 'tidelog-instance';
export const unknownOutcome = 'OUTCOME_UNKNOWN';

/** Shortens a text that a condition compares, because the size of a header is limited. */
export const textFact = (text: string | null | undefined): string | null => text?.slice(0, 500) ?? null;

/** Summarizes the committed offsets of a group, or of one of its topics. */
export function offsetsFact(
  { topics }: Pick<GroupSummary, 'topics'>,
  topic?: string,
): Record<'topics' | 'sum', number> {
  const selected = topics.filter(({ name }) => name === (topic ?? name));
  return { topics: selected.length, sum: selected.reduce((sum, { committed }) => sum + committed, 0) };
}

export function requestsFact({
  drainingBrokers,
  replicationFactors,
  isRebalanceRequested,
  minInsyncReplicas,
}: BalancerView): object {
  return { drainingBrokers, topics: replicationFactors.length, isRebalanceRequested, minInsyncReplicas };
}

export function scheduleFact({ cron, timeZone, everyMs, job }: ScheduleView): object {
  const value = job?.value && ('text' in job.value ? job.value.text : job.value.base64);
  return {
    cron,
    timeZone,
    everyMs,
    name: textFact(job?.name),
    priority: job?.priority,
    value: textFact(value),
    size: job?.value?.size,
  };
}
