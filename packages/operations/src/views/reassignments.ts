/** The views of partition reassignments. */
import { Type } from 'typebox';
import { count, type Shape } from './shape.ts';

const brokers = (description: string) => Type.Array(count(), { description });

export const ReassignmentView = Type.Object({
  topic: Type.String(),
  partition: count(),
  cause: Type.Optional(Type.String({ description: "The balancer's cause, or client. Absent if unknown" })),
  replicas: brokers('The replicas after the reassignment'),
  adding: brokers('The replicas that are being added'),
  removing: brokers('The replicas that are being removed'),
  bytes: Type.Optional(count('The bytes that the added replicas need in total. Absent if unknown')),
  remainingBytes: Type.Optional(count('The bytes that remain to be replicated. Absent if unknown')),
  blockedBy: Type.Optional(Type.String({ description: 'Why the reassignment cannot complete, and the fix' })),
});
export type ReassignmentView = Shape<typeof ReassignmentView>;

const int32 = Type.Integer({ minimum: 0, maximum: 2 ** 31 - 1 });

export const ReassignedPartition = Type.Object({ topic: Type.String(), partition: int32 });
export type ReassignedPartition = Shape<typeof ReassignedPartition>;

export const NewReassignment = Type.Object(
  {
    ...ReassignedPartition.properties,
    replicas: Type.Array(int32, { minItems: 1, maxItems: 1000, description: 'The preferred leader comes first' }),
  },
  { additionalProperties: false },
);
export type NewReassignment = Shape<typeof NewReassignment>;
