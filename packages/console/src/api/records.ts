/** The admin API's schemas for reading and producing records. */
import {
  count,
  oneOf,
  orNull,
  RejectedRecord,
  ReplaySelection,
  ReplayState,
  textOrNull,
  time,
  type Shape,
} from '@tidelog/operations/views';
import { Type } from 'typebox';

const size = count('The size in bytes before truncation');

const Decoded = Type.Object({
  format: oneOf(['Avro', 'Protobuf', 'JSON Schema', 'Kafka'], 'Kafka is the format of the internal topics'),
  schemaId: Type.Optional(count('The ID in the schema registry')),
  json: Type.String({ description: 'The decoded payload as JSON text' }),
  isTruncated: Type.Optional(Type.Boolean()),
});
export type Decoded = Shape<typeof Decoded>;

const anyPayload = {
  size,
  decoded: Type.Optional(Decoded),
  decodeError: Type.Optional(Type.String({ description: 'The reason why a decoder failed' })),
};

export const Payload = Type.Union(
  [Type.Object({ ...anyPayload, text: Type.String() }), Type.Object({ ...anyPayload, base64: Type.String() })],
  { description: 'Text if the bytes are valid UTF-8, otherwise base64. Long payloads are truncated' },
);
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

export const recordFilter = {
  partition: Type.Optional(count('The partition to read. Defaults to all partitions')),
  key: Type.Optional(Type.String({ description: 'Return only records with exactly this key' })),
  text: Type.Optional(
    Type.String({ description: 'Return only records whose key, value or headers contain this text, ignoring case' }),
  ),
  where: Type.Optional(
    Type.String({
      maxLength: 1000,
      description: 'Conditions on JSON fields and headers, such as: value.total > 100 and header.source = web',
    }),
  ),
  isolation: Type.Optional(
    oneOf(['read_committed', 'read_uncommitted'], 'read_uncommitted includes open and aborted transactions'),
  ),
};

export const LiveQuery = Type.Object(recordFilter);
export type LiveQuery = Shape<typeof LiveQuery>;

export const RecordQuery = Type.Object({
  ...recordFilter,
  from: Type.Optional(oneOf(['newest', 'oldest'], 'Where to start if neither offset nor time is given')),
  offset: Type.Optional(count('The offset to start from')),
  time: Type.Optional(time('The timestamp to start from')),
  endOffset: Type.Optional(count('Omits this offset and all later ones')),
  endTime: Type.Optional(time('Omits the first record at or after this time, and all later ones')),
  limit: Type.Integer({ minimum: 1, maximum: 500, default: 50 }),
  cursor: Type.Optional(
    Type.String({ maxLength: 500_000, description: 'The cursor of the previous page. Repeat the other parameters' }),
  ),
});
export type RecordQuery = Shape<typeof RecordQuery>;

export const RecordPage = Type.Object({
  records: Type.Array(RecordView, {
    description: 'Newest first by default. Oldest first when starting from an offset, a time or the oldest record',
  }),
  searched: count('The number of records scanned'),
  unreadable: count('The number of scanned records that were too large or could not be decoded for the filter'),
  registryOutage: Type.Optional(Type.String({ description: 'Set if some of those wait for the schema registry' })),
  total: count('The number of offsets that the query selects'),
  remaining: count('The number of offsets that remain to be scanned in the available partitions'),
  uncommitted: count('The number of offsets after the last stable offset, which read_committed excludes'),
  unavailable: Type.Array(Type.Object({ partition: count(), error: Type.String() }), {
    description: 'The partitions that could not be read. The next page retries them',
  }),
  cursor: Type.Optional(Type.String({ description: 'Continues after this page. Absent on the last page' })),
  isComplete: Type.Boolean({ description: 'True if no records remain to be scanned' }),
});
export type RecordPage = Shape<typeof RecordPage>;

export const NewRecord = Type.Object(
  {
    key: Type.Optional(textOrNull()),
    value: textOrNull(),
    partition: Type.Optional(count('The partition to produce to. By default the partitioner chooses it from the key')),
    headers: Type.Optional(Type.Record(Type.String(), Type.String())),
    headerList: Type.Optional(
      Type.Array(Type.Object({ name: Type.String(), value: Type.String() }), {
        description: 'Further headers, whose names can repeat',
      }),
    ),
    keyMessage: Type.Optional(Type.String({ description: 'The Protobuf message type, if the schema has several' })),
    valueMessage: Type.Optional(Type.String({ description: 'The Protobuf message type, if the schema has several' })),
    ignoreSchemas: Type.Optional(Type.Boolean({ description: 'Writes the text as is, even if it has a subject' })),
  },
  { additionalProperties: false },
);
export type NewRecord = Shape<typeof NewRecord>;

export const Resend = Type.Object(
  {
    source: Type.Object(
      { topic: Type.String(), partition: count(), offset: count() },
      { additionalProperties: false, description: 'The record to copy. Requires READ on its topic' },
    ),
    partition: Type.Optional(count('Defaults to the source partition in the same topic, else to the partitioner')),
  },
  { additionalProperties: false },
);
export type Resend = Shape<typeof Resend>;

const source = Type.String({ description: 'The topic to copy from. Requires READ on it' });

export const ReplayQuery = Type.Object({ source, selection: ReplaySelection }, { additionalProperties: false });
export type ReplayQuery = Shape<typeof ReplayQuery>;

export const ReplayStatus = Type.Object(
  {
    targetId: Type.String(),
    state: Type.Optional(ReplayState),
  },
  { description: '`state` is absent if the caller lacks the permissions for a transactional replay' },
);
export type ReplayStatus = Shape<typeof ReplayStatus>;

export const Replay = Type.Object(
  {
    source,
    sourceId: Type.Optional(Type.String({ description: 'Rejects the request if the topic now has another ID' })),
    records: Type.Array(Type.Object({ partition: count(), offset: count() }, { additionalProperties: false }), {
      minItems: 1,
      maxItems: 500,
    }),
    once: Type.Optional(
      Type.Object(
        { selection: ReplaySelection, lastCommit: ReplayState.properties.lastCommit },
        {
          description:
            'Copies in transactions, and only the records after the stored position. Send them in offset order',
        },
      ),
    ),
    onRejected: Type.Optional(
      oneOf(['fail', 'stop', 'skip'], 'What to do at a record that the target rejects. Defaults to fail'),
    ),
  },
  { additionalProperties: false },
);
export type Replay = Shape<typeof Replay>;

export const Replayed = Type.Object({
  count: count('The number of copies. It omits the records that retention or compaction has deleted'),
  copiedBefore: Type.Optional(count('The number of records before the stored position')),
  unconfirmed: Type.Optional(count('The number of records that may have been copied twice')),
  rejected: Type.Optional(
    Type.Array(RejectedRecord, { description: 'Ordered by partition and offset, like the copies' }),
  ),
});
export type Replayed = Shape<typeof Replayed>;

export const ExportQuery = Type.Omit(RecordQuery, ['from', 'limit']);
export type ExportQuery = Shape<typeof ExportQuery>;

export const ExportPage = Type.Object({
  lines: Type.String({ description: 'The original bytes of the records, as input for tidelog produce --json-lines' }),
  count: count('The number of lines'),
  unreadable: RecordPage.properties.unreadable,
  cursor: RecordPage.properties.cursor,
});
export type ExportPage = Shape<typeof ExportPage>;

export const RecordDeletion = Type.Object(
  { before: Type.Array(count(), { description: 'The first offset to keep in each partition, in partition order' }) },
  { additionalProperties: false },
);
export type RecordDeletion = Shape<typeof RecordDeletion>;

export const RecordPart = Type.Object({
  topic: Type.String(),
  partition: count(),
  offset: count(),
  part: oneOf(['key', 'value']),
});
export type RecordPart = Shape<typeof RecordPart>;

export const WrittenRecord = Type.Object({ partition: count(), offset: count() });
export type WrittenRecord = Shape<typeof WrittenRecord>;

export const EmptiedTopic = Type.Object({ partitions: count('The number of partitions that were emptied') });
export type EmptiedTopic = Shape<typeof EmptiedTopic>;
