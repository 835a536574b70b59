/** The views of open transactions. */
import { Type } from 'typebox';
import { count, type Shape } from './shape.ts';

const TransactionPartition = Type.Object({
  topic: Type.String(),
  partition: count(),
  firstOffset: Type.Optional(count('The first offset of the transaction. Requires READ on the topic')),
  blockedOffsets: Type.Optional(count('The distance from the first offset to the high watermark')),
});
export type TransactionPartition = Shape<typeof TransactionPartition>;

const OpenTransaction = Type.Object({
  transactionalId: Type.Optional(Type.String({ description: 'Absent if no coordinator reports the transaction' })),
  producerId: count(),
  transaction: Type.Optional(Type.String({ description: "Differs from that of the producer's next transaction" })),
  state: Type.String({
    description:
      'The state at the coordinator, such as Ongoing. Hanging if no coordinator knows the transaction, and Unknown ' +
      'if an unavailable coordinator may know it',
  }),
  ageMs: Type.Optional(count('The time since the start, or since the last write if no coordinator reports it')),
  timeoutMs: Type.Optional(count()),
  partitions: Type.Array(TransactionPartition),
});
export type OpenTransaction = Shape<typeof OpenTransaction>;

export const TransactionsView = Type.Object({
  open: Type.Array(OpenTransaction, { description: 'Hanging transactions first, then the oldest first' }),
  omitted: count('The number of further open transactions'),
  isRestricted: Type.Boolean({ description: 'True if the caller may not describe all transactional IDs' }),
  areCoordinatorsAvailable: Type.Boolean({ description: 'If false, the list may be incomplete' }),
  unavailablePartitions: count('The number of partitions that could not be checked for open transactions'),
});
export type TransactionsView = Shape<typeof TransactionsView>;
