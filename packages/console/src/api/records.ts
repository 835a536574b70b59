/** Records: chosen, shown as what they are, and written. */
import { count, oneOf, orNull, textOrNull, time, type Shape } from '@tidelog/operations/views';
import { Type } from 'typebox';

const size = count('Of the whole, in bytes');

const Payload = Type.Union([Type.Object({ size, text: Type.String() }), Type.Object({ size, base64: Type.String() })], {
  description: 'Text where the bytes are UTF-8, else base64; of a long one the beginning',
});
export type Payload = Shape<typeof Payload>;

export const RecordView = Type.Object(
  {
    partition: count(),
    offset: count(),
    timestamp: Type.Number(),
    key: orNull(Payload),
    value: orNull(Payload),
    headers: Type.Array(Type.Tuple([Type.String(), orNull(Payload)])),
  },
  { description: 'Also what an event of the live view has' },
);
export type RecordView = Shape<typeof RecordView>;

const filter = {
  partition: Type.Optional(count('All of them when left out')),
  key: Type.Optional(Type.String({ description: 'Only records with this key' })),
  text: Type.Optional(Type.String({ description: 'Only records that contain this, whatever its case' })),
};

export const LiveChoice = Type.Object(filter);
export type LiveChoice = Shape<typeof LiveChoice>;

export const RecordChoice = Type.Object({
  ...filter,
  from: Type.Optional(oneOf(['newest', 'oldest'], 'Where to begin unless offset or time says it')),
  offset: Type.Optional(count('The first offset')),
  time: Type.Optional(time('The earliest time')),
  limit: Type.Integer({ minimum: 1, maximum: 500, default: 50 }),
});
export type RecordChoice = Shape<typeof RecordChoice>;

export const RecordPage = Type.Object({
  records: Type.Array(RecordView, {
    description: 'The newest first; from an offset, a time or the oldest on: in order',
  }),
  searched: count('How many records were looked at'),
  isAll: Type.Boolean({ description: 'Nothing that fits was left out' }),
});
export type RecordPage = Shape<typeof RecordPage>;

export const NewRecord = Type.Object(
  {
    key: Type.Optional(textOrNull()),
    value: textOrNull(),
    partition: Type.Optional(count('Chosen by the key when left out')),
    headers: Type.Optional(Type.Record(Type.String(), Type.String())),
  },
  { additionalProperties: false },
);
export type NewRecord = Shape<typeof NewRecord>;

export const WrittenRecord = Type.Object({ partition: count(), offset: count() });
export type WrittenRecord = Shape<typeof WrittenRecord>;
