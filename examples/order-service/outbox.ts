import { randomUUID } from 'node:crypto';
import { context, propagation } from '@opentelemetry/api';
import type { Producer } from '@tidelog/client';
import type { Pool, PoolClient } from 'pg';
import type { Order } from './order.ts';
import { orders } from './topics.ts';

interface OutboxRow {
  readonly id: string;
  readonly value: Order;
  readonly headers: Record<string, string>;
}

export async function placeOrder(pool: Pool, order: Order): Promise<void> {
  const headers = { 'event-id': randomUUID() };
  propagation.inject(context.active(), headers);
  await pool.query(
    `WITH placed AS (INSERT INTO orders VALUES ($1, $2) ON CONFLICT DO NOTHING RETURNING id)
     INSERT INTO outbox (value, headers) SELECT $3, $4 FROM placed`,
    [order.id, order.item, order, headers],
  );
}

export async function publishOutbox(pool: Pool, producer: Producer, signal: AbortSignal): Promise<void> {
  const database = await pool.connect();
  try {
    await database.query('BEGIN');
    if (await lockOutbox(database)) {
      const { rows } = await database.query<OutboxRow>('SELECT * FROM outbox ORDER BY id LIMIT 500');
      const records = rows.map(({ value, headers }) => ({ key: value.id, value, headers }));
      await producer.send(orders, records, { signal });
      await database.query('DELETE FROM outbox WHERE id = ANY($1)', [rows.map(({ id }) => id)]);
    }
    await database.query('COMMIT');
    database.release();
  } catch (error) {
    database.release(true); // closes the connection, which rolls the transaction back
    throw error;
  }
}

async function lockOutbox(database: PoolClient): Promise<boolean> {
  // PostgreSQL frees the lock of a frozen or unreachable instance after this time. A send times out sooner.
  await database.query("SET LOCAL idle_in_transaction_session_timeout = '3min'");
  const { rowCount } = await database.query("SELECT WHERE pg_try_advisory_xact_lock('outbox'::regclass::bigint)");
  return rowCount === 1;
}

export async function outboxProblems(pool: Pool): Promise<string[]> {
  try {
    const { rowCount } = await pool.query("SELECT FROM outbox WHERE created_at < now() - interval '1 minute' LIMIT 1");
    return rowCount === 0 ? [] : ['The outbox has events that are older than a minute'];
  } catch (error) {
    return [`Cannot query the outbox: ${String(error)}`];
  }
}
