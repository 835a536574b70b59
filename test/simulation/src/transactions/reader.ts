/**
 * Applications that consume with read_committed. Readers consume all partitions without a group. Auditors are members
 * of a consumer group and must process every record at least once.
 */
import type { ByPartition, Consumer } from '@tidelog/client';
import type { Application } from '../workload/application.ts';
import type { ReaderProgress, TransactionHistory } from './oracle/transaction-history.ts';
import { auditGroup, copiesTopic, ledgerTopic } from './transaction-settings.ts';

const inspectEveryMs = 300;

export function everythingOf({ kafka }: Application): Consumer {
  return kafka.consumer({ topics: [ledgerTopic, copiesTopic] });
}

export async function read(consumer: Consumer, history: TransactionHistory): Promise<void> {
  const progress: ReaderProgress = new Map();
  for await (const { topic, partition, offset, value } of consumer) {
    history.onRead(progress, { topic, partition, offset, value: String(value) });
  }
}

/**
 * Processes the ledger at least once as a member of the auditor group. A record is processed when its handler
 * completes.
 */
export async function audit(
  application: Application,
  history: TransactionHistory,
  protocol: 'consumer' | 'classic',
): Promise<void> {
  const { random } = application;
  const consumer = application.join(auditGroup, { protocol, commitIntervalMs: 500 });
  await consumer.run(
    async ({ topic, partition, offset }) => {
      await application.sleep(100 * random.next() ** 2);
      history.onAudited(application.name, { topic, partition, offset });
    },
    { concurrency: 1 + random.below(8), orderBy: random.next() < 0.5 ? 'partition' : 'none' },
  );
}

/**
 * Polls the auditor group's committed offsets and checks that every record below them was processed. A former
 * coordinator may return stale offsets, but the check holds for those too.
 */
export async function inspect(application: Application, history: TransactionHistory): Promise<void> {
  const { admin } = application.kafka;
  for (;;) {
    await application.sleep(inspectEveryMs);
    const committed = await admin.committedOffsets(auditGroup).catch((): ByPartition<number> => ({}));
    for (const [partition, offset] of Object.entries(committed[ledgerTopic] ?? {})) {
      history.onAuditCommitted({ topic: ledgerTopic, partition: Number(partition), offset });
    }
  }
}
