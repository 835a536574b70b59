/**
 * The requests of job queues (docs/design/queues.md). They are specific to Tidelog, so their keys are far above
 * Kafka's. All of them go to the leader of the queue's only partition. Times are milliseconds since the Unix epoch.
 */
import { api } from '../../schema/api.ts';
import { array, boolean, bytes, int16, int32, int64, int8, records, string, struct, uuid } from '../../schema/field.ts';

/** The states of a job. The wire format is the index. */
export const jobStates = ['waiting', 'delayed', 'active', 'dead', 'completed'] as const;
/** The states in which a job stays only as long as the queue's retention allows. */
export const finishedJobStates = ['completed', 'dead'] as const;

/** How a run ended. Only `RETRY` uses up an attempt, and `RELEASE` keeps the job's position. */
export const JobOutcome = { COMPLETE: 0, RETRY: 1, POSTPONE: 2, DEAD: 3, RELEASE: 4 } as const;

/** The end of one run. The delay applies to `RETRY` and `POSTPONE`, and the error to `RETRY` and `DEAD`. */
export interface JobReport {
  readonly token: number;
  /** A `JobOutcome`. */
  readonly outcome: number;
  readonly at?: number;
  readonly delayMs?: number;
  readonly error?: string;
  readonly stack?: string;
  /** How long the run took, or -1 if that is unknown. */
  readonly durationMs?: number;
  /** With `COMPLETE`, the handler's result as JSON. If it cannot be stored, `error` has the reason. */
  readonly returnValue?: string;
}

export const QueueAction = {
  CANCEL: 0,
  RESCHEDULE: 1,
  REDRIVE: 2,
  PURGE: 3,
  PAUSE: 4,
  RESUME: 5,
  SET_LIMITS: 6,
  SCHEDULE: 7,
  UNSCHEDULE: 8,
  SET_RETENTION: 9,
} as const;

/** The most jobs that one request can add, acquire, finish, list or alter. */
export const maxJobsPerRequest = 500;
/** The largest job, however high the topic's max.message.bytes is. */
export const maxJobBytes: number = 16 * 1024 * 1024;
export const maxReturnValueBytes = 4096;
export const maxProgressBytes = 256;

const version0 = { versions: [0, 0], flexibleSince: 0 } as const;
const error = { errorCode: int16({ default: 0 }), errorMessage: string({ nullable: true, default: null }) };
const result = { throttleTimeMs: int32({ default: 0 }), ...error };
/** The job is due at `at` or `delayMs` from now by the leader's clock, whichever is later. */
const delay = { at: int64({ default: 0 }), delayMs: int64({ default: 0 }) };

/** 0 means no limit. In AlterQueue, -1 keeps the current value. */
export const queueLimitFields = { concurrency: int32(), rateMax: int32(), rateWindowMs: int64() };
/** Bounds the jobs in one finished state. -1 means no limit. */
export const retentionFields = { count: int32(), ageMs: int64() };
/** Describes a job's latest run. See `JobReport`. */
export const jobRunFields = {
  error: string({ default: '' }),
  stack: string({ default: '' }),
  durationMs: int64({ default: -1 }),
  returnValue: string({ default: '' }),
};
/** A schedule has either a cron expression or an interval. */
export const scheduleFields = { id: string(), cron: string(), timeZone: string(), everyMs: int64() };

/** Adds jobs, by default except those whose ID belongs to an unfinished job. A rejected request adds none. */
export const AddJobs = api('AddJobs', {
  key: 1010,
  ...version0,
  // One uncompressed batch of job records. The leader sets their timestamps.
  // `requestId` is random. A request with the ID of a recent one adds nothing and gets the same response.
  // In a retry, a job is not reported as a duplicate if the stored job has the same `addId` in its header.
  // A pipelined request names its predecessor, and fails with OPERATION_NOT_ATTEMPTED unless that was applied.
  request: {
    queue: string(),
    requestId: int64({ default: 0 }),
    records: records(),
    isRetry: boolean({ default: false }),
    previousRequestId: int64({ default: 0, tag: 0 }),
    // Each job replaces an unfinished one with its ID. If that one is running, the new job waits for the run to end.
    replace: boolean({ default: false, tag: 1 }),
    // In a retry, the time since the first attempt, as in AlterQueue.
    retryAgeMs: int32({ default: -1, tag: 2 }),
    // The jobs belong to different callers, so one job's error does not reject the others. Excludes `replace`.
    isShared: boolean({ default: false, tag: 3 }),
    // With `isShared`, the indexes of the records to skip, because their callers have stopped waiting.
    withdrawn: array(int32(), { tag: 4 }),
    // As in AlterQueue, but it names an AddJobs request.
    confirmedRequestId: int64({ default: 0, tag: 5 }),
  },
  response: {
    ...result,
    // The indexes of the records that were not added because an unfinished job has their ID.
    duplicates: array(int32()),
    // With `isShared`, the records that were not added because of an error.
    rejected: array({ jobIndex: int32(), ...error }, { tag: 0 }),
  },
});

/**
 * Reports a worker's outcomes, renews its locks and acquires jobs, without waiting for any. A worker has no session, so
 * its locks outlive connections and leaders. A token identifies one delivery to one worker.
 */
export const FetchJobs = api('FetchJobs', {
  key: 1016,
  ...version0,
  request: {
    queue: string(),
    workerId: string(),
    // 0 unregisters the worker.
    lockMs: int32(),
    maxJobs: int32(),
    // The acquired jobs get consecutive tokens from this one. It must exceed all tokens of earlier requests.
    nextToken: int64(),
    // The tokens of all jobs that the worker holds, including those in `outcomes`.
    held: array(int64()),
    // See `JobReport`.
    outcomes: array({ token: int64(), outcome: int8(), ...delay, ...jobRunFields }),
    // Replaces the progress of these held jobs. The others keep theirs.
    progress: array({ token: int64(), json: string() }, { tag: 0 }),
    // The acquired jobs exceed this size by at most one job.
    maxBytes: int32({ default: 0x7fff_ffff, tag: 1 }),
  },
  response: {
    ...result,
    // The tokens of the request whose jobs the worker did not hold.
    lost: array(int64()),
    // The acquired jobs, in the order in which they should start.
    jobs: array({ token: int64(), offset: int64(), attempt: int32() }),
    // One batch with the record of each job.
    records: records({ nullable: true, default: null }),
    hasJobs: boolean({ default: false }),
    // While this is false, the worker sends no return values.
    keepsCompleted: boolean({ default: false }),
    // True if jobs or schedules are due, but cannot start because the queue or a disk is full.
    isFull: boolean({ default: false }),
    // How long the fetch quota withholds jobs. The connection is not muted, because that would delay renewals.
    quotaDelayMs: int32({ default: 0 }),
  },
});

/**
 * Waits until one of the watched queues has a job to acquire or an error. The connection's next AwaitJobs ends the
 * wait. The leader keeps a connection's watched queues in a session, and stops watching those that it has reported.
 */
export const AwaitJobs = api('AwaitJobs', {
  key: 1011,
  ...version0,
  request: {
    // The queues to add to the session.
    queues: array(string()),
    maxWaitMs: int32(),
    // 0 starts a new session, and each later request counts up. Any other value gets INVALID_FETCH_SESSION_EPOCH.
    sessionEpoch: int64({ default: 0, tag: 0 }),
    // The queues to remove from the session.
    forgotten: array(string(), { tag: 1 }),
  },
  response: { ...result, queues: array({ queue: string(), ...error }) },
});

/** Returns the job with an ID, or a page of the jobs in a state: finished jobs newest first, others by due time. */
export const ListJobs = api('ListJobs', {
  key: 1012,
  ...version0,
  request: {
    queue: string(),
    id: string({ nullable: true, default: null }),
    state: int8({ default: 0 }),
    limit: int32({ default: 1 }),
    // The time and offset of the previous page's last job.
    afterTime: int64({ default: -1 }),
    afterOffset: int64({ default: -1 }),
    // Omits an unfinished job, so that polling does not download it. `hasMore` then shows that it exists.
    finishedOnly: boolean({ default: false, tag: 0 }),
  },
  response: {
    ...result,
    jobs: array({
      offset: int64(),
      state: int8(),
      // When the job is or was due, or when it finished.
      time: int64(),
      attempt: int32(),
      interruptions: int8(),
      ...jobRunFields,
      progress: string({ default: '', tag: 0 }),
    }),
    // One batch with the record of each job.
    records: records({ nullable: true, default: null }),
    hasMore: boolean({ default: false }),
    // True if `id` belongs to a record that is not a job yet, for example until its transaction's marker arrives.
    isUncommitted: boolean({ default: false, tag: 0 }),
  },
});

/** Returns a page of a queue's schedules, ordered by ID. */
export const ListSchedules = api('ListSchedules', {
  key: 1021,
  ...version0,
  // `after` is the ID of the previous page's last schedule.
  // `templatesOf` names up to 100 schedules whose job records the response adds. It requires READ.
  request: {
    queue: string(),
    limit: int32({ default: 1 }),
    after: string({ default: '' }),
    templatesOf: array(string(), { tag: 0 }),
  },
  response: {
    ...result,
    // `nextAt` is -1 if the schedule has no further occurrence.
    schedules: array({ ...scheduleFields, nextAt: int64() }),
    hasMore: boolean({ default: false }),
    templates: array({ id: string(), template: bytes() }, { tag: 0 }),
  },
});

/** Returns the names of the queues that the client may describe. Any broker can respond. */
export const ListQueues = api('ListQueues', {
  key: 1013,
  ...version0,
  request: {},
  response: { ...result, queues: array(string()) },
});

export const DescribeQueue = api('DescribeQueue', {
  key: 1014,
  ...version0,
  request: { queue: string() },
  response: {
    ...result,
    status: struct(
      {
        waiting: int32(),
        delayed: int32(),
        active: int32(),
        dead: int32(),
        completed: int32(),
        // The runs that have ended on this leader in the last minute.
        completedPerMinute: int32(),
        failedPerMinute: int32(),
        oldestDueAgeMs: int64(),
        workers: int32(),
        isPaused: boolean(),
        limits: struct(queueLimitFields),
        retention: struct({ completed: struct(retentionFields), dead: struct(retentionFields) }),
        schedules: int32(),
      },
      { nullable: true, default: null },
    ),
  },
});

/** The end of a queue's log when a purge began. */
const logEnd = struct({ topicId: uuid(), leaderEpoch: int32(), offset: int64() }, { nullable: true, default: null });

/** Performs one `QueueAction`. Each action reads only the fields that it needs. */
export const AlterQueue = api('AlterQueue', {
  key: 1015,
  ...version0,
  request: {
    queue: string(),
    action: int8(),
    // A random number. A request with the ID of a recent one changes nothing and gets the same response.
    requestId: int64({ default: 0 }),
    // In a retry, the time since the first attempt. A leader that may have forgotten it returns UNKNOWN_PRODUCER_ID.
    retryAgeMs: int32({ default: -1 }),
    // The jobs or schedules. Without IDs, REDRIVE applies to the oldest `maxJobs` jobs.
    ids: array(string(), { nullable: true, default: null }),
    maxJobs: int32({ default: 0 }),
    // PURGE removes some of the jobs that have been in `state` since `logEnd`. Without `logEnd`, it only returns it.
    state: int8({ default: 0 }),
    logEnd,
    ...delay,
    limits: struct(queueLimitFields, { nullable: true, default: null }),
    // Applies to the jobs in `state`.
    retention: struct(retentionFields, { nullable: true, default: null }),
    // `template` is a batch with the job record to add at each occurrence.
    schedule: struct({ ...scheduleFields, template: bytes() }, { nullable: true, default: null }),
    // The user for whom a broker's console declares the schedule. This requires CLUSTER_ACTION, like an Envelope.
    owner: struct({ principal: string(), remoteAddress: string() }, { nullable: true, default: null }),
    // In a retry, a request that succeeded before the first attempt. If its receipt remains, so do all later ones.
    confirmedRequestId: int64({ default: 0, tag: 0 }),
  },
  // `count` is the number of jobs or schedules that were changed. With `hasMore`, a purge needs another request.
  response: {
    ...result,
    count: int32({ default: 0 }),
    hasMore: boolean({ default: false }),
    logEnd,
    // With CANCEL, the state that the first job of `ids` had, or -1 if there was no such job.
    formerState: int8({ default: -1, tag: 0 }),
  },
});

export const jobQueueApis = [
  AddJobs,
  FetchJobs,
  AwaitJobs,
  ListJobs,
  ListSchedules,
  ListQueues,
  DescribeQueue,
  AlterQueue,
] as const;
