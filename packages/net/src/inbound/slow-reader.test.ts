/** Tests connections.max.idle.ms against clients that receive one large response slowly or not at all. */
import { once } from 'node:events';
import { connect, type Socket } from 'node:net';
import { connect as connectTls } from 'node:tls';
import { Chunks, testCa, testNode, type World } from '@tidelog/base';
import { Fetch } from '@tidelog/protocol';
import { expect, onTestFinished, test } from 'vitest';
import { bind, handler } from '../handlers/handler.ts';
import { requestFrame, sleep, startListener, world } from '../testing/wire.ts';

const connectionsMaxIdleMs = 600_000;
/** Larger than the kernel's socket buffers, so the client cannot read this much without the server sending more. */
const stepBytes = 16 << 20;

const largeResponse = handler(Fetch, [4, 4], () => {
  const records = Chunks.of(Buffer.alloc(4 * stepBytes));
  const partition = { partitionIndex: 0, errorCode: 0, highWatermark: 0, records, abortedTransactions: null };
  return { responses: [{ topic: 't', partitions: [partition] }] };
});

/** Returns a world with a manual clock. Its timers fire every millisecond, and deadlines check that clock. */
function manualWorld(): { world: World; pass: (ms: number) => Promise<void> } {
  let now = 0;
  const clock = { monotonic: () => now, wall: () => now };
  const timers: World['timers'] = {
    after: (_delayMs, callback) => world.timers.after(1, callback),
    endOfTurn: (callback) => world.timers.endOfTurn(callback),
  };
  const pass = async (ms: number): Promise<void> => {
    now += ms;
    await sleep(5);
  };
  return { world: { ...world, clock, timers }, pass };
}

async function receive(client: Socket, bytes: number): Promise<void> {
  for (let received = 0; received < bytes;) {
    const chunk = client.read() as Buffer | null;
    if (chunk === null) await once(client, 'readable');
    else received += chunk.length;
  }
}

test.each(['plaintext', 'TLS'])('a %s connection is idle only once the client stops receiving', async (transport) => {
  const { world: manual, pass } = manualWorld();
  const isTls = transport === 'TLS';
  const { listener } = await startListener({
    world: manual,
    handlers: [bind(largeResponse, undefined)],
    limits: { connectionsMaxIdleMs },
    tls: isTls ? { options: () => testNode, principalOf: () => 'User:client' } : undefined,
  });
  onTestFinished(() => listener.stop({ graceMs: 0 }));
  const address = { host: '127.0.0.1', port: listener.port };
  const client = isTls ? connectTls({ ...address, ca: testCa }) : connect(address);
  onTestFinished(() => void client.on('error', () => undefined).destroy());
  client.write(requestFrame(Fetch, 4, { maxWaitMs: 0, minBytes: 0, topics: [] }));

  for (let step = 0; step < 3; step++) {
    await receive(client, stepBytes);
    await pass(0.9 * connectionsMaxIdleMs);
    expect(listener.connectionCount).toBe(1);
  }
  await expect.poll(() => pass(connectionsMaxIdleMs).then(() => listener.connectionCount)).toBe(0);
});
