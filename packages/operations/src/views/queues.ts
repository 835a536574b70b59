/** Schemas of the job queue views. */
import { Type } from 'typebox';
import { count, type Shape } from './shape.ts';

const positive = Type.Integer({ minimum: 1, maximum: 0x7fff_ffff });

export const QueueLimitsView = Type.Object(
  {
    concurrency: Type.Optional(positive),
    rate: Type.Optional(Type.Object({ max: positive, perMs: Type.Integer({ minimum: 1 }) })),
  },
  { additionalProperties: false, description: 'The limits for all workers together' },
);

export const RetentionView = Type.Object({
  count: Type.Optional(count('The most jobs to keep. Absent if there is no limit')),
  ageMs: Type.Optional(count('How long a finished job stays. Absent if there is no limit')),
});

const QueueStatus = Type.Object(
  {
    waiting: count('The due jobs that wait for a worker'),
    active: count('The running jobs'),
    delayed: count('The jobs that wait for their due time or for a retry'),
    dead: count('The jobs that have failed permanently'),
    completed: count('The completed jobs that the queue keeps'),
    completedPerMinute: count('The jobs that have completed on the current leader in the last minute'),
    failedPerMinute: count('The attempts that have failed on the current leader in the last minute'),
    workers: count(),
    oldestDueAgeMs: count('How long the oldest waiting job has been due'),
    isPaused: Type.Boolean(),
    limits: QueueLimitsView,
    retention: Type.Object({ completed: RetentionView, dead: RetentionView }),
    schedules: count(),
  },
  { description: "Absent if the queue's leader is unavailable or loading" },
);
export type QueueStatus = Shape<typeof QueueStatus>;

export const QueueSummary = Type.Object({
  topicId: Type.Optional(Type.String({ description: 'Absent in a list' })),
  name: Type.String(),
  status: Type.Optional(QueueStatus),
});
export type QueueSummary = Shape<typeof QueueSummary>;

export const QueueHistory = Type.Object({
  times: Type.Array(Type.Number(), { description: 'The time of each sample, in milliseconds since the Unix epoch' }),
  completedPerMinute: Type.Array(count(), { description: 'The jobs that completed in the minute before each sample' }),
  failedPerMinute: Type.Array(count(), { description: 'The attempts that failed in the minute before each sample' }),
});
export type QueueHistory = Shape<typeof QueueHistory>;
