/**
 * Transaction verification for a produce request (KIP-890). Before the leader appends a transaction's first batch to a
 * partition, it checks with the transaction coordinator. The connection's next request waits for that check, so that a
 * producer's batches stay in order.
 */
import { admissionError, type TransactionVerifier } from '@tidelog/coordinator';
import type { Steps } from '@tidelog/base';
import type { VerificationGuard } from '@tidelog/log';
import { ErrorCode } from '@tidelog/protocol';
import type { Replica } from '../replication/replica.ts';
import type { ProducedBatch, ProducedTopic } from './produce-state.ts';

type Records = ProducedBatch['records'];

export interface ProduceAdmission {
  /** Resolves when the coordinator has responded. Undefined if no request to the coordinator was necessary. */
  readonly done: Promise<void> | undefined;
  /**
   * Returns the verification guard with which to append the records, or the error with which to reject them. Returns
   * undefined if neither applies.
   */
  of(records: Records): VerificationGuard | ErrorCode | undefined;
}

export interface AdmissionRequest {
  readonly verifier: TransactionVerifier;
  readonly transactionalId: string | null;
  readonly produced: readonly ProducedTopic[];
  readonly apiVersion: number;
  readonly nameOf: (topic: ProducedTopic) => string | undefined;
  readonly replicaOf: (topic: string, partition: number) => Replica | undefined;
  /** Registers a callback that ends the wait for the coordinator and frees the batches. */
  readonly onCancel?: (cancel: () => void) => void;
}

/** From this Produce version, the leader adds the partition to the transaction instead of the client (KIP-890). */
const addsSince = 12;
const abortableSince = 11;

/**
 * Starts verification. Returns undefined if the request is not transactional or all partitions are already verified.
 */
export function* admitTransaction(request: AdmissionRequest): Steps<ProduceAdmission | undefined> {
  const { verifier, transactionalId, produced, apiVersion, nameOf, replicaOf } = request;
  if (transactionalId === null) return undefined;
  const verifyOnly = apiVersion < addsSince;
  const guards = new Map<Records, VerificationGuard>();
  /**
   * Batches that were not verified because this broker was not the partition leader. It may have become the leader by
   * the time of the append.
   */
  const ledElsewhere = new Map<Records, () => Replica | undefined>();
  const topics: { name: string; partitions: number[] }[] = [];
  let producer = { producerId: -1, producerEpoch: -1 };
  for (const topic of produced) {
    const name = nameOf(topic) ?? '';
    const partitions: number[] = [];
    for (const { index, records, header } of topic.batches) {
      if (header?.isTransactional !== true) continue;
      const replica = replicaOf(name, index);
      if (replica?.role !== 'leader') {
        ledElsewhere.set(records, () => replicaOf(name, index));
        continue;
      }
      const { producerId, producerEpoch, baseSequence } = header;
      const batch = { producerId, producerEpoch, baseSequence, supportsEpochBump: !verifyOnly };
      const guard = replica.log?.startVerification(batch);
      if (guard === undefined) continue;
      guards.set(records, guard);
      partitions.push(index);
      producer = { producerId, producerEpoch };
    }
    if (partitions.length > 0) topics.push({ name, partitions });
    yield;
  }
  if (topics.length === 0 && ledElsewhere.size === 0) return undefined;
  let error: ErrorCode = ErrorCode.NONE;
  const verify = async (): Promise<void> => {
    const { producerId, producerEpoch } = producer;
    const { promise, resolve } = Promise.withResolvers<ErrorCode>();
    void verifier.admit({ transactionalId, producerId, producerEpoch, topics, verifyOnly }).then(resolve);
    request.onCancel?.(() => resolve(ErrorCode.COORDINATOR_NOT_AVAILABLE));
    const code = await promise;
    // As in Kafka, a client that lets the leader add partitions also retries CONCURRENT_TRANSACTIONS from Produce.
    if (code === ErrorCode.CONCURRENT_TRANSACTIONS && !verifyOnly) error = code;
    else error = admissionError(code, { knowsAbortable: apiVersion >= abortableSince });
  };
  return {
    done: topics.length === 0 ? undefined : verify(),
    of: (records) => {
      if (ledElsewhere.get(records)?.()?.role === 'leader') return ErrorCode.NOT_LEADER_OR_FOLLOWER;
      return error !== ErrorCode.NONE && guards.has(records) ? error : guards.get(records);
    },
  };
}
