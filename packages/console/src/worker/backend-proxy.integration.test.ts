import { once } from 'node:events';
import { connect } from 'node:net';
import { Kafka } from '@tidelog/client';
import { must, silentLogger } from '@tidelog/base';
import { createCluster } from '@tidelog/testing';
import { expect, onTestFinished, test } from 'vitest';
import { openAdmin } from '../admin/admin-endpoint.ts';
import { adminOptions } from '../testing/admin-options.ts';

test('a worker that fails causes an error response and log lines, and the next request restarts it', async () => {
  await using cluster = await createCluster({ topics: { orders: { partitions: 1 } } });
  await using kafka = new Kafka({ brokers: cluster.bootstrap, logger: silentLogger });
  const logged: string[] = [];
  const log = (_: unknown, message: string): void => void logged.push(message);
  const options = adminOptions();
  let isBroken = true;
  const security = {
    // The broker's thread calls this function for each connection of the worker.
    tls: () => {
      if (isBroken) throw new Error('broken');
      return undefined as never;
    },
  };
  const logger = { ...silentLogger, warn: log, error: log };
  const admin = must(await openAdmin({ ...options, logger, security }, cluster.bootstrap));
  onTestFinished(() => admin.close());
  const url = `http://127.0.0.1:${admin.port}/api/topics/orders/records`;
  const failed = await fetch(url);
  expect([failed.status, await failed.json()]).toMatchObject([503, { title: 'CONSOLE_UNAVAILABLE' }]);
  expect(logged).toEqual([
    'the console worker crashed (broken); it restarts on its next use',
    'admin API request aborted',
  ]);
  isBroken = false;
  await kafka.producer().send('orders', { value: 'pizza' });
  expect(await (await fetch(url)).json()).toMatchObject({ records: [{ value: { text: 'pizza' } }] });
});

test('a request that announces a trailer is served', async () => {
  await using cluster = await createCluster();
  const admin = must(await openAdmin(adminOptions(), cluster.bootstrap));
  onTestFinished(() => admin.close());
  const socket = connect(admin.port, '127.0.0.1');
  onTestFinished(() => void socket.destroy());
  socket.write('GET /api/session HTTP/1.1\r\nHost: localhost\r\nTrailer: Expires\r\n\r\n');
  expect(String(await once(socket, 'data'))).toMatch(/^HTTP\/1.1 200 /);
});
