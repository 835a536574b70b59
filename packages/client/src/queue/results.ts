/** The results of a queue's methods. Times are in milliseconds since the Unix epoch, by the clock of the leader. */
import type { Job, JobRetention, JobState, QueueLimits } from './options.ts';

/** The result of `Queue.add` for one job. */
export interface AddedJob {
  /** The custom or generated ID. */
  readonly id: string;
  /** True if another unfinished job has this custom ID, so nothing was added. Always false with `replace`. */
  readonly isDuplicate: boolean;
}

/** A job that is unfinished, or finished and within the queue's retention. */
export interface StoredJob<Value = unknown> extends Pick<Job, 'id' | 'name' | 'createdAt' | 'headers'> {
  /** The job's current state. */
  readonly state: JobState;
  /** The deserialized value, or undefined if its bytes are invalid. */
  readonly value: Value | undefined;
  /** The serialized value. */
  readonly bytes: Buffer | null;
  /** From 1, which runs first, to 5. */
  readonly priority: number;
  /** The number of the current or next attempt, or of the last one if the job is dead or completed. */
  readonly attempt: number;
  /** How often the lock has expired during this attempt. */
  readonly interruptions: number;
  /** When the job is or was due. Undefined if it is dead or completed. */
  readonly dueAt: number | undefined;
  /** When the job completed or died. Undefined in other states. */
  readonly finishedAt: number | undefined;
  /** How long the run took that completed or failed, in milliseconds. Undefined unless a worker has reported it. */
  readonly durationMs: number | undefined;
  /** The return value of a completed job's handler, after a round trip through JSON of at most 4 KiB. */
  readonly returnValue: unknown;
  /** The latest value of `Job.setProgress` while the job is active, after a round trip through JSON. */
  readonly progress: unknown;
  /** Why the job is dead or waits for a retry, or why the return value of a completed job was not stored. */
  readonly error: string | undefined;
  /** The stack trace of that error, if it had one. */
  readonly stack: string | undefined;
}

/** The result of `Queue.list`. */
export interface JobPage<Value = unknown> {
  /** The jobs. A page of large jobs has fewer than `limit`. */
  readonly jobs: StoredJob<Value>[];
  /** The `after` option for the next page, or undefined on the last page. */
  readonly next: string | undefined;
}

/** A schedule of a queue. */
export interface JobSchedule {
  /** The ID that was passed to `Queue.schedule`. */
  readonly id: string;
  /** The cron expression, unless the schedule has an interval. */
  readonly cron: string | undefined;
  /** The time zone of the cron expression. */
  readonly timeZone: string | undefined;
  /** The interval in milliseconds, unless the schedule has a cron expression. */
  readonly everyMs: number | undefined;
  /** The next occurrence, or undefined if there is none. */
  readonly nextAt: number | undefined;
}

/** The result of `Queue.listSchedules`. */
export interface SchedulePage {
  /** The schedules, ordered by ID. */
  readonly schedules: JobSchedule[];
  /** The `after` option for the next page, or undefined on the last page. */
  readonly next: string | undefined;
}

/** The result of `Queue.describe`, including the number of jobs in each state. */
export interface QueueDescription extends Readonly<Record<JobState, number>> {
  /** The jobs that have completed in the last minute, whether or not they are kept. A new leader starts at 0. */
  readonly completedPerMinute: number;
  /** The same for failed attempts, including those that are retried. */
  readonly failedPerMinute: number;
  /** How long the oldest waiting job or delayed occurrence of a schedule has been due, in milliseconds, or 0. */
  readonly oldestDueAgeMs: number;
  /** The workers that have contacted the leader within their `lockMs`. */
  readonly workers: number;
  /** True between `pause` and `resume`. */
  readonly isPaused: boolean;
  /** The queue-wide limits. */
  readonly limits: QueueLimits;
  /** The bounds on finished jobs. See `Queue.setRetention`. */
  readonly retention: Readonly<Record<'completed' | 'dead', JobRetention>>;
  /** The number of schedules. See `Queue.listSchedules`. */
  readonly schedules: number;
}
