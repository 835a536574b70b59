/** The admin API's schemas for reading and producing records. */
import { count, oneOf, orNull, textOrNull, time, type Shape } from '@tidelog/operations/views';
import { Type } from 'typebox';

const size = count('The size in bytes before truncation');

const Payload = Type.Union([Type.Object({ size, text: Type.String() }), Type.Object({ size, base64: Type.String() })], {
  description: 'Text if the bytes are valid UTF-8, otherwise base64. Long payloads are truncated',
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
    omittedHeaders: Type.Optional(count('The number of headers omitted after the first 100 headers or 64 KiB')),
  },
  { description: 'A record, also used as the data of live stream events' },
);
export type RecordView = Shape<typeof RecordView>;

const filter = {
  partition: Type.Optional(count('The partition to read. Defaults to all partitions')),
  key: Type.Optional(Type.String({ description: 'Return only records with exactly this key' })),
  text: Type.Optional(
    Type.String({ description: 'Return only records whose key, value or headers contain this text, ignoring case' }),
  ),
};

export const LiveQuery = Type.Object(filter);
export type LiveQuery = Shape<typeof LiveQuery>;

export const RecordQuery = Type.Object({
  ...filter,
  from: Type.Optional(oneOf(['newest', 'oldest'], 'Where to start if neither offset nor time is given')),
  offset: Type.Optional(count('The offset to start from')),
  time: Type.Optional(time('The timestamp to start from')),
  limit: Type.Integer({ minimum: 1, maximum: 500, default: 50 }),
});
export type RecordQuery = Shape<typeof RecordQuery>;

export const RecordPage = Type.Object({
  records: Type.Array(RecordView, {
    description: 'Newest first by default. Oldest first when starting from an offset, a time or the oldest record',
  }),
  searched: count('The number of records scanned'),
  isComplete: Type.Boolean({ description: 'True if the page contains all matching records' }),
});
export type RecordPage = Shape<typeof RecordPage>;

export const NewRecord = Type.Object(
  {
    key: Type.Optional(textOrNull()),
    value: textOrNull(),
    partition: Type.Optional(count('The partition to produce to. By default the partitioner chooses it from the key')),
    headers: Type.Optional(Type.Record(Type.String(), Type.String())),
  },
  { additionalProperties: false },
);
export type NewRecord = Shape<typeof NewRecord>;

export const WrittenRecord = Type.Object({ partition: count(), offset: count() });
export type WrittenRecord = Shape<typeof WrittenRecord>;
