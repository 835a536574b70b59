/** The admin API's schemas for the schema registry. */
import { count, oneOf, type Shape } from '@tidelog/operations/views';
import { Type } from 'typebox';

export const SubjectQuery = Type.Object({
  search: Type.Optional(Type.String({ description: 'Return only subjects that contain this text, ignoring case' })),
  topic: Type.Optional(Type.String({ description: 'Return only the subjects of this topic' })),
  id: Type.Optional(count('Return the versions that have this schema ID instead of the latest versions')),
});
export type SubjectQuery = Shape<typeof SubjectQuery>;

const SubjectSummary = Type.Object({
  subject: Type.String(),
  version: count(),
  id: count('The schema ID'),
  schemaType: Type.String({ description: 'AVRO, PROTOBUF or JSON' }),
  compatibility: Type.String({ description: "The subject's compatibility level, or else the global one" }),
});

export const SubjectPage = Type.Object({
  subjects: Type.Array(SubjectSummary, { description: 'The first 50 matches by name' }),
  more: count('The number of further matches'),
});
export type SubjectPage = Shape<typeof SubjectPage>;

const Reference = Type.Object({ name: Type.String(), subject: Type.String(), version: count() });

export const SubjectView = Type.Object({
  ...SubjectSummary.properties,
  schema: Type.String({ description: 'The text of this version, as the registry stores it' }),
  references: Type.Array(Reference),
  versions: Type.Array(count(), { description: 'The versions of the subject, without soft-deleted ones' }),
});
export type SubjectView = Shape<typeof SubjectView>;

export const NewSchema = Type.Object(
  {
    schemaType: oneOf(['AVRO', 'PROTOBUF', 'JSON']),
    schema: Type.String({ minLength: 1 }),
    references: Type.Optional(Type.Array(Reference, { maxItems: 100 })),
  },
  { additionalProperties: false },
);
export type NewSchema = Shape<typeof NewSchema>;

export const Compatibility = Type.Object({
  isCompatible: Type.Boolean({ description: 'Also true if the subject has no versions' }),
  messages: Type.Array(Type.String(), { description: 'The incompatibilities' }),
});
export type Compatibility = Shape<typeof Compatibility>;

export const RegisteredVersion = Type.Object({ version: count(), id: count('The schema ID') });
export type RegisteredVersion = Shape<typeof RegisteredVersion>;

export const ExampleRecord = Type.Object({
  json: Type.String({ description: 'A key or value with a placeholder in each field' }),
  message: Type.Optional(Type.String({ description: 'The Protobuf message that the example has' })),
});
export type ExampleRecord = Shape<typeof ExampleRecord>;
