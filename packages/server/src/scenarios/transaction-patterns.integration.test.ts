import { Kafka } from '@tidelog/client';
import { createNodeWorld, silentLogger } from '@tidelog/base';
import { Connection } from '@tidelog/net';
import { errorName, ListTransactions } from '@tidelog/protocol';
import { createCluster } from '@tidelog/testing';
import { expect, test } from 'vitest';

test('ListTransactions rejects a pattern that is too expensive to compile or to match', async () => {
  await using cluster = await createCluster({ brokers: 1 });
  await using kafka = new Kafka(cluster.bootstrap);
  await kafka
    .producer({ transactionalId: 'x'.repeat(1024) })
    .transaction((transaction) => transaction.send('t', { value: 'a' }));
  const [host = '', port] = cluster.bootstrap.split(':');
  const connection = new Connection({
    world: createNodeWorld(),
    logger: silentLogger,
    clientId: 'c',
    host,
    port: Number(port),
  });
  const list = async (transactionalIdPattern: string): Promise<string> => {
    const response = await connection.send(ListTransactions, {
      stateFilters: [],
      producerIdFilters: [],
      transactionalIdPattern,
    });
    return `${errorName(response.errorCode)} ${response.transactionStates.length}`;
  };
  const outcomes = await Promise.all(['x.*', 'y.*', `(?i)${'[B-\u{1e942}]'.repeat(680)}`, '.*x.{900}.{900}'].map(list));
  connection.close();
  expect(outcomes).toEqual(['NONE 1', 'NONE 0', 'INVALID_REGULAR_EXPRESSION 0', 'INVALID_REGULAR_EXPRESSION 0']);
});
