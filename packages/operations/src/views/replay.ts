/** The views of a replay, which copies records to another topic. */
import { Type } from 'typebox';
import { count, oneOf, type Shape } from './shape.ts';

const text = Type.Optional(Type.String());

export const ReplaySelection = Type.Object(
  {
    partitions: Type.Optional(Type.Array(count())),
    from: text,
    until: text,
    key: text,
    text,
    where: text,
    raw: Type.Optional(Type.Boolean({ description: 'True if the filters read the bytes, without decoding them' })),
    isolation: Type.Optional(oneOf(['read_committed', 'read_uncommitted'])),
  },
  { additionalProperties: false, description: 'The filters that selected the records. They only identify the replay' },
);
export type ReplaySelection = Shape<typeof ReplaySelection>;

export const ReplayState = Type.Object({
  id: Type.String({ description: 'The ID of the consumer group that stores the position, and the transactional ID' }),
  lastCommit: Type.String({ description: 'Identifies the latest transaction if it committed, and is empty otherwise' }),
  positions: Type.Record(Type.String(), count(), { description: 'The offset after the last copy, by partition' }),
});
export type ReplayState = Shape<typeof ReplayState>;

export const RejectedRecord = Type.Object({ partition: count(), offset: count(), reason: Type.String() });
export type RejectedRecord = Shape<typeof RejectedRecord>;
