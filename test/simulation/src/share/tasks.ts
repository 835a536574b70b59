/** The applications that write to the tasks topic and read it with a share consumer. */
import type { Producer, ShareMessage, Transaction } from '@tidelog/client';
import type { Application } from '../workload/application.ts';
import { abortedPrefix } from './oracle/delivery-history.ts';
import type { UndeliveredRecords } from './oracle/undelivered-records.ts';
import { lockDurationMs, tasksGroup, tasksTopic } from './share-settings.ts';

export interface LoadOptions {
  readonly application: Application;
  /** True if the cluster is set up for transactions. */
  readonly usesTransactions: boolean;
  readonly isStopped: () => boolean;
}

const abort = new Error('aborted deliberately');

/** Writes small batches. A few records make every consumer fail. */
export async function produceTasks({ application, usesTransactions, isStopped }: LoadOptions): Promise<void> {
  const { kafka, random, name } = application;
  const isTransactional = usesTransactions && random.next() < 0.5;
  const producer = kafka.producer({
    deliveryTimeoutMs: 15_000,
    ...(isTransactional && { transactionalId: 'task-producer', transactionTimeoutMs: 8000 }),
  });
  let count = 0;
  const send = (to: Pick<Transaction, 'send'>, prefix: string): Promise<unknown> => {
    const records = Array.from({ length: 1 + random.below(4) }, () => {
      const value = `${prefix}${random.next() < 0.05 ? 'poison' : 'task'} ${name}/${count++}`;
      return { value };
    });
    return Promise.all(records.map((record) => to.send(tasksTopic, record)));
  };
  while (!isStopped()) {
    await application.sleep(2000 * random.next());
    if (!isTransactional) await send(producer, '');
    else await inTransaction(producer, random.next() < 0.2, send);
  }
}

/** Runs `write` in a transaction. If `aborts` is true, passes `abortedPrefix` to it and then aborts. */
export async function inTransaction(
  producer: Producer,
  aborts: boolean,
  write: (transaction: Transaction, prefix: string) => Promise<unknown>,
): Promise<void> {
  try {
    await producer.transaction(async (transaction) => {
      await write(transaction, aborts ? abortedPrefix : '');
      if (aborts) throw abort;
    });
  } catch (error) {
    if (error !== abort) throw error;
  }
}

/** Accepts, releases, rejects and renews records at random, and sometimes outlasts a lock. */
export async function consumeTasks(application: Application, undelivered: UndeliveredRecords): Promise<void> {
  const { kafka, random } = application;
  const handle = async (message: ShareMessage): Promise<void> => {
    undelivered.onReceived(message);
    const draw = random.next();
    await application.sleep(draw < 0.06 ? 2 * lockDurationMs * random.next() : 200 * random.next() ** 3);
    if (draw < 0.03) void message.renew();
    const outcome = random.next();
    if (String(message.value).startsWith('poison') || outcome < 0.1) void message.release();
    else if (outcome < 0.15) void message.reject();
    else void message.accept();
  };
  for (;;) {
    const consumer = kafka.shareConsumer({
      group: tasksGroup,
      topics: [tasksTopic],
      acknowledgement: 'explicit',
      autoRenew: random.next() < 0.5,
      closeTimeoutMs: random.below(1000),
      maxMessages: 1 + random.below(10),
    });
    const running = consumer.run(handle, { concurrency: 1 + random.below(6) });
    await Promise.race([running, application.sleep(60_000 * random.next())]);
    await consumer.close();
    await running;
  }
}
