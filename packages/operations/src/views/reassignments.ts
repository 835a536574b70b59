/** The views of partition reassignments. */
import { Type } from 'typebox';
import { count, oneOf, textOrNull, type Shape } from './shape.ts';

const brokers = (description: string) => Type.Array(count(), { description });

export const ReassignmentView = Type.Object({
  topic: Type.String(),
  partition: count(),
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

const BrokerLoad = Type.Object({
  replicas: count(),
  leaders: count('The partitions that prefer the broker as leader'),
});

export const PlanPreview = Type.Object({
  partitions: count('The partitions whose replicas or preferred leader would change'),
  inProgress: count('The reassignments that have already started'),
  newReplicas: count('The replicas that would be copied to another broker'),
  bytes: count('The total size of the new replicas'),
  brokers: Type.Array(Type.Object({ nodeId: count(), rack: textOrNull(), before: BrokerLoad, after: BrokerLoad })),
  warnings: Type.Array(Type.Object({ topic: Type.String(), message: Type.String() })),
});
export type PlanPreview = Shape<typeof PlanPreview>;

export const NewRebalance = Type.Object(
  {
    throttle: Type.Optional(
      Type.Integer({
        minimum: 1,
        maximum: Number.MAX_SAFE_INTEGER,
        description: 'Bytes per second and broker. Unlimited if absent',
      }),
    ),
  },
  { additionalProperties: false },
);
export type NewRebalance = Shape<typeof NewRebalance>;

export const RebalanceView = Type.Object({
  state: oneOf(['none', 'running', 'completed', 'stopped', 'failed']),
  moved: count('The partitions that have been reassigned'),
  left: count('The partitions that remain'),
  reasons: Type.Array(Type.String(), { description: 'Why the rebalance is stalled or has failed' }),
});
export type RebalanceView = Shape<typeof RebalanceView>;
