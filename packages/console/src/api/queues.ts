/** The admin API's schemas for the dead jobs of a queue. */
import { count, orNull, time, type Shape } from '@tidelog/operations/views';
import { Type } from 'typebox';
import { maxRedriven } from '../core/queue-text.ts';
import { Payload } from './records.ts';

const position = { partition: count(), offset: count('The offset in the dead-letter topic') };

export const DeadJobQuery = Type.Object({ limit: Type.Integer({ minimum: 1, maximum: 500, default: 50 }) });
export type DeadJobQuery = Shape<typeof DeadJobQuery>;

const DeadJobView = Type.Object({
  ...position,
  id: Type.String(),
  error: Type.String({ description: 'The error of the last attempt. Long errors are truncated' }),
  attempts: count(),
  failedAt: time('The time of the last failure'),
  value: orNull(Payload),
});
export type DeadJobView = Shape<typeof DeadJobView>;

export const DeadJobPage = Type.Object({
  topic: Type.String({ description: 'The dead-letter topic, which has the complete records' }),
  jobs: Type.Array(DeadJobView, { description: 'Oldest first' }),
  isComplete: Type.Boolean({ description: 'False if the queue has more dead jobs than the limit' }),
});
export type DeadJobPage = Shape<typeof DeadJobPage>;

export const Redrive = Type.Object(
  {
    max: Type.Optional(
      Type.Integer({ minimum: 1, maximum: maxRedriven, description: 'Redrives this many of the oldest dead jobs' }),
    ),
    jobs: Type.Optional(
      Type.Array(Type.Object(position, { additionalProperties: false }), {
        minItems: 1,
        maxItems: maxRedriven,
        description: 'Redrives these dead jobs',
      }),
    ),
  },
  { additionalProperties: false, description: 'Requires either max or jobs' },
);
export type Redrive = Shape<typeof Redrive>;

export const Redriven = Type.Object({ redriven: count('The number of jobs that were moved back to the queue') });
