/** The topics that make up a queue. */
import { topicNameProblem } from '@tidelog/core';
import { KafkaError } from '../../kafka-error.ts';

/** The names of a queue's topics. */
export interface QueueTopics {
  /** The jobs that are ready to run. The workers' share group has the same name. */
  readonly jobs: string;
  /** Delayed jobs and retries, with their due time as timestamp. Its share group has the same name. */
  readonly delayed: string;
  /** The dead letters. */
  readonly dead: string;
  /** The offsets of the dead letters that were redriven. The first redrive creates this topic. */
  readonly redriven: string;
}

/** Returns the names of the topics of the queue `name`. */
export function queueTopics(name: string): QueueTopics {
  return { jobs: name, delayed: `${name}.delayed`, dead: `dlq.${name}`, redriven: `${name}.redriven` };
}

/**
 * Finds the queues among a cluster's topics, in alphabetical order.
 *
 * @example
 * ```ts
 * const names = queueNames(await kafka.admin.listTopics());
 * ```
 */
export function queueNames(topicNames: Iterable<string>): string[] {
  const all = new Set(topicNames);
  const hasTopics = (name: string): boolean => all.has(queueTopics(name).delayed) && all.has(queueTopics(name).dead);
  return [...all].filter((name) => hasTopics(name) && problemOf(name) === undefined).sort();
}

/** Throws INVALID_ARGUMENT unless all topics of the queue have legal names that no other queue uses. */
export function checkQueueName(name: unknown): void {
  const problem = problemOf(name);
  if (problem !== undefined)
    throw new KafkaError('INVALID_ARGUMENT', `Invalid queue name "${String(name)}": ${problem}`);
}

function problemOf(name: unknown): string | undefined {
  if (typeof name !== 'string') return 'expected a string';
  if (/^dlq\.|\.delayed$|\.redriven$/.test(name)) return 'dlq.*, *.delayed and *.redriven are topics of other queues';
  return topicNameProblem(name) ?? topicNameProblem(queueTopics(name).redriven);
}
