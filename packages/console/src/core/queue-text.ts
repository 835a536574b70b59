/** Summarizes the state of job queues in one sentence. */
import { countOf, countText, durationText, exactDurationText } from '@tidelog/base/format';
import type { QueueStatus, QueueSummary } from '@tidelog/operations/views';

export interface QueueState {
  readonly tone: 'good' | 'warn' | 'quiet';
  readonly label: string;
  /** A sentence that explains the label. */
  readonly text: string;
}

/** The age at which the health model reports `queue-overdue`. */
const overdueMs = 300_000;

/** Returns the most important fact about a queue. A queue with an unknown status is never reported as healthy. */
export function queueState({ name, status }: QueueSummary): QueueState {
  const state = (tone: QueueState['tone'], label: string, text: string) => ({ tone, label, text: `${name} ${text}.` });
  if (status === undefined) return state('quiet', 'unknown', 'has no leader, or its leader is still loading it');
  const { waiting, active, dead, workers, isPaused, oldestDueAgeMs, completedPerMinute, failedPerMinute } = status;
  const jobs = countOf(waiting, 'waiting job');
  if (isPaused) return state('warn', 'paused', `is paused and has ${jobs}`);
  if (workers === 0 && waiting > 0) return state('warn', 'no workers', `has ${jobs} and no workers`);
  if (oldestDueAgeMs >= overdueMs)
    return state(
      'warn',
      'overdue',
      `has ${jobs}, and a job or schedule has been due for ${durationText(oldestDueAgeMs)}`,
    );
  if (dead > 0) return state('warn', 'dead jobs', `has ${countOf(dead, 'dead job')}`);
  if (workers === 0) return state('quiet', 'no workers', 'has no waiting jobs and no workers');
  const failures = countOf(failedPerMinute, 'failed attempt');
  const runs = `had ${countOf(completedPerMinute, 'completed job')} and ${failures} in the last minute`;
  if (completedPerMinute > 0) return state('good', 'working', runs);
  if (failedPerMinute > 0) return state('warn', 'failing', runs);
  return state('good', waiting + active === 0 ? 'idle' : 'working', `has ${jobs} and ${countOf(workers, 'worker')}`);
}

/** Returns the state of the queue that needs attention most, or a general statement if none does. */
export function verdictOnQueues(queues: readonly QueueSummary[]): Omit<QueueState, 'label'> {
  const states = queues.map(queueState);
  const [first, ...others] = [
    ...states.filter(({ tone }) => tone === 'warn'),
    ...states.filter(({ label }) => label === 'unknown'),
  ];
  if (first === undefined) return { tone: 'good', text: 'No queue has dead or overdue jobs.' };
  const more = others.length === 0 ? '' : ` ${countOf(others.length, 'other queue')} may need attention too.`;
  return { tone: first.tone, text: `${first.text}${more}` };
}

export function retentionText(state: string, { count, ageMs }: QueueStatus['retention']['dead']): string {
  if (count === 0) return `This queue does not keep ${state} jobs.`;
  const jobs = count === undefined ? `all ${state} jobs` : `the last ${countOf(count, `${state} job`)}`;
  return `This queue keeps ${jobs}${ageMs === undefined ? '' : ` for ${exactDurationText(ageMs)}`}.`;
}

export const figureText = (value: number | undefined): string => (value === undefined ? 'unknown' : countText(value));

export function oldestDueText(status: QueueSummary['status']): string {
  if (status === undefined) return 'unknown';
  return status.waiting === 0 ? 'none' : durationText(status.oldestDueAgeMs);
}
