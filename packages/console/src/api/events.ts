/** What happened, and why. */
import { count, oneOf, time, type Shape } from '@tidelog/operations/views';
import { Type } from 'typebox';

export const eventKinds = ['broker', 'leader', 'replica', 'group', 'topic', 'config', 'controller'] as const;

export const ClusterEvent = Type.Object({
  id: Type.String({ description: 'The same on every broker' }),
  time: time('When it was decided'),
  kind: oneOf(eventKinds),
  tone: oneOf(['good', 'warn', 'bad', 'quiet']),
  title: Type.String({ description: 'What happened' }),
  reason: Type.Optional(Type.String({ description: 'Why, and what to do where something is to be done' })),
  topic: Type.Optional(Type.String()),
  group: Type.Optional(Type.String()),
  nodeId: Type.Optional(Type.Integer()),
  details: Type.Array(Type.String(), { description: 'The partitions or keys that are meant, the first of them' }),
});
export type ClusterEvent = Shape<typeof ClusterEvent>;

export const EventChoice = Type.Object({
  from: Type.Optional(time('The earliest time')),
  to: Type.Optional(time('The latest time')),
  kind: Type.Optional(oneOf(eventKinds)),
  text: Type.Optional(Type.String({ description: 'Only events that contain this' })),
  limit: Type.Integer({ minimum: 1, maximum: 1000, default: 100 }),
});
export type EventChoice = Shape<typeof EventChoice>;

export const EventPage = Type.Object({
  events: Type.Array(ClusterEvent, { description: 'The newest first' }),
  since: time('What is older is forgotten'),
  more: count('Events that fit and are not shown'),
});
export type EventPage = Shape<typeof EventPage>;
