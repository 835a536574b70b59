import { once } from 'node:events';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { connect, type Socket as Stream } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, onTestFinished, test } from 'vitest';
import type { FileRegion } from './file-region.ts';
import { NodeDisk } from './node-disk.ts';
import { NodeNetwork } from './node-network.ts';
import { nodeSendfile } from './node-sendfile.ts';
import { SeededRandom } from './random.ts';
import type { Socket } from './world.ts';

const mebibyte = 1024 * 1024;
const directory = mkdtempSync(join(tmpdir(), 'tidelog-regions-'));
// The pattern's length is not a multiple of any chunk size, so a misplaced chunk changes the received bytes.
const content = Buffer.alloc(24 * mebibyte, new SeededRandom(1).bytes(10_007));
writeFileSync(join(directory, 'file'), content);
const file = new NodeDisk().open(join(directory, 'file'), 'read');

afterAll(() => {
  file.close();
  rmSync(directory, { recursive: true });
});

function regionOf(start: number, length: number): FileRegion & { sentBytes: number; calls: number } {
  return {
    length,
    sentBytes: 0,
    calls: 0,
    sendTo(descriptor, position, bytes) {
      const sent = file.sendTo?.(descriptor, start + position, bytes) ?? 0;
      this.calls++;
      this.sentBytes += sent;
      return sent;
    },
    read: (position, bytes) => file.readAsync(start + position, bytes),
  };
}

interface Pair {
  readonly socket: Socket;
  /** Does not read until `readToEnd` is called. */
  readonly peer: Stream;
  readonly drained: Promise<void>;
  readonly closed: Promise<Error | undefined>;
}

async function connectedPair(): Promise<Pair> {
  const accepted = Promise.withResolvers<Socket>();
  const drained = Promise.withResolvers<void>();
  const closed = Promise.withResolvers<Error | undefined>();
  const listener = await new NodeNetwork().listen({ host: '127.0.0.1', port: 0 }, (socket) => {
    socket.handle({ onData: () => {}, onDrain: drained.resolve, onClose: closed.resolve });
    accepted.resolve(socket);
  });
  const peer = connect(listener.port, '127.0.0.1');
  await once(peer, 'connect');
  const socket = await accepted.promise;
  onTestFinished(async () => {
    peer.destroy();
    socket.destroy();
    await listener.close();
  });
  return { socket, peer, drained: drained.promise, closed: closed.promise };
}

async function readToEnd(peer: Stream): Promise<Buffer> {
  return Buffer.concat((await peer.toArray()) as Buffer[]);
}

test('regions and buffers arrive in the order of their writes, and end() waits for them', async () => {
  const { socket, peer } = await connectedPair();
  const [large, small] = [regionOf(13, 20 * mebibyte), regionOf(5000, 70_000)];
  socket.write([content.subarray(0, 6 * mebibyte)]);
  socket.write([Buffer.from('head'), large, Buffer.from('tail')]);
  socket.write([Buffer.from('next')]);
  socket.write([small]);
  socket.end();
  const expected = Buffer.concat([
    content.subarray(0, 6 * mebibyte),
    Buffer.from('head'),
    content.subarray(13, 13 + large.length),
    Buffer.from('tailnext'),
    content.subarray(5000, 75_000),
  ]);
  expect((await readToEnd(peer)).equals(expected)).toBe(true);
  expect(large.sentBytes > large.length / 2).toBe(nodeSendfile() !== undefined);
});

test('unsent bytes of a region count as buffered until the socket drains', async () => {
  const { socket, peer, drained } = await connectedPair();
  const region = regionOf(0, content.length);
  socket.write([Buffer.from('head'), region]);
  expect(region.sentBytes).toBeLessThanOrEqual(4 * mebibyte);
  expect(socket.bufferedBytes).toBe(region.length - region.sentBytes);
  const received = readToEnd(peer);
  await drained;
  socket.destroy();
  expect((await received).length).toBe(4 + region.length);
});

test('a region that sendfile rejects is copied instead', async () => {
  const { socket, peer } = await connectedPair();
  const region = regionOf(7, mebibyte);
  socket.write([
    { ...region, sendTo: (_descriptor, position, length) => region.sendTo(0x7fff_ffff, position, length) },
  ]);
  socket.end();
  expect((await readToEnd(peer)).equals(content.subarray(7, 7 + mebibyte))).toBe(true);
});

test('a region that is not in the page cache is read asynchronously', async () => {
  const { socket, peer } = await connectedPair();
  // A hole that has never been read has no pages.
  const sparse = new NodeDisk().open(join(directory, 'sparse'), 'write');
  onTestFinished(() => sparse.close());
  sparse.truncate(mebibyte);
  socket.write([
    {
      length: mebibyte,
      sendTo: (...parameters) => sparse.sendTo?.(...parameters) ?? 0,
      read: (position, length) => sparse.readAsync(position, length),
    },
  ]);
  expect(socket.bufferedBytes).toBe(mebibyte);
  socket.end();
  expect((await readToEnd(peer)).equals(Buffer.alloc(mebibyte))).toBe(true);
});

test('a socket that always accepts more does not keep the event loop busy', async () => {
  const { socket, drained } = await connectedPair();
  socket.write([{ ...regionOf(0, 64 * mebibyte), sendTo: (_descriptor, _position, length) => length }]);
  expect(socket.bufferedBytes).toBe(60 * mebibyte);
  await drained;
});

test('a reset by the peer during a send closes the socket with an error', async () => {
  const { socket, peer, closed } = await connectedPair();
  socket.write([regionOf(0, content.length)]);
  peer.resetAndDestroy();
  expect(await closed).toMatchObject({ code: expect.stringMatching(/EPIPE|ECONNRESET/) as string });
});

test('a region that cannot be read closes the socket, and later writes are not sent', async () => {
  const { socket, peer, closed } = await connectedPair();
  const failure = new Error('EIO');
  socket.write([Buffer.from('head'), { length: 10, sendTo: () => 0, read: () => Promise.reject(failure) }]);
  socket.write([Buffer.from('next')]);
  expect((await readToEnd(peer)).toString()).toBe('head');
  expect(await closed).toBe(failure);
});

test('a destroyed socket sends nothing to its descriptor, which another connection may reuse', async () => {
  const { socket, closed } = await connectedPair();
  const region = regionOf(0, mebibyte);
  // The first region uses up the limit for this event loop iteration, so the second one waits for the next.
  socket.write([{ ...regionOf(0, 4 * mebibyte), sendTo: (_descriptor, _position, length) => length }, region]);
  socket.destroy();
  await closed;
  await connectedPair();
  expect(region.calls).toBe(0);
});
