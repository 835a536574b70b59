/** The admin API's schemas for cluster events. */
import { eventDefinitions } from '@tidelog/base/events';
import { count, oneOf, time, type Shape } from '@tidelog/operations/views';
import { Type } from 'typebox';

const eventKinds = [...new Set(Object.values(eventDefinitions).map(({ kind }) => kind))];

export const ClusterEvent = Type.Object({
  id: Type.String({ description: 'The event ID, which is the same on every broker' }),
  time: time('The time of the event'),
  kind: oneOf(eventKinds),
  tone: oneOf(['good', 'warn', 'bad', 'quiet']),
  title: Type.String({ description: 'A summary of the event' }),
  reason: Type.Optional(Type.String({ description: 'The cause of the event' })),
  topic: Type.Optional(Type.String()),
  group: Type.Optional(Type.String()),
  nodeId: Type.Optional(Type.Integer()),
  details: Type.Array(Type.String(), { description: 'The client, and the first affected partitions or keys' }),
});
export type ClusterEvent = Shape<typeof ClusterEvent>;

export const EventQuery = Type.Object({
  from: Type.Optional(time('Return only events at or after this time')),
  to: Type.Optional(time('Return only events at or before this time')),
  kind: Type.Optional(oneOf(eventKinds)),
  text: Type.Optional(Type.String({ description: 'Return only events that contain this text, ignoring case' })),
  limit: Type.Integer({ minimum: 1, maximum: 1000, default: 100 }),
});
export type EventQuery = Shape<typeof EventQuery>;

export const EventPage = Type.Object({
  events: Type.Array(ClusterEvent, { description: 'The events, newest first' }),
  since: time('Events before this time may be missing'),
  more: count('The number of matching events beyond the limit'),
});
export type EventPage = Shape<typeof EventPage>;
