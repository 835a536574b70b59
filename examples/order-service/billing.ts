import type { Kafka, Message } from '@tidelog/client';
import { DatabaseError, type Pool } from 'pg';
import type { Order } from './order.ts';
import { deadLetter, orders, replays } from './topics.ts';

async function bill(pool: Pool, { value, headers }: Message<string, Order>): Promise<void> {
  await pool.query(
    `WITH unseen AS (INSERT INTO inbox VALUES ($1) ON CONFLICT DO NOTHING RETURNING event_id)
     INSERT INTO invoices SELECT $2, (SELECT cents FROM prices WHERE item = $3) FROM unseen`,
    [headers.get('event-id'), value.id, value.item],
  );
}

/** The SQLSTATE classes 22 and 23 mean invalid data, such as an item without a price. */
function isInvalidData(error: unknown): boolean {
  return error instanceof DatabaseError && /^2[23]/.test(error.code ?? '');
}

export function startBilling(kafka: Kafka, pool: Pool): Promise<void> {
  const consumer = kafka.consumer({ group: 'billing', topics: [orders, replays] });
  return consumer.run((message) => bill(pool, message), {
    concurrency: 4,
    attempts: Infinity,
    retryIf: (error) => !isInvalidData(error),
    deadLetter,
  });
}

export async function replayDeadLetters(kafka: Kafka): Promise<void> {
  await using producer = kafka.producer();
  await using consumer = kafka.consumer({ topics: [deadLetter], stopAtEnd: true });
  const resentUpTo: Record<number, number> = {};
  try {
    for await (const { key, value, headers, partition, offset } of consumer) {
      const original = [...headers].filter(([name]) => !name.startsWith('dead-letter-'));
      await producer.send(replays.name, { key, value, headers: original });
      resentUpTo[partition] = offset + 1;
    }
  } finally {
    await kafka.admin.deleteRecords({ [deadLetter]: resentUpTo });
  }
}
