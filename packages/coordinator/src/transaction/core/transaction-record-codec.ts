/** Encodes and decodes __transaction_state records in Kafka's format: the transactional ID and its full state. */
import { Chunks } from '@tidelog/base';
import { TransactionLogKey, TransactionLogValue } from '@tidelog/protocol';
import { decodeKey, prefixBytes, prefixed } from '../../runtime/core/record-format.ts';
import type { EncodedRecord } from '../../runtime/core/shard-core.ts';
import { transactionStatuses, type Transaction } from './transaction.ts';

export interface TransactionRecord {
  readonly transactionalId: string;
  /** The state of the transactional ID, or null for a tombstone. */
  readonly value: Transaction | null;
}

const valueVersion = 1;

export function encodeTransaction({ transactionalId, value }: TransactionRecord): EncodedRecord {
  const key = prefixed(0, TransactionLogKey.encode({ transactionalId }, 0));
  return { key, value: value === null ? null : prefixed(valueVersion, encodeValue(value)) };
}

/** Decodes a record. Returns undefined for other record types, and throws ProtocolError if it is malformed. */
export function decodeTransaction(key: Buffer, value: Buffer | null): TransactionRecord | undefined {
  if (key.length < prefixBytes || key.readInt16BE(0) !== 0) return undefined;
  const { transactionalId } = decodeKey(TransactionLogKey, key);
  if (value === null || value.length < prefixBytes) return { transactionalId, value: null };
  const version = Math.min(value.readInt16BE(0), TransactionLogValue.versions.max);
  const state = TransactionLogValue.decode(Chunks.of(value), version, prefixBytes);
  const partitions = new Map(
    (state.transactionPartitions ?? []).map(({ topic, partitionIds }) => [topic, partitionIds] as const),
  );
  return {
    transactionalId,
    value: {
      producerId: state.producerId,
      producerEpoch: state.producerEpoch,
      previousProducerId: state.previousProducerId,
      nextProducerId: state.nextProducerId,
      timeoutMs: state.transactionTimeoutMs,
      status: transactionStatuses[state.transactionStatus] ?? 'Dead',
      partitions,
      startedAt: state.transactionStartTimestampMs,
      timeoutAt: Infinity,
      updatedAt: state.transactionLastUpdateTimestampMs,
      clientVersion: state.clientTransactionVersion,
    },
  };
}

function encodeValue(value: Transaction): Chunks {
  const partitions: { readonly topic: string; readonly partitionIds: readonly number[] }[] = [];
  for (const [topic, partitionIds] of value.partitions) partitions.push({ topic, partitionIds });
  return TransactionLogValue.encode(
    {
      producerId: value.producerId,
      previousProducerId: value.previousProducerId,
      nextProducerId: value.nextProducerId,
      producerEpoch: value.producerEpoch,
      transactionTimeoutMs: value.timeoutMs,
      transactionStatus: transactionStatuses.indexOf(value.status),
      transactionPartitions: value.status === 'Empty' ? null : partitions,
      transactionLastUpdateTimestampMs: value.updatedAt,
      transactionStartTimestampMs: value.startedAt,
      clientTransactionVersion: value.clientVersion,
    },
    valueVersion,
  );
}
