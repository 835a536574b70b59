/** The admin API's schemas for the jobs of a queue. */
import { count, orNull, RetentionView, time, type Shape } from '@tidelog/operations/views';
import { Type } from 'typebox';
import { Payload, recordFilter } from './records.ts';

/** The most jobs that one request redrives, because the console runs inside the broker. */
const maxRedriven = 1000;
const closed = { additionalProperties: false };
/** IDs are not path segments, because they can contain any character. */
const id = Type.String({ minLength: 1, maxLength: 255 });
const states = ['waiting', 'active', 'delayed', 'dead', 'completed'] as const;

export const JobQuery = Type.Object({
  state: Type.Enum(states, { default: 'waiting' }),
  limit: Type.Integer({ minimum: 1, maximum: 500, default: 50 }),
  after: Type.Optional(Type.String({ description: 'The `next` field of the previous page' })),
  id: Type.Optional(Type.String({ description: 'Returns only this job, in any state and with more of its value' })),
  text: Type.Optional(
    Type.String({ description: 'Returns only jobs with this text in their ID, name, value, headers or error' }),
  ),
  where: recordFilter.where,
});
export type JobQuery = Shape<typeof JobQuery>;

const JobView = Type.Object({
  id: Type.String(),
  name: Type.String(),
  state: Type.Enum(states),
  priority: count(),
  attempt: count(),
  interruptions: count('How often the lock has expired during this attempt'),
  createdAt: time('When the job was added'),
  dueAt: Type.Optional(time('When the job is or was due')),
  finishedAt: Type.Optional(time('When the job completed or died')),
  durationMs: Type.Optional(count('How long the latest run took')),
  returnValue: Type.Optional(Type.String({ description: "The handler's return value as JSON" })),
  progress: Type.Optional(Type.String({ description: 'The latest progress of an active job as JSON' })),
  error: Type.Optional(Type.String()),
  stack: Type.Optional(Type.String()),
  value: orNull(Payload),
  headers: Type.Optional(
    Type.Array(Type.Tuple([Type.String(), orNull(Payload)]), { description: 'Only in a lookup by ID' }),
  ),
});
export type JobView = Shape<typeof JobView>;

export const JobPage = Type.Object({
  jobs: Type.Array(JobView, { description: 'Dead and completed jobs newest first, and others by due time' }),
  next: Type.Optional(
    Type.String({
      description: 'Absent on the last page. A search returns after about a second, so a page can be empty',
    }),
  ),
});
export type JobPage = Shape<typeof JobPage>;

export const ScheduleQuery = Type.Pick(JobQuery, ['limit', 'after']);
export type ScheduleQuery = Shape<typeof ScheduleQuery>;

const ScheduleView = Type.Object({
  id: Type.String(),
  cron: Type.Optional(Type.String()),
  timeZone: Type.Optional(Type.String()),
  everyMs: Type.Optional(count()),
  nextAt: Type.Optional(time('The next occurrence')),
  job: Type.Optional(Type.Pick(JobView, ['name', 'priority', 'value'], { description: 'Requires READ on the topic' })),
});
export type ScheduleView = Shape<typeof ScheduleView>;

export const SchedulePage = Type.Object({
  schedules: Type.Array(ScheduleView, { description: 'Ordered by ID' }),
  next: JobPage.properties.next,
});
export type SchedulePage = Shape<typeof SchedulePage>;

export const Redrive = Type.Object(
  {
    max: Type.Optional(
      Type.Integer({ minimum: 1, maximum: maxRedriven, description: 'Redrives this many of the oldest dead jobs' }),
    ),
    ids: Type.Optional(Type.Array(id, { minItems: 1, maxItems: maxRedriven, description: 'Redrives these dead jobs' })),
    diedUntil: Type.Optional(time('With ids, skips the jobs that died after this time')),
  },
  { ...closed, description: 'Requires either max or ids' },
);

const jobFields = {
  value: Type.String({ description: 'The serialized value, usually JSON' }),
  name: Type.Optional(Type.String()),
  priority: Type.Optional(Type.Integer({ minimum: 1, maximum: 5 })),
};
export const NewJob = Type.Object(
  {
    ...jobFields,
    id: Type.Optional(id),
    replace: Type.Optional(Type.Boolean({ description: 'Takes the place of an unfinished job with the ID' })),
    delayMs: Type.Optional(count()),
    copyOf: Type.Optional(
      Type.String({ description: 'The job whose headers, attempts and backoff to use. Requires READ' }),
    ),
    headers: Type.Optional(Type.Record(Type.String(), Type.String())),
  },
  closed,
);
export type NewJob = Shape<typeof NewJob>;
export const NewSchedule = Type.Object(
  {
    ...jobFields,
    id,
    cron: Type.Optional(Type.String()),
    timeZone: Type.Optional(Type.String()),
    everyMs: Type.Optional(count()),
    keepsOptions: Type.Optional(
      Type.Boolean({ description: 'Keeps the headers, attempts and backoff of the existing schedule' }),
    ),
  },
  { ...closed, description: 'Requires either cron or everyMs' },
);
export type NewSchedule = Shape<typeof NewSchedule>;

export const ById = Type.Object({ id }, closed);
export const Reschedule = Type.Object({ id, at: Type.Optional(time('The due time, by default now')) }, closed);
export const Pause = Type.Object({ isPaused: Type.Boolean() }, closed);
export const Purge = Type.Object({ state: Type.Enum(['waiting', 'delayed', 'dead', 'completed']) }, closed);
export const Retain = Type.Object({ state: Type.Enum(['completed', 'dead']), ...RetentionView.properties }, closed);
export const Changed = Type.Object({
  count: Type.Optional(count('The number of jobs that were changed')),
});
