import { connect, type Socket } from 'node:net';
import { createNodeWorld, noMetrics, silentLogger, type Reading } from '@tidelog/base';
import { fastify } from 'fastify';
import { expect, onTestFinished, test } from 'vitest';
import { listen } from './https.ts';
import { UnreadResponses } from './unread-responses.ts';

/** Larger than the kernel's socket buffers, so that the response stays in the process until the client reads it. */
const response = Buffer.alloc(48 * 1024 * 1024);
const pollOptions = { timeout: 60_000 };

async function start() {
  let gauge = (): Reading => 0;
  const metrics = { ...noMetrics, gaugeOf: (_: unknown, read: () => Reading) => void (gauge = read) };
  const app = fastify({ forceCloseConnections: true });
  const options = { world: createNodeWorld(), logger: silentLogger, metrics, maxBytes: 2 * response.length };
  new UnreadResponses(options).limit(app, 'http');
  const served: Socket[] = [];
  app.get('/', ({ socket }, reply) => {
    served.push(socket);
    reply.send(response);
  });
  const port = await listen(app, { host: '127.0.0.1', port: 0 });
  onTestFinished(() => app.close());
  const sendWithoutReading = (count: number): Socket => {
    const socket = connect(port, '127.0.0.1').on('error', () => undefined);
    onTestFinished(() => void socket.destroy());
    socket.write('GET / HTTP/1.1\r\nHost: localhost\r\n\r\n'.repeat(count));
    return socket;
  };
  const unreadBytes = (): unknown => [...(gauge() as Iterable<readonly unknown[]>)][0]?.[1];
  return { port, served, sendWithoutReading, unreadBytes };
}

test('beyond the budget, the oldest unread responses are dropped and a reading client is served', async () => {
  const { port, served, sendWithoutReading, unreadBytes } = await start();
  for (let count = 1; count <= 3; count++) {
    sendWithoutReading(1);
    await expect.poll(() => served.length, pollOptions).toBe(count);
  }
  expect(served.map(({ destroyed }) => destroyed)).toEqual([true, false, false]);
  expect((await (await fetch(`http://127.0.0.1:${port}/`)).arrayBuffer()).byteLength).toBe(response.length);
  await expect.poll(unreadBytes, pollOptions).toBe(response.length);
});

test('pipelined responses are released when their connection closes', async () => {
  const { sendWithoutReading, unreadBytes } = await start();
  const socket = sendWithoutReading(2);
  await expect.poll(unreadBytes, pollOptions).toBe(2 * response.length);
  socket.destroy();
  await expect.poll(unreadBytes, pollOptions).toBe(0);
});

test('a connection that pipelines too many requests is closed without serving the rest', async () => {
  const { served, sendWithoutReading, unreadBytes } = await start();
  const socket = sendWithoutReading(500).resume();
  await new Promise((resolve) => socket.once('close', resolve));
  expect([served.length, unreadBytes()]).toEqual([4, 0]);
});
