/** Consumer groups: who reads, and how far behind. */
import { Type } from 'typebox';
import { count, oneOf, orNull, time, type Shape } from './shape.ts';

const behind = {
  lag: count('Records between what is committed and the end'),
  lagMs: Type.Optional(count('For how long the first record that was not read has been there')),
};

const committed = count('Committed offsets, added up over the partitions');
const summary = {
  groupId: Type.String(),
  type: Type.String(),
  state: Type.String(),
  ...behind,
  topics: Type.Array(Type.Object({ name: Type.String(), committed, ...behind })),
};
export const GroupSummary = Type.Object(summary);
export type GroupSummary = Shape<typeof GroupSummary>;

export const GroupHistory = Type.Object({
  times: Type.Array(Type.Number(), { description: 'When it was looked, in milliseconds since 1970' }),
  lag: Type.Array(count(), { description: 'Records it was behind' }),
  lagMs: Type.Array(count(), { description: 'The same in time' }),
});
export type GroupHistory = Shape<typeof GroupHistory>;

const GroupMemberView = Type.Object({
  memberId: Type.String(),
  clientId: Type.String(),
  host: Type.String(),
  partitions: Type.Array(Type.Object({ topic: Type.String(), partitions: Type.Array(count()) })),
});
export type GroupMemberView = Shape<typeof GroupMemberView>;

const GroupOffset = Type.Object({
  topic: Type.String(),
  partition: count(),
  committed: Type.Optional(count('Not there before the first commit')),
  end: Type.Optional(count()),
  lag: Type.Optional(behind.lag),
  lagMs: behind.lagMs,
  memberId: Type.Optional(Type.String({ description: 'Who reads it now' })),
});
export type GroupOffset = Shape<typeof GroupOffset>;

export const GroupView = Type.Object({
  ...summary,
  assignor: Type.String(),
  members: Type.Array(GroupMemberView),
  offsets: Type.Array(GroupOffset),
});
export type GroupView = Shape<typeof GroupView>;

export const OffsetReset = Type.Object(
  {
    topics: Type.Optional(Type.Array(Type.String(), { description: 'All that the group has read when left out' })),
    to: oneOf(['earliest', 'latest', 'offset', 'time', 'shift']),
    offset: Type.Optional(count('With to=offset')),
    time: Type.Optional(time('With to=time: the first record from then on')),
    shift: Type.Optional(Type.Integer({ description: 'With to=shift: by how many records; back when negative' })),
    dryRun: Type.Boolean({ description: 'Only tells what would be' }),
  },
  { additionalProperties: false },
);
export type OffsetReset = Shape<typeof OffsetReset>;

export const MovedOffset = Type.Object({
  topic: Type.String(),
  partition: count(),
  before: orNull(count()),
  after: count(),
  end: count(),
});
export type MovedOffset = Shape<typeof MovedOffset>;
