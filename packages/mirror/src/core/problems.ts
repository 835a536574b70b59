/** The reasons why a partition, topic or group is not being copied. */
import { KafkaError } from '@tidelog/client';
import { errorMessage, type Millis } from '@tidelog/core';

export interface Problem {
  readonly subject: string;
  /** The topic that the subject is or belongs to. */
  readonly topic?: string | undefined;
  readonly reason: string;
  /** True if the problem may end without an operator, as an outage does. */
  readonly isTransient?: boolean;
}

export const reasons = {
  foreignWrite: 'the target has records that this mirror did not write. Stop their producer',
  truncated: 'the source was truncated after its records were copied',
  rolledBack: 'the target or the journal has lost acknowledged records',
};

/** The next steps for a partition that has stopped. Each says what it would delete. */
export const remedies = {
  migration: 'To start over, save any records that only the target has, and delete the target topic',
  merge: 'To send all retained records of all topics again, stop the mirror and delete its _tidelog_mirror_ topic',
  skip: 'If the source no longer needs it or any earlier record, "tidelog delete-records" skips it',
  cutOver: 'The target has been in use since the cutover, so keep both topics',
};

export function problemOf(subject: string, error: unknown, topic?: string): Problem {
  return { subject, topic, reason: errorMessage(error), isTransient: error instanceof KafkaError && error.retriable };
}

/** Returns one line for each reason, because an outage affects many partitions at once. */
export function describeProblems(problems: readonly Problem[], maxSubjects = 10): string[] {
  return Array.from(
    Map.groupBy(problems, ({ reason }) => reason),
    ([reason, all]) => {
      const subjects = [...new Set(all.map(({ subject }) => subject))];
      const more = subjects.length > maxSubjects ? ` and ${subjects.length - maxSubjects} more` : '';
      return `${subjects.slice(0, maxSubjects).join(', ')}${more}: ${reason}`;
    },
  );
}

/** A leader election takes less time than this. */
const transientMs: Millis = 15_000;

/** Hides short failures, and keeps the first reason of a long one, so that it is logged only once. */
export class ProblemFilter {
  #known = new Map<string, { readonly problem: Problem; readonly since: Millis }>();

  /** Takes all current problems, and returns those that the operator should know. */
  update(problems: readonly Problem[], now: Millis): Problem[] {
    const entries = problems.map((problem) => {
      const known = this.#known.get(problem.subject);
      return known !== undefined && problem.isTransient === true ? known : { problem, since: now };
    });
    this.#known = new Map(entries.map((entry) => [entry.problem.subject, entry]));
    const lasting = entries.filter(({ problem, since }) => problem.isTransient !== true || now - since >= transientMs);
    return lasting.map(({ problem }) => problem);
  }
}
