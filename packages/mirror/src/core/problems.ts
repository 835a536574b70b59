/** The reasons why a partition, topic or group is not being copied. */
import { isRetriableError } from '@tidelog/client';
import { errorMessage, type Millis } from '@tidelog/base';

export interface Problem {
  readonly subject: string;
  /** The topic that the subject is or belongs to. */
  readonly topic?: string | undefined;
  readonly reason: string;
  /** True if the problem may end without an operator, as an outage does. */
  readonly isTransient?: boolean;
}

/** The result of a command, as lines for the operator. Only a problem makes the command fail. */
export interface Findings {
  readonly problems: string[];
  readonly warnings: string[];
}

export const reasons = {
  foreignWrite: 'the target has records that this mirror did not write. Stop their producer',
  truncated: 'the source was truncated after its records were copied',
  rolledBack: 'the target or the journal has lost acknowledged records',
  expired: 'the target has deleted old records that the source still has',
};

/** The next steps for a partition that has stopped. Each says what it would delete. */
export const remedies = {
  migration:
    'If applications have failed over to the target, run "tidelog mirror cutover --force". ' +
    'Otherwise, to start over, save any records that only the target has, and delete the target topic',
  pastCompaction:
    'If neither topic was ever compacted, the copy differs from the source. ' +
    'Otherwise, compaction explains all differences in this partition, so keep the copy',
  unusedTarget: 'If the target topic is no longer in use, save any records that only it has, and delete it',
  rollback: 'To copy the whole topic back, save any records that only the old cluster (--to) has, and delete it there',
  merge: 'To send all retained records of all topics again, stop the mirror and delete its _tidelog_mirror_ topic',
  skip: 'If the source no longer needs it or any earlier record, "tidelog topics delete-records" skips it',
  cutOver: 'The target has been in use since the cutover, so keep both topics',
  changedOffsets:
    "Group offsets are translated. Before applications start on the target, delete Kafka Streams' state directories " +
    'on every host, and replace any offsets that are stored outside a group ' +
    '(docs/start/migrating-from-kafka.md#when-offsets-change)',
};

export function problemOf(subject: string, error: unknown, topic?: string): Problem {
  return { subject, topic, reason: errorMessage(error), isTransient: isRetriableError(error) };
}

/** Returns one line for each reason, because an outage affects many partitions at once. */
export function describeProblems(problems: readonly Problem[], maxSubjects = 10): string[] {
  const lines: string[] = [];
  for (const [reason, affected] of Map.groupBy(problems, (problem) => problem.reason)) {
    const subjects = [...new Set(affected.map(({ subject }) => subject))];
    const named = subjects.slice(0, maxSubjects).join(', ');
    const others = subjects.length > maxSubjects ? ` and ${subjects.length - maxSubjects} more` : '';
    lines.push(`${named}${others}: ${reason}`);
  }
  return lines;
}

/** A command that succeeds is not repeated, so its warnings name all their subjects. */
export function findingsOf(problems: readonly Problem[], warnings: readonly Problem[]): Findings {
  return { problems: describeProblems(problems), warnings: describeProblems(warnings, Infinity) };
}

/** A leader election takes less time than this. */
const transientMs: Millis = 15_000;

/** Hides short failures, and keeps the first reason of a long one, so that it is logged only once. */
export class ProblemFilter {
  #known = new Map<string, { readonly problem: Problem; readonly since: Millis }>();

  /** Takes all current problems, and returns those that the operator should know. */
  update(problems: readonly Problem[], now: Millis): Problem[] {
    const previous = this.#known;
    this.#known = new Map();
    const lasting: Problem[] = [];
    for (const problem of problems) {
      const earlier = problem.isTransient === true ? previous.get(problem.subject) : undefined;
      const entry = earlier ?? { problem, since: now };
      this.#known.set(problem.subject, entry);
      const isShort = entry.problem.isTransient === true && now - entry.since < transientMs;
      if (!isShort) lasting.push(entry.problem);
    }
    return lasting;
  }

  clear(): void {
    this.#known.clear();
  }
}
