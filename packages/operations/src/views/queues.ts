/** Schemas of the job queue views. */
import { Type } from 'typebox';
import { count, type Shape } from './shape.ts';

const figure = (description: string) => Type.Optional(count(`${description}. Absent if it is unknown`));

export const QueueSummary = Type.Object({
  name: Type.String(),
  pending: figure('The jobs that wait for a worker. If `running` is absent, the running jobs are included'),
  running: figure('The jobs that a worker has acquired'),
  delayed: figure('The jobs that wait for their due time or for a retry'),
  dead: figure('The dead letters that have not been redriven'),
  workers: figure("The members of the queue's share group"),
});
export type QueueSummary = Shape<typeof QueueSummary>;
