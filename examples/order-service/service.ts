import { setTimeout as sleep } from 'node:timers/promises';
import * as tracing from '@opentelemetry/api';
import { Kafka } from '@tidelog/client';
import Fastify from 'fastify';
import { Pool } from 'pg';
import { startBilling } from './billing.ts';
import { orderSchema } from './order.ts';
import { outboxProblems, placeOrder, publishOutbox } from './outbox.ts';
import { createTopics } from './topics.ts';

export async function startService(brokers: string, port: number) {
  const app = Fastify({ logger: { level: 'warn' } });
  const kafka = new Kafka({ brokers, logger: app.log, tracing });
  const pool = new Pool({ connectionTimeoutMillis: 5000, query_timeout: 10_000 });
  // Without these listeners, a lost database connection would crash the process.
  const onLost = (err: Error): void => app.log.warn({ err }, 'lost a database connection');
  pool.on('error', onLost).on('connect', (connection) => connection.on('error', onLost));

  app.post('/orders', async (request, reply) => {
    const order = orderSchema.safeParse(request.body);
    if (!order.success) return await reply.code(400).send(order.error.issues);
    await placeOrder(pool, order.data);
    return await reply.code(202).send();
  });

  app.get('/health', async (_, reply) => {
    const problems = [...kafka.health().problems, ...(await outboxProblems(pool))];
    return await reply.code(problems.length === 0 ? 200 : 503).send({ problems });
  });

  // Fastify's default, localhost, is unreachable from outside a container.
  const url = await app.listen({ host: '0.0.0.0', port });
  const stopping = new AbortController();
  const running = startBilling(kafka, pool);
  const relaying = relay();

  async function relay(): Promise<void> {
    const { signal } = stopping;
    const producer = kafka.producer();
    let hasTopics = false;
    while (!signal.aborted) {
      try {
        if (!hasTopics) await createTopics(kafka, signal);
        hasTopics = true;
        await publishOutbox(pool, producer, signal);
      } catch (err) {
        if (!signal.aborted) app.log.warn({ err }, 'cannot publish the outbox; retrying');
      }
      await sleep(200);
    }
  }

  async function close(): Promise<void> {
    stopping.abort();
    await Promise.all([app.close(), relaying, kafka.close()]);
    await pool.end();
  }

  return { url, running, [Symbol.asyncDispose]: close };
}
