/** The final check of the tasks topic: every committed record was accepted or has a dead letter with its value. */
import { must } from '@tidelog/base';
import { readControlRecord, recordsOf, type Record } from '@tidelog/protocol';
import type { SimCluster } from '../../cluster/sim-cluster.ts';
import { batchesIn } from '../../oracle/final-check.ts';
import { Violation } from '../../violation.ts';
import { deadTasksTopic, tasksTopic } from '../share-settings.ts';
import type { DeliveryHistory } from './delivery-history.ts';
import { entryOf } from './entry-of.ts';
import { recordKey } from './share-exchange.ts';

export async function checkTasks(cluster: SimCluster, deliveries: DeliveryHistory): Promise<void> {
  const deadLetters = new Map<string, { readonly value: string; readonly deliveryCount: number }>();
  for await (const { record } of committedRecords(cluster, deadTasksTopic)) {
    const header = (name: string): number =>
      Number(String(record.headers.find(({ key }) => String(key) === `__dlq.errors.${name}`)?.value));
    const key = recordKey(tasksTopic, header('partition'), header('offset'));
    deadLetters.set(key, { value: String(record.value), deliveryCount: header('delivery.count') });
  }
  for await (const { partition, record } of committedRecords(cluster, tasksTopic)) {
    const key = recordKey(tasksTopic, partition, record.offset);
    const deadLetter = deadLetters.get(key);
    deliveries.checkFinished(key, deadLetter?.deliveryCount);
    if (deadLetter === undefined || deadLetter.value === String(record.value)) continue;
    throw new Violation(
      'wrong dead letter',
      `${key} is "${String(record.value)}", but its copy is "${deadLetter.value}"`,
    );
  }
}

/** Reads a topic from its leaders, without markers and aborted records. */
async function* committedRecords(
  cluster: SimCluster,
  topic: string,
): AsyncGenerator<{ partition: number; record: Record }> {
  for (const { id, node } of cluster.nodes) {
    for (const replica of node?.broker?.broker.replicas.all() ?? []) {
      if (replica.topic !== topic || replica.role !== 'leader') continue;
      /** The records of each producer's open transaction. */
      const open = new Map<number, Record[]>();
      for await (const { header, bytes } of batchesIn(cluster, replica, id)) {
        const { producerId } = header;
        let records = [...recordsOf(bytes)];
        if (header.isControl) {
          const isCommit = readControlRecord(must(records[0]).key)?.name === 'COMMIT';
          records = isCommit ? (open.get(producerId) ?? []) : [];
          open.delete(producerId);
        } else if (header.isTransactional) {
          entryOf(open, producerId, () => []).push(...records);
          continue;
        }
        for (const record of records) yield { partition: replica.partition, record };
      }
    }
  }
}
