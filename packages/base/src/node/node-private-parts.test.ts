/** Hides the private parts of `node:net` and `node:tls`, as a later version of Node.js may. */
import { once } from 'node:events';
import { connect, createServer } from 'node:net';
import tls from 'node:tls';
import { beforeAll, describe, expect, test, vi } from 'vitest';
import { testCa, testNode } from '../testing/certificates.ts';
import { pause } from '../testing/loop-time.ts';
import { testNetworkContract } from '../testing/network-contract.ts';
import type { Network } from '../world/world.ts';
import { NodeNetwork } from './node-network.ts';
import { handleOf } from './node-stream-handle.ts';

const host = 'localhost';
const ignored = { onData: () => undefined, onClose: () => undefined };
const plaintext = new NodeNetwork();
const encrypted: Network = {
  listen: (options, onConnection) =>
    plaintext.listen({ ...options, tls: () => testNode }, (socket) => {
      socket.handle({ ...ignored, onOpen: () => onConnection(socket) });
    }),
  connect: (options) => plaintext.connect({ ...options, tls: { ca: testCa } }),
};

/** Shadows inherited properties with undefined, and returns a function that restores them. */
function hide(prototype: object, names: readonly string[]): () => void {
  for (const name of names) Object.defineProperty(prototype, name, { configurable: true, writable: true });
  return () => {
    for (const name of names) Reflect.deleteProperty(prototype, name);
  };
}

async function tcpHandlePrototype(): Promise<object> {
  await using server = createServer();
  await once(server.listen(0, host), 'listening');
  return Object.getPrototypeOf(handleOf(server)) as object;
}

test('a TLS listener fails to start without TLSSocket._parent', async () => {
  class WithoutParent extends tls.TLSSocket {
    readonly _parent = null;
  }
  using _ = vi.spyOn(tls, 'TLSSocket', 'get').mockReturnValue(WithoutParent);
  await expect(encrypted.listen({ host, port: 0 }, () => undefined)).rejects.toThrow(
    `Node.js ${process.version} is not supported: a TLS listener needs the private field TLSSocket._parent`,
  );
});

describe('without the descriptor and the counters of a TCP handle', () => {
  beforeAll(async () => hide(await tcpHandlePrototype(), ['fd', 'bytesWritten', 'writeQueueSize']));

  testNetworkContract('plaintext', () => ({ network: plaintext, host, advance: () => pause(5) }));

  test('a listener accepts a burst of connections', async () => {
    const listening = await plaintext.listen({ host, port: 0 }, (socket) => socket.destroy());
    await Promise.all(Array.from({ length: 40 }, () => once(connect(listening.port, host), 'end')));
    await listening.close();
  });
});

describe('without TLSSocket._writev', () => {
  beforeAll(() => hide(tls.TLSSocket.prototype, ['_writev']));

  testNetworkContract('TLS', () => ({ network: encrypted, host, advance: () => pause(5) }));
});
