import { once } from 'node:events';
import { connect, type Socket as Stream } from 'node:net';
import { connect as connectTls } from 'node:tls';
import { expect, onTestFinished, test, vi } from 'vitest';
import { optionalSystemCalls } from './node-ffi.ts';
import { NodeNetwork } from './node-network.ts';
import { realTime } from './node-real-time.ts';
import { testCa, testNode } from '../testing/certificates.ts';
import type { ListenOptions, Socket, SocketHandlers } from '../world/world.ts';

const hasSystemCalls = optionalSystemCalls(() => true)() !== undefined;
const burstSize = 40;
/** Each event takes 2 ms of the listener's 8 ms. */
const eventsPerBudget = 4;

/** Counts events per event loop iteration. The clock advances only by the cost of these events. */
function countEvents(costMs = 2) {
  let total = 0;
  let ofIteration = 0;
  let most = 0;
  const clock = vi.spyOn(realTime, 'monotonic').mockImplementation(() => total * costMs);
  onTestFinished(() => clock.mockRestore());
  return {
    record: (): void => {
      if (ofIteration === 0) setImmediate(() => (ofIteration = 0));
      total++;
      ofIteration++;
      most = Math.max(most, ofIteration);
    },
    mostPerIteration: async (): Promise<number> => {
      await expect.poll(() => total).toBe(burstSize);
      return most;
    },
  };
}

interface BurstOptions extends Partial<SocketHandlers>, Pick<ListenOptions, 'tls'> {
  readonly onAccepted?: () => void;
}

/** Connects all clients in one event loop iteration, and returns them once the listener has accepted them. */
async function connectBurst({ tls, onAccepted, ...handlers }: BurstOptions): Promise<Stream[]> {
  const accepted: Socket[] = [];
  const listening = await new NodeNetwork().listen({ host: '127.0.0.1', port: 0, tls }, (socket) => {
    accepted.push(socket);
    socket.handle({ onData: () => undefined, onClose: () => undefined, ...handlers });
    onAccepted?.();
  });
  const clients = Array.from({ length: burstSize }, () => connect(listening.port, '127.0.0.1'));
  onTestFinished(async () => {
    for (const socket of [...clients, ...accepted]) socket.destroy();
    await listening.close();
  });
  await Promise.all(clients.map((client) => once(client, 'connect')));
  await expect.poll(() => accepted.length).toBe(burstSize);
  return clients;
}

test('waiting connections are accepted together', async ({ skip }) => {
  skip(!hasSystemCalls, 'node:ffi is unavailable on this platform. Run the test on Linux');
  const events = countEvents(0);
  await connectBurst({ onAccepted: events.record });
  expect(await events.mostPerIteration()).toBeGreaterThan(burstSize / 2);
});

test('accepts are spread over event loop iterations', async () => {
  const events = countEvents();
  await connectBurst({ onAccepted: events.record });
  // libuv accepts one more.
  expect(await events.mostPerIteration()).toBeLessThanOrEqual(eventsPerBudget + 1);
});

test('TLS handshakes are spread over event loop iterations, even if the clients connected earlier', async () => {
  const events = countEvents();
  // OpenSSL calls this function while it processes the ClientHello.
  const ALPNCallback = (): string => {
    events.record();
    return 'kafka';
  };
  const options = { ...testNode, ALPNCallback };
  const clients = await connectBurst({ tls: () => options });
  const clientOptions = { ca: testCa, servername: 'localhost', ALPNProtocols: ['kafka'] };
  const secured = clients.map((socket) => connectTls({ ...clientOptions, socket }));
  await Promise.all(secured.map((client) => once(client, 'secureConnect')));
  expect(await events.mostPerIteration()).toBeLessThanOrEqual(eventsPerBudget);
});

test('a client that disconnects while its TLS handshake is queued costs no handshake', async () => {
  const events = countEvents();
  const tls = (): typeof testNode => {
    events.record();
    return testNode;
  };
  const reasons: string[] = [];
  const clients = await connectBurst({ tls, onClose: (reason) => reasons.push(String(reason)) });
  for (const client of clients) client.end('\u0016');
  await expect.poll(() => reasons).toHaveLength(burstSize);
  const skipped = reasons.filter((reason) => reason.includes('before the TLS handshake started'));
  expect(skipped.length).toBeGreaterThan(burstSize / 2);
});

test('a port probe that resets its TLS connection is not an error', async () => {
  const reasons: unknown[] = [];
  const clients = await connectBurst({ tls: () => testNode, onClose: (reason) => reasons.push(reason) });
  for (const client of clients) client.resetAndDestroy();
  await expect.poll(() => reasons).toEqual(clients.map(() => undefined));
});

test('data from authenticating clients is spread over event loop iterations', async () => {
  const events = countEvents();
  const clients = await connectBurst({ isAuthenticating: () => true, onData: events.record });
  for (const client of clients) client.write('a');
  expect(await events.mostPerIteration()).toBeLessThanOrEqual(eventsPerBudget);
});

test('queued data stays ahead of the data that follows authentication', async () => {
  const events = countEvents();
  let received = '';
  const clients = await connectBurst({
    isAuthenticating: () => received === '',
    onData: (chunk) => {
      if (received === '') clients.at(-1)?.write('2');
      received += chunk.toString();
      events.record();
    },
  });
  for (const client of clients) client.write(client === clients.at(-1) ? '1' : '-');
  await expect.poll(() => received.replaceAll('-', '')).toBe('12');
});

test.for([
  { close: 'end', handler: 'onEnd' },
  { close: 'resetAndDestroy', handler: 'onClose' },
] as const)('disconnects by $close() are spread over event loop iterations', async ({ close, handler }) => {
  const events = countEvents();
  for (const client of await connectBurst({ [handler]: events.record })) client[close]();
  expect(await events.mostPerIteration()).toBeLessThanOrEqual(eventsPerBudget);
});

test.for(['destroy', 'resetAndDestroy'] as const)('accepts do not overtake earlier closes by %s()', async (close) => {
  // A stopped clock lets all tasks run in one iteration.
  countEvents(0);
  let open = 0;
  const openAtAccept: number[] = [];
  const listening = await new NodeNetwork().listen({ host: '127.0.0.1', port: 0 }, (socket) => {
    openAtAccept.push(++open);
    socket.handle({ onData: () => undefined, onEnd: () => socket.end(), onClose: () => open-- });
  });
  onTestFinished(() => listening.close());
  for (const round of [1, 2]) {
    const clients = Array.from({ length: burstSize }, () => connect(listening.port, '127.0.0.1'));
    await expect.poll(() => openAtAccept).toHaveLength(round * burstSize);
    for (const client of clients) client[close]();
  }
  await expect.poll(() => open).toBe(0);
  // libuv's own accept, and the one that it queues, can precede the closes of the same iteration.
  expect(Math.max(...openAtAccept)).toBeLessThanOrEqual(burstSize + 2);
});
