/** A broker stops responding during a transaction without resetting its connections, as in a machine failure. */
import { must } from '@tidelog/base';
import { createCluster } from '@tidelog/testing';
import { expect, test, vi } from 'vitest';
import { Kafka } from '../kafka.ts';
import { string } from '../serde/serde.ts';
import { topic } from '../serde/topic.ts';

vi.setConfig({ testTimeout: 120_000 });

/**
 * Use a request timeout longer than the test timeout, so that the test cannot pass merely because a request timed out.
 */
const requestTimeoutMs = 600_000;
const orders = topic('orders', { value: string });

/** Starts three brokers, with the transaction coordinator and the leader of `orders` on different ones. */
async function start({ stateReplicas }: { readonly stateReplicas: number }) {
  const settings = {
    'request.timeout.ms': requestTimeoutMs,
    'transaction.state.log.num.partitions': 1,
    'transaction.state.log.replication.factor': stateReplicas,
    'transaction.state.log.min.isr': 1,
  };
  const servers = await createCluster({ brokers: 3, settings });
  const kafka = new Kafka({ brokers: servers.bootstrap, requestTimeoutMs });
  const producer = kafka.producer({ transactionalId: 'id', deliveryTimeoutMs: requestTimeoutMs });
  await kafka.admin.createTopics({ first: {} });
  await producer.transaction((transaction) => transaction.send('first', { value: 'finds the coordinator' }));
  const { coordinatorId: coordinator } = must((await kafka.admin.listTransactions())[0]);
  const [leader = 0, third = 0] = [1, 2, 3].filter((id) => id !== coordinator);
  await kafka.admin.createTopics({ orders: { assignment: [[leader, third, coordinator]] } });
  // Establish the inter-broker connections now, because connecting has its own short timeout.
  await producer.transaction((transaction) => transaction.send(orders, { value: 'first' }));
  const state = async (): Promise<unknown> => (await kafka.admin.describeTransactions(['id']))['id']?.state;
  const completed = (): Promise<void> => expect.poll(state, { timeout: 100_000 }).toBe('CompleteCommit');
  await completed();
  const close = async (): Promise<void> => {
    servers.heal();
    await kafka.close();
    await servers.close();
  };
  return { servers, producer, completed, coordinator, leader, third, [Symbol.asyncDispose]: close };
}

test('a transaction marker is redirected when an unresponsive leader is fenced', async () => {
  // Use one replica for `__transaction_state`. With more replicas, the commit would itself wait until the unresponsive
  // broker is fenced, and the test needs the markers to be sent before that.
  await using world = await start({ stateReplicas: 1 });
  const { servers, producer, completed, coordinator, leader, third } = world;
  await producer.transaction(async (transaction) => {
    await transaction.send(orders, { value: 'committed' });
    servers.partition([leader], [coordinator, third]);
  });
  await completed();
});

test('a leader verifies a transaction with the new coordinator after the old one is fenced', async () => {
  await using world = await start({ stateReplicas: 3 });
  const { servers, producer, coordinator, leader, third } = world;
  servers.partition([coordinator], [leader, third]);
  await producer.transaction(async (transaction) => {
    expect(await transaction.send(orders, { value: 'admitted' })).toMatchObject({ offset: 2 });
    servers.heal();
  });
});
