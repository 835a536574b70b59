/**
 * An application that writes to several partitions per transaction and aborts some transactions deliberately. It exits
 * on a fatal producer error, and the simulator then starts a new process in its place.
 */
import { KafkaError, type Producer } from '@tidelog/client';
import { must } from '@tidelog/base';
import { Violation } from '../violation.ts';
import type { Application } from '../workload/application.ts';
import type { CleanedTopics } from './cleaned-topics.ts';
import { OldProducer } from './old-producer.ts';
import type { TransactionHistory } from './oracle/transaction-history.ts';
import type { Transaction, WriterIncarnation } from './oracle/transaction.ts';
import { ledgerTopic, transactionTimeoutMs } from './transaction-settings.ts';
import type { TransactionalProducer, Writing } from './writing.ts';

export interface WriterOptions {
  readonly application: Application;
  readonly incarnation: WriterIncarnation;
  readonly history: TransactionHistory;
  /** True to use the transaction protocol from before KIP-890. */
  readonly isOld: boolean;
  /** The ledger partitions to write to. */
  readonly partitions: readonly number[];
  readonly cleanedTopics: CleanedTopics | undefined;
  readonly isStopped: () => boolean;
  readonly onCommitted: () => void;
}

const maxRecords = 6;
const longestPauseMs = 600;

/** Thrown inside a transaction to abort it. */
class DeliberateAbort extends Error {}

export async function write(options: WriterOptions): Promise<void> {
  const { application, incarnation, history, isStopped, isOld } = options;
  const { random, kafka } = application;
  const name = { transactionalId: incarnation.transactionalId, transactionTimeoutMs };
  const producer = isOld
    ? new OldProducer(kafka.cluster, name)
    : adapt(kafka.producer({ ...name, deliveryTimeoutMs: 15_000, lingerMs: random.below(2) * 5 }));
  for (let number = 0; !isStopped(); number++) {
    // The delay is usually so short that the next transaction starts while the previous markers are being written.
    await application.sleep(longestPauseMs * random.next() ** 4);
    let transaction = undefined as Transaction | undefined;
    try {
      await producer.transaction(async (writing: Writing) => {
        transaction = history.onBegun(incarnation, number);
        await fill(options, transaction, writing);
        transaction.outcome = 'ending';
      });
      if (transaction === undefined) continue;
      history.onCommitted(transaction);
      options.onCommitted();
    } catch (error) {
      // A transaction whose commit was never requested must not be committed.
      if (transaction?.outcome === 'open') history.onAborted(transaction);
      if (error instanceof DeliberateAbort) continue;
      if (!(error instanceof KafkaError)) throw error;
      if (!isOld && error.code === 'INVALID_TXN_STATE' && transaction?.outcome === 'aborted') {
        throw new Violation('unexpected error code', `${transaction.name}: ${error.message}`);
      }
      if (transaction?.outcome === 'ending' && error.code !== 'COMMIT_UNKNOWN') {
        history.onCommitFailed(transaction, error.message);
      }
      if (!error.fatal) continue;
      history.onFenced(incarnation, error.message);
      throw error;
    }
  }
}

function adapt(producer: Producer): TransactionalProducer {
  return {
    transaction: (work) =>
      producer.transaction((transaction) =>
        work({
          send: (topic, { onAcknowledged, ...record }) => {
            const sent = transaction.send(topic, record);
            // The transaction reports a failed send.
            if (onAcknowledged)
              sent.then(
                ({ offset }) => onAcknowledged(offset),
                () => undefined,
              );
            return sent;
          },
        }),
      ),
  };
}

async function fill(
  { application, history, partitions, cleanedTopics }: WriterOptions,
  transaction: Transaction,
  writing: Writing,
): Promise<void> {
  const { random } = application;
  const count = 1 + random.below(maxRecords);
  // Keep fewer transactions open for long in runs that test compaction, because open transactions block it.
  const waits = random.next() < (cleanedTopics === undefined ? 0.3 : 0.08);
  const sent = cleanedTopics?.write(writing, transaction, random) ?? [];
  for (let i = 0; i < count; i++) {
    const partition = must(partitions[random.below(partitions.length)]);
    const value = transaction.nameNext();
    history.onWrite(transaction, `${ledgerTopic}-${partition}`, value);
    sent.push(writing.send(ledgerTopic, { partition, value }));
    // Occasionally sleep for longer than the transaction timeout.
    if (waits) await application.sleep(random.next() ** 6 * 2 * transactionTimeoutMs);
  }
  if (random.next() < 0.2) throw new DeliberateAbort('aborted deliberately');
  if (random.next() < 0.5) await Promise.all(sent);
  if (random.next() < 0.1) throw new DeliberateAbort('aborted deliberately after all writes');
}
