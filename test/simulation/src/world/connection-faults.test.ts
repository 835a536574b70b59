/** Tests simulated connections that are half-open, delayed, fragmented or broken when a response arrives. */
import { SeededRandom, type Socket } from '@tidelog/base';
import { expect, test } from 'vitest';
import { createOwner, Scheduler } from '../scheduler.ts';
import { SimNetwork } from './sim-network.ts';

class Received {
  bytes = '';
  chunks = 0;
  ends = 0;
  closedWith: Error | undefined | 'open' = 'open';

  constructor(socket: Socket) {
    socket.handle({
      onData: (chunk) => {
        this.bytes += chunk.toString('latin1');
        this.chunks++;
      },
      onEnd: () => this.ends++,
      onClose: (reason) => (this.closedWith = reason),
    });
  }
}

async function network() {
  const scheduler = new Scheduler();
  const fabric = new SimNetwork(scheduler, new SeededRandom(3));
  const clientOwner = createOwner(1);
  const serverOwner = createOwner(2);
  const accepted: { readonly socket: Socket; readonly received: Received }[] = [];
  const pass = (ms: number): Promise<void> => scheduler.run({ deadline: scheduler.now + ms });
  const listening = fabric.networkOf('b', serverOwner).listen({ host: 'b', port: 9 }, (socket) => {
    accepted.push({ socket, received: new Received(socket) });
  });
  await pass(1);
  await listening;
  const dial = async () => {
    const socket = fabric.networkOf('a', clientOwner).connect({ host: 'b', port: 9 });
    const received = new Received(socket);
    await pass(5);
    const end = fabric.socketsOf(clientOwner).at(-1);
    const peer = accepted.at(-1);
    if (end === undefined || peer === undefined) return expect.unreachable('the connection was not established');
    return { socket, received, end, peer };
  };
  return { fabric, pass, dial, clientOwner };
}

test('data on an abandoned connection can arrive after data on its replacement', async () => {
  const { fabric, pass, dial } = await network();
  const first = await dial();
  fabric.hold([first.end]);
  first.socket.write([Buffer.from('old')]);
  await pass(5);
  first.end.lose();
  const second = await dial();
  second.socket.write([Buffer.from('new')]);
  await pass(5);
  expect(first.received.closedWith).toBeInstanceOf(Error);
  expect([first.peer.received.bytes, second.peer.received.bytes]).toEqual(['', 'new']);
  fabric.release([first.end]);
  await pass(1000);
  expect(first.peer.received.bytes).toBe('old');
  expect(first.peer.received.closedWith).toBe('open');
  first.peer.socket.write([Buffer.from('response')]);
  await pass(5);
  expect(first.peer.received.closedWith).toBeInstanceOf(Error);
});

test('delayed data arrives after the sender has died, followed by the end of the stream', async () => {
  const { fabric, pass, dial, clientOwner } = await network();
  const { socket, end, peer } = await dial();
  fabric.hold([end]);
  socket.write([Buffer.from('final bytes')]);
  fabric.abandon(clientOwner, true);
  await pass(100);
  expect(peer.received).toMatchObject({ bytes: '', ends: 0 });
  fabric.heal();
  await pass(1000);
  expect(peer.received).toMatchObject({ bytes: 'final bytes', ends: 1 });
});

test('a lost response breaks the connection after the server received the request', async () => {
  const { pass, dial } = await network();
  const { socket, received, end, peer } = await dial();
  end.losesNextResponse = true;
  socket.write([Buffer.from('request')]);
  await pass(5);
  peer.socket.write([Buffer.from('response')]);
  await pass(5);
  expect(peer.received.bytes).toBe('request');
  expect(received.bytes).toBe('');
  expect(received.closedWith).toBeInstanceOf(Error);
  expect(peer.received.closedWith).toBeInstanceOf(Error);
});

test('a fragmenting link splits large writes and merges small ones', async () => {
  const { fabric, pass, dial } = await network();
  const { socket, end, peer } = await dial();
  for (const link of fabric.links()) link.settings.fragments = true;
  socket.write([Buffer.from('x'.repeat(1000))]);
  await pass(5);
  expect(peer.received.bytes).toHaveLength(1000);
  expect(peer.received.chunks).toBeGreaterThan(1);
  const before = peer.received.chunks;
  fabric.hold([end]);
  for (let i = 0; i < 100; i++) socket.write([Buffer.from('y')]);
  await pass(5);
  fabric.release([end]);
  await pass(1000);
  expect(peer.received.bytes).toHaveLength(1100);
  expect(peer.received.chunks - before).toBeLessThan(100);
});

test('a filter stalls only the connections whose packets it matches, until the link heals', async () => {
  const { fabric, pass, dial } = await network();
  const dropped = await dial();
  const passing = await dial();
  const link = fabric.link('b', 'a');
  link.drop(({ port, direction, apiKey }) => port === 9 && direction === 'response' && apiKey === 1);
  dropped.socket.write([Buffer.of(0, 0, 0, 2), Buffer.of(0, 1)]);
  passing.socket.write([Buffer.of(0, 0, 0, 2), Buffer.of(0, 3)]);
  await pass(5);
  for (const { peer } of [dropped, passing]) peer.socket.write([Buffer.from('response')]);
  await pass(1000);
  expect(dropped.peer.received.bytes).toHaveLength(6);
  expect([dropped.received.bytes, passing.received.bytes]).toEqual(['', 'response']);
  link.heal();
  await pass(1000);
  expect(dropped.received.bytes).toBe('response');
});

test('a process that listens after it has died does not keep the port from its successor', async () => {
  const { fabric, pass } = await network();
  const address = { host: 'c', port: 9 };
  void fabric.networkOf('c', { ...createOwner(3), dead: true }).listen(address, () => undefined);
  const listening = fabric.networkOf('c', createOwner(3)).listen(address, () => undefined);
  await Promise.all([expect(listening).resolves.toMatchObject({ port: 9 }), pass(1)]);
});
