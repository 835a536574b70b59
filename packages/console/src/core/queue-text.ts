/** Summarizes the state of job queues in one sentence. */
import type { QueueSummary } from '@tidelog/operations/views';
import { countOf, countText } from './format.ts';

/** The most jobs that one request redrives, because the console runs inside the broker. */
export const maxRedriven = 1000;

export interface QueueState {
  readonly tone: 'good' | 'warn' | 'quiet';
  readonly label: string;
  /** A sentence that explains the label. */
  readonly text: string;
}

/** Returns the most important fact about a queue. A queue with an unknown figure is never reported as healthy. */
export function queueState({ name, pending, running, delayed, dead, workers }: QueueSummary): QueueState {
  if (workers === 0 && pending !== undefined && pending > 0) {
    return {
      tone: 'warn',
      label: 'no workers',
      text: `${name} has ${countOf(pending, 'pending job')} and no workers.`,
    };
  }
  if (dead !== undefined && dead > 0) {
    return { tone: 'warn', label: 'dead jobs', text: `${name} has ${countOf(dead, 'dead job')}.` };
  }
  if (pending === undefined || delayed === undefined || dead === undefined || workers === undefined) {
    const reason = 'A partition is unavailable, or you are not authorized to describe it.';
    return { tone: 'quiet', label: 'unknown', text: `The state of ${name} is not fully known. ${reason}` };
  }
  if (workers === 0) return { tone: 'quiet', label: 'no workers', text: `${name} has no pending jobs and no workers.` };
  const isIdle = pending === 0 && (running ?? 0) === 0;
  const jobs = countOf(pending + (running ?? 0), 'unfinished job');
  return {
    tone: 'good',
    label: isIdle ? 'idle' : 'working',
    text: `${name} has ${jobs} and ${countOf(workers, 'worker')}.`,
  };
}

/** Returns the state of the queue that needs attention most, or a general statement if none does. */
export function verdictOnQueues(queues: readonly QueueSummary[]): Omit<QueueState, 'label'> {
  const states = queues.map(queueState);
  const [first, ...others] = [
    ...states.filter(({ tone }) => tone === 'warn'),
    ...states.filter(({ label }) => label === 'unknown'),
  ];
  if (first === undefined) return { tone: 'good', text: 'No queue has dead jobs, or pending jobs without workers.' };
  const more = others.length === 0 ? '' : ` ${countOf(others.length, 'other queue')} may need attention too.`;
  return { tone: first.tone, text: `${first.text}${more}` };
}

export const figureText = (value: number | undefined): string => (value === undefined ? 'unknown' : countText(value));
