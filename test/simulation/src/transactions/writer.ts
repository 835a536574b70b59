/**
 * An application that writes to several partitions per transaction and aborts some transactions deliberately. It exits
 * on a fatal producer error, and the simulator then starts a new process in its place.
 */
import { KafkaError } from '@tidelog/client';
import { Violation } from '../violation.ts';
import type { Application } from './application.ts';
import { OldProducer } from './old-producer.ts';
import type { Transaction, WriterIncarnation } from './oracle/transaction.ts';
import type { TransactionHistory } from './oracle/transaction-history.ts';
import { ledgerPartitions, ledgerTopic, transactionTimeoutMs } from './transaction-settings.ts';

export interface WriterOptions {
  readonly application: Application;
  readonly incarnation: WriterIncarnation;
  readonly history: TransactionHistory;
  /** True to use the transaction protocol from before KIP-890. */
  readonly isOld: boolean;
  readonly isStopped: () => boolean;
  readonly onCommitted: () => void;
}

/** The part of the transaction API that both the client's producer and `OldProducer` provide. */
interface Writing {
  send(topic: string, record: { readonly partition: number; readonly value: string }): Promise<unknown>;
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
    : kafka.producer({ ...name, deliveryTimeoutMs: 15_000, lingerMs: random.below(2) * 5 });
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
      if (!error.fatal) continue;
      history.onFenced(incarnation, error.message);
      throw error;
    }
  }
}

async function fill(
  { application, history }: WriterOptions,
  transaction: Transaction,
  writing: Writing,
): Promise<void> {
  const { random } = application;
  const count = 1 + random.below(maxRecords);
  const waits = random.next() < 0.3;
  const sent: Promise<unknown>[] = [];
  for (let i = 0; i < count; i++) {
    const partition = random.below(ledgerPartitions);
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
