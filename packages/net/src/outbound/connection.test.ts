import { createServer, type Server, type Socket } from 'node:net';
import { silentLogger } from '@tidelog/base';
import { ApiVersions, DescribeCluster, ErrorCode, Heartbeat, Metadata, Produce } from '@tidelog/protocol';
import { afterEach, expect, test } from 'vitest';
import { Connection, type ConnectionOptions } from './connection.ts';
import { Connections } from './connections.ts';
import { bind, handler } from '../handlers/handler.ts';
import type { KafkaListener } from '../inbound/kafka-listener.ts';
import { NetworkError } from '../network-error.ts';
import { ScriptedHandlers, framed, sleep, startListener, until, world } from '../testing/wire.ts';

const toClose: { close(): unknown }[] = [];

afterEach(async () => {
  for (const one of toClose.splice(0)) await one.close();
});

async function start(options?: Parameters<typeof startListener>[0]) {
  const started = await startListener(options);
  toClose.push({ close: () => started.listener.stop({ graceMs: 0 }) });
  return started;
}

function connectionTo(port: number, options: Partial<ConnectionOptions> = {}): Connection {
  const connection = new Connection({
    world,
    host: '127.0.0.1',
    port,
    clientId: 'test',
    logger: silentLogger,
    requestTimeoutMs: 2000,
    reconnectBackoffMs: 20,
    ...options,
  });
  toClose.push(connection);
  return connection;
}

/** Starts a TCP server with scripted behavior, to simulate a misbehaving peer. Returns its port. */
async function fakePeer(onConnection: (socket: Socket, count: number) => void): Promise<number> {
  let count = 0;
  const sockets: Socket[] = [];
  const server: Server = createServer((socket) => {
    sockets.push(socket);
    socket.on('error', () => undefined);
    onConnection(socket, ++count);
  });
  await new Promise<void>((listening) => server.listen(0, '127.0.0.1', listening));
  toClose.push({
    close: () => {
      for (const socket of sockets) socket.destroy();
      server.close();
    },
  });
  const address = server.address();
  return address !== null && typeof address === 'object' ? address.port : 0;
}

const beat = (groupId: string) => ({ groupId, generationId: 0, memberId: 'm' });

async function codeOf(promise: Promise<unknown>): Promise<string> {
  try {
    await promise;
    return 'answered';
  } catch (error) {
    return error instanceof NetworkError ? error.code : String(error);
  }
}

function portOf(listener: KafkaListener): number {
  return listener.port;
}

test('requests share one connection, are matched by correlation ID and use the highest common version', async () => {
  const { bench, listener } = await start();
  const connection = connectionTo(portOf(listener));
  const [waiting, ...others] = await Promise.all([
    connection.send(Produce, { transactionalId: 'wait', acks: 1, timeoutMs: 1, topicData: [] }).then(
      (response) => response.throttleTimeMs,
      (error: unknown) => error,
    ),
    connection.send(Produce, { transactionalId: 'four', acks: 1, timeoutMs: 1, topicData: [] }),
    until(() => bench.started.length === 2).then(() => bench.finish('wait')),
  ]);
  expect(waiting).toBe(4);
  expect(others[0]).toMatchObject({ throttleTimeMs: 4 });
  const response = await connection.send(Heartbeat, beat('now'));
  expect(response.errorCode).toBe(3);
  await connection.send(Heartbeat, beat('look'));
  expect(bench.contexts.map(({ apiVersion }) => apiVersion)).toEqual([4, 4]);
  expect(bench.contexts[0]).toMatchObject({ clientId: 'test' });
  expect(listener.connectionCount).toBe(1);
  expect((await connection.versions()).get(Metadata.key)).toEqual({ min: 1, max: 1 });
});

test('an explicit version is used, and an unsupported version is rejected before sending', async () => {
  const { bench, listener } = await start();
  const connection = connectionTo(portOf(listener));
  await connection.send(Heartbeat, beat('x'), { version: 2 });
  expect(bench.contexts[0]?.apiVersion).toBe(2);
  expect(await codeOf(connection.send(Produce, produceRequest(1), { version: 12 }))).toBe('unsupportedVersion');
  expect(await codeOf(connection.send(DescribeCluster, { includeClusterAuthorizedOperations: false }))).toBe(
    'unsupportedVersion',
  );
  expect((await connection.send(Heartbeat, beat('x'))).errorCode).toBe(1);
});

test('a request that cannot be encoded is rejected, and the connection stays usable', async () => {
  const { listener } = await start();
  const connection = connectionTo(portOf(listener));
  await expect(connection.send(Heartbeat, beat('x'.repeat(70_000)))).rejects.toThrow();
  expect((await connection.send(Heartbeat, beat('x'))).errorCode).toBe(1);
});

test('responses still match their requests after a request that has no response', async () => {
  const { bench, listener } = await start();
  const connection = connectionTo(portOf(listener));
  await connection.post(Produce, produceRequest(0));
  expect((await connection.send(Heartbeat, beat('xy'))).errorCode).toBe(2);
  expect(bench.started).toEqual(['silent', 'xy']);
});

test('an unreachable peer causes a connect error, and the next attempt waits for the backoff', async () => {
  const { listener } = await start();
  const port = portOf(listener);
  await listener.stop();
  const connection = connectionTo(port, { reconnectBackoffMs: 40, reconnectBackoffMaxMs: 80 });
  expect(await codeOf(connection.send(Heartbeat, beat('x')))).toBe('connect');
  const before = world.clock.monotonic();
  expect(await codeOf(connection.send(Heartbeat, beat('x')))).toBe('connect');
  expect(await codeOf(connection.send(Heartbeat, beat('x')))).toBe('connect');
  expect(world.clock.monotonic() - before).toBeGreaterThan(90);
  await start({ port });
  expect((await connection.send(Heartbeat, beat('back'))).errorCode).toBe(4);
});

test('a request timeout fails the other in-flight requests, and the next request reconnects', async () => {
  const { listener, bench } = await start();
  const connection = connectionTo(portOf(listener));
  await connection.versions();
  const late = codeOf(connection.send(Heartbeat, beat('wait'), { timeoutMs: 60 }));
  const queued = codeOf(connection.send(Heartbeat, beat('behind')));
  expect(await late).toBe('timeout');
  expect(await queued).toBe('closed');
  expect((await connection.send(Heartbeat, beat('x'))).errorCode).toBe(1);
  expect(bench.started).toEqual(['wait', 'x']);
});

test('a request that timed out while it waited for the connection is never sent', async () => {
  const { listener, bench } = await start();
  const port = portOf(listener);
  await listener.stop();
  const connection = connectionTo(port, { reconnectBackoffMs: 150 });
  await codeOf(connection.send(Heartbeat, beat('x')));
  const waiting = codeOf(connection.send(Heartbeat, beat('early'), { timeoutMs: 20 }));
  const again = await start({ port });
  expect(await waiting).toBe('timeout');
  expect((await connection.send(Heartbeat, beat('later'))).errorCode).toBe(5);
  expect([...bench.started, ...again.bench.started]).toEqual(['later']);
});

test('in-flight requests fail when the connection breaks, and all requests fail after close()', async () => {
  const { listener, bench } = await start();
  const connection = connectionTo(portOf(listener));
  const inFlight = codeOf(connection.send(Heartbeat, beat('wait')));
  await until(() => bench.started.length === 1);
  await listener.stop({ graceMs: 0 });
  expect(await inFlight).toBe('closed');
  const waiting = codeOf(connection.send(Heartbeat, beat('x')));
  connection.close();
  expect(await waiting).toBe('closed');
  expect(await codeOf(connection.send(Heartbeat, beat('x')))).toBe('closed');
});

test('a malformed, oversized or unexpected response is a protocol error', async () => {
  const nonsense = [
    Buffer.from('HTTP/1.1 400 Bad Request\r\n\r\n'),
    Buffer.from('7fffffff', 'hex'),
    framed(Buffer.from('00000063', 'hex')),
    framed(Buffer.from('000000000000ffffff', 'hex')),
    framed(Buffer.from('0000000000', 'hex')),
  ];
  const port = await fakePeer((socket, count) => {
    socket.once('data', () => socket.write(nonsense[count - 1] ?? Buffer.from('00000000', 'hex')));
  });
  for (const _ of nonsense) {
    const connection = connectionTo(port);
    const error = await connection.send(Heartbeat, beat('x')).catch((caught: unknown) => caught);
    expect(error).toMatchObject({ name: 'NetworkError', code: 'protocol' });
  }
});

test('connection setup times out if the peer accepts but never responds', async () => {
  const port = await fakePeer(() => undefined);
  const connection = connectionTo(port, { connectTimeoutMs: 50, requestTimeoutMs: 3_600_000 });
  const tooLong = { code: 'connect', message: expect.stringContaining('not ready within 50 ms') };
  await expect(connection.send(Heartbeat, beat('x'))).rejects.toMatchObject(tooLong);
});

test('ApiVersions is retried with the older version that the peer supports', async () => {
  const requestedVersions: number[] = [];
  const port = await fakePeer((socket) => {
    socket.on('data', (request: Buffer) => {
      const version = request.readInt16BE(6);
      requestedVersions.push(version);
      const apiKeys = [{ apiKey: ApiVersions.key, minVersion: 0, maxVersion: 1 }];
      const errorCode = version > 1 ? ErrorCode.UNSUPPORTED_VERSION : ErrorCode.NONE;
      const body = ApiVersions.response.encode({ errorCode, apiKeys }, version > 1 ? 0 : version);
      socket.write(framed(Buffer.concat([request.subarray(8, 12), body.toBuffer()])));
    });
  });
  const connection = connectionTo(port);
  expect([...(await connection.versions())]).toEqual([[ApiVersions.key, { min: 0, max: 1 }]]);
  expect(requestedVersions).toEqual([ApiVersions.latestStable, 1]);
});

test('an idle connection is closed and reopened by the next request', async () => {
  const { listener } = await start();
  const connection = connectionTo(portOf(listener), { maxIdleMs: 40 });
  await connection.send(Heartbeat, beat('x'));
  await until(() => listener.connectionCount === 0, 'the idle connection to close');
  expect((await connection.send(Heartbeat, beat('x'))).errorCode).toBe(1);
});

test('the pool keeps one connection per peer and can close one or all of them', async () => {
  const one = await start();
  const two = await start();
  const options = { world, clientId: 'pool', logger: silentLogger, reconnectBackoffMs: 10 };
  const connections = new Connections(options);
  toClose.push(connections);
  const endpoints = [one, two].map(({ listener }) => ({ host: '127.0.0.1', port: listener.port }));
  for (const endpoint of [...endpoints, ...endpoints]) await connections.send(endpoint, Heartbeat, beat('now'));
  expect([one, two].map(({ listener }) => listener.connectionCount)).toEqual([1, 1]);
  const [first] = endpoints;
  if (first !== undefined) connections.drop(first);
  await until(() => one.listener.connectionCount === 0);
  if (first !== undefined) await connections.send(first, Heartbeat, beat('now'));
  connections.close();
  await until(() => one.listener.connectionCount + two.listener.connectionCount === 0);
  if (first !== undefined) expect(await codeOf(connections.send(first, Heartbeat, beat('now')))).toBe('closed');
});

test('the dispatcher rejects duplicate handlers and versions that the API does not define', async () => {
  const bench = new ScriptedHandlers();
  await expect(start({ handlers: [...bench.handlers(), ...bench.handlers()] })).rejects.toThrow('two handlers');
  const wide = bind(
    handler(Heartbeat, [0, 99], () => ({ errorCode: 0 })),
    {},
  );
  await expect(start({ handlers: [wide] })).rejects.toThrow('Heartbeat has versions 0 to 4, not 0 to 99');
});

function produceRequest(acks: number) {
  return { transactionalId: 'silent', acks, timeoutMs: 1, topicData: [] };
}

test('onLost is called when an established connection breaks, but not after close()', async () => {
  const { listener } = await start();
  let lost = 0;
  const connection = connectionTo(listener.port, { onLost: () => lost++ });
  await connection.versions();
  await listener.stop({ graceMs: 0 });
  await until(() => lost === 1);
  const other = await start();
  const closed = connectionTo(other.listener.port, { onLost: () => lost++ });
  await closed.versions();
  closed.close();
  await sleep(20);
  expect(lost).toBe(1);
});
