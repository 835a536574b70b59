/**
 * Settings for transactions and producer IDs (Kafka: TransactionLogConfig, TransactionStateManagerConfig,
 * AddPartitionsToTxnConfig). Names and defaults match Kafka 4.4.
 */
import { boolean, int, short } from '../config-spec.ts';

export const transactionConfigs = {
  'producer.id.expiration.check.interval.ms': int(600_000, {
    min: 1,
    internal: true,
    doc: 'Interval between checks for expired producer IDs.',
  }),
  'producer.id.expiration.ms': int(86_400_000, {
    min: 1,
    update: 'cluster-wide',
    doc: 'Idle time after which a partition discards the state of a producer ID.',
  }),
  'transaction.partition.verification.enable': boolean(true, {
    update: 'cluster-wide',
    doc: 'Whether the leader verifies that a partition is part of a transaction before appending.',
  }),
  'transaction.state.log.load.buffer.size': int(5_242_880, {
    min: 1,
    doc: 'Number of bytes per read when the coordinator loads transaction state.',
  }),
  'transaction.state.log.min.isr': int(2, {
    min: 1,
    doc: 'min.insync.replicas of __transaction_state.',
  }),
  'transaction.state.log.num.partitions': int(50, {
    min: 1,
    doc: 'Partition count of __transaction_state.',
  }),
  'transaction.state.log.replication.factor': short(3, {
    min: 1,
    doc: 'Replication factor of __transaction_state.',
  }),
  'transaction.state.log.segment.bytes': int(4_194_304, {
    min: 1_048_576,
    doc: 'Segment size of __transaction_state.',
  }),
  'transaction.abort.timed.out.transaction.cleanup.interval.ms': int(10_000, {
    min: 1,
    doc: 'Interval at which transactions that have timed out are aborted.',
  }),
  'transaction.max.timeout.ms': int(900_000, {
    min: 1,
    doc: 'Maximum transaction timeout that a producer may request.',
  }),
  'transaction.remove.expired.transaction.cleanup.interval.ms': int(3_600_000, {
    min: 1,
    doc: 'Interval at which expired transactional IDs are removed.',
  }),
  'transaction.two.phase.commit.enable': boolean(false, {
    doc: 'Whether two-phase commit with an external coordinator (KIP-939) is allowed. Ignored.',
  }),
  'transactional.id.expiration.ms': int(604_800_000, {
    min: 1,
    doc: 'Idle time after which a transactional ID expires.',
  }),
  'add.partitions.to.txn.retry.backoff.max.ms': int(100, {
    min: 0,
    doc: 'Maximum backoff before retrying to add a partition to a transaction.',
  }),
  'add.partitions.to.txn.retry.backoff.ms': int(20, {
    min: 1,
    doc: 'Initial backoff before retrying to add a partition to a transaction.',
  }),
};
